// SPDX-License-Identifier: Apache-2.0
// Fills search.html. The sections come as a script, because a page that is opened
// as a file may load neither JSON nor a worker.
"use strict";
(function () {
    const lunr = window["lunr"], sections = window["sections"];
    const query = new URLSearchParams(location.search).get("q") || "";
    const results = document.getElementById("results");
    // The manual's words for those that a reader may type.
    const same = new Map(Object.entries({mac: "macos", wsl2: "wsl", license: "licence", changelog: "upgrading",
        skew: "drift", directory: "folder", reproduce: "replay", minimize: "shrink", postgres: "postgresql",
        linearisable: "linearizable"}));
    const words = text => (text.toLowerCase().replace(/exit code/g, "exit status").replace(/time-out/g, "timeout")
        .match(/[a-z0-9_]+/g) || []).map(word => same.get(word) || word);
    const stems = text => words(text).map(word => lunr.stemmer(new lunr.Token(word)).toString());
    const asked = words(query).filter(word => lunr.stopWordFilter(word));
    const wanted = [...new Set(stems(asked.join(" ") || query))];
    const matches = text => wanted.filter(Set.prototype.has, new Set(stems(text))).length;
    const add = (parent, tag, textContent) =>
        parent.appendChild(Object.assign(document.createElement(tag), {textContent}));

    const index = lunr(function () {
        this.pipeline.reset();
        this.b(0.4);
        this.field("title", {boost: 2});
        this.field("text");
        sections.forEach(({title, text}, id) => this.add({id, title: stems(title), text: stems(text)}));
    });
    const hits = wanted.length > 0 ? index.query(all => all.term(wanted, {usePipeline: false})) : [];
    const found = hits.map(({ref, score, matchData}) => {
        const section = sections[ref], share = Object.keys(matchData.metadata).length / wanted.length;
        const named = ` ${section.title.split(" › ").pop().replace(/,/g, "")} `.includes(` ${query.trim()} `);
        const weight = /reference\/.*\//.test(section.url) ? 0.75 : section.url.includes("reference/") ? 0.5 : 1;

        // An entry with the query's name comes first. Then come guides, verbs and keys, and other man pages.
        return {...section, score: score * share * weight * (named ? 9 : 1)};
    });

    document.querySelector("#ask input").setAttribute("value", query);
    results.textContent = found.length > 0 || query.trim() === "" ? "" : "Nothing was found. The pages of the source folders are not searched.";
    for (const {url, title, text} of found.sort((a, b) => b.score - a.score).slice(0, 20)) {
        const best = text.split(/\n|(?<=\.) /).filter(part => part.includes(" ")).sort((a, b) => matches(b) - matches(a));

        add(results, "a", title).href = url;
        add(results, "p", best.slice(0, 2).join(" … ").slice(0, 300));
    }
})();
