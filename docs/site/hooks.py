# SPDX-License-Identifier: Apache-2.0
"""MkDocs' hooks, which turn a copy of the manual into the site.

The pages are written for GitHub, whose lists MkDocs' own parser reads in
another way. So markdown-it renders them, and MkDocs adds the theme.
"""
import html
import json
import posixpath
import re
import shutil
import textwrap
from pathlib import Path
from typing import Any

import mkdocs.contrib.search
from markdown_it import MarkdownIt
from mkdocs.structure.toc import get_toc
from mkdocs.utils import get_relative_url

# These pages get a part for each heading, except for the sections in KEPT.
SPLIT = ("docs/reference/seedbed.1.md", "docs/reference/seedbed-scenario.5.md")
KEPT = ("name", "synopsis", "description", "verbs", "examples", "see-also")
HEADING = re.compile(r'<h(\d) id="([^"]*)">(.*?)</h\d>')
ENTRY = re.compile(r'^- (?:<a id="(.*?)"></a>)?(`.*)\\\n((?:  .*\n|\n)*)', re.M)
SEARCH = """<h1 id="search">Search</h1><div id="results">Searching…</div>
<script defer src="lunr.js"></script><script defer src="sections.js"></script>
<script defer src="search.js"></script>"""

markdown = MarkdownIt("commonmark").enable("table")
pages: dict[str, str] = {}  # The HTML of each page of the site, by its source.
parts: dict[str, list[str]] = {}  # The parts of each page in SPLIT.
moved: dict[str, str] = {}  # The part that has each PAGE#ANCHOR of those pages.
searched: list[str] = []  # The pages in the navigation.


def plain(text: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", text.replace("</td>\n", " · ")))


def title(name: str) -> str:
    heading = HEADING.search(pages[name])
    return plain(heading[3]) if heading else name


def url(name: str) -> str:
    return re.sub(r"\.md$", ".html", re.sub(r"README\.md$", "index.md", name))


def render(name: str, text: str) -> str:
    """Returns HTML with GitHub's anchors, and with links that begin at the top."""
    seen: list[str] = []

    def entry(match: re.Match[str]) -> str:
        anchor = match[1] or "-".join(re.findall(r"[\w.]+", match[2]))
        seen.append("entry " + anchor)
        count = seen.count(seen[-1])
        return (f'\n<div class="entry"><h4 id="{anchor}{f"-{count}" * (count > 1)}">'
                f"{markdown.renderInline(match[2])}</h4>\n\n{textwrap.dedent(match[3])}\n</div>\n\n")

    def heading(match: re.Match[str]) -> str:
        anchor = re.sub(r"[^\w -]", "", plain(match[2]).lower()).replace(" ", "-")
        count = seen.count(anchor)
        seen.append(anchor)
        return f'<h{match[1]} id="{anchor}{f"-{count}" * (count > 0)}">{match[2]}</h{match[1]}>'

    def link(match: re.Match[str]) -> str:
        path = posixpath.join(posixpath.dirname(name), match[2]) if match[2] else name
        return f'{match[1]}="/{posixpath.normpath(path)}'

    text = re.sub(r"<h(\d)>(.*?)</h\d>", heading, markdown.render(ENTRY.sub(entry, text)))
    return re.sub(r'(href|src)="(?![a-z]+:)([^"#]*)', link, text)


def split(name: str) -> None:
    pages[name], *sections = re.split(r"(?=<h[23] )", pages[name])
    parts[name] = []
    for section in sections:
        _, anchor, words = HEADING.findall(section)[0]
        if anchor in KEPT:
            pages[name] += section
            continue
        part = f"{name[:-3]}/{anchor}.md"
        words = re.sub(r"^[A-Z]{2}[A-Z ]*", lambda capitals: capitals[0].capitalize(), words).replace("linux", "Linux")
        pages[part] = HEADING.sub(f'<h1 id="{anchor}">{words}</h1>', section, 1)
        parts[name].append(part)
        moved.update({f"{name}#{inner[1]}": part for inner in HEADING.findall(section)})
    links = " · ".join(f'<a href="/{part}">{title(part)}</a>' for part in parts[name])
    pages[name] = pages[name].replace("</h1>", f"</h1><p>{links}</p>", 1)


def navigation(text: str) -> list[dict[str, Any]]:
    """Returns the pages that the text links to, except those that are listed already."""
    items: list[dict[str, Any]] = []
    for name in re.findall(r'href="/([^"#]*\.md)"', text):
        if name in pages and name not in searched:
            searched.extend([name, *parts.get(name, [])])
            inner = [{title(part): part} for part in parts.get(name, [])]
            items.append({title(name): [{"Overview": name}, *inner] if inner else name})
            if name == "docs/reference/README.md":
                items += navigation(pages[name])
    return items


def on_config(config: Any) -> None:
    top = Path(config.docs_dir)
    manual = {str(file.relative_to(top)) for file in top.glob("docs/**/*.md")}
    for file in sorted(top.rglob("*.*")) + [top / "LICENSE", top / "debian-packages"]:
        name = str(file.relative_to(top))
        if file.suffix == ".md":
            pages[name] = render(name, file.read_text())
        elif file.suffix not in (".png", ".svg", ".jpg", ".jpeg", ".gif"):
            # A browser would download a source file instead of showing it.
            pages[name + ".md"] = render(name, f"# `{name}`\n``````\n{file.read_text()}``````")
            file.unlink()
    for name in SPLIT:
        split(name)
    pages["search.md"] = render("search.md", SEARCH)
    for name in pages:
        (top / name).parent.mkdir(exist_ok=True)
        (top / name).write_text("# " + title(name))
    for file in (*Path(__file__).parent.glob("*.*s"),
                 Path(mkdocs.contrib.search.base_path, "templates/search/lunr.js")):
        shutil.copy(file, top)

    searched.append("README.md")
    config.nav = [{"Seedbed": "README.md"}, {"Contents": "docs/README.md"}] + [
        {plain(HEADING.findall(section)[0][2]): navigation(section)}
        for section in re.split(r"(?=<h2 )", pages["docs/README.md"])[1:]]
    for name in manual - {"docs/README.md", *searched}:
        raise SystemExit(f"{name}:1: found no link to it in docs/README.md")


def on_page_content(_: str, page: Any, **__: Any) -> str:
    def link(match: re.Match[str]) -> str:
        name = moved.get(match[2] + match[3], match[2])
        name += ".md" * (name + ".md" in pages)
        return f'{match[1]}="{get_relative_url(url(name), page.url)}{match[3]}'

    def key(match: re.Match[str]) -> str:
        target = f"{SPLIT[1]}#{match[1].replace('[]', '')}"
        return f'<a href="/{target}">{match[0]}</a>' if target in moved else match[0]

    # The name of a scenario's key becomes a link, unless it is in a link or a heading.
    text = re.sub(r"<code>(\w+(?:\[\])?\.[^<]+)</code>(?![^<]*</[ah])", key, pages[page.file.src_uri])
    page.toc = get_toc([{"level": 2, "id": anchor, "name": html.escape(plain(words)), "children": []}
                        for level, anchor, words in HEADING.findall(text)[1:]
                        if level != "4" or page.file.src_uri in moved.values()])
    return re.sub(r'(href|src)="/([^"#]*)([^"]*)', link, text)


def on_post_page(text: str, page: Any, **_: Any) -> str:
    """Puts the search box at the end of the header."""
    return text.replace("</nav>", f"""<form id="ask" action="{get_relative_url('search.html', page.url)}">
<input type="search" name="q" placeholder="Search" aria-label="Search"></form></nav>""", 1)


def on_post_build(config: Any) -> None:
    sections = []
    for name in searched:
        text = pages[name]
        if name.endswith("glossary.md"):
            text = re.sub(r"<tr>\n<td>(.*)</td>", r'<h4 id="glossary">\1</h4>', text)
        pieces = HEADING.split(text)[1:]
        for level, anchor, words, text in zip(*(pieces[i::4] for i in range(4))):
            sections.append({"url": f"{url(name)}#{anchor}", "text": plain(re.sub(r"(?<!>)\n", " ", text)),
                             "title": title(name) + f" › {plain(words)}" * (level != "1")})
    Path(config.site_dir, "sections.js").write_text(f"window.sections = {json.dumps(sections)};")
    # These would need the site's address.
    for name in ("404.html", "sitemap.xml", "sitemap.xml.gz"):
        Path(config.site_dir, name).unlink()
