#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A stand-in for GitHub's runner, with the features that our files use.

    github_steps.py run FILE [INPUT=VALUE...]   runs an action or a workflow
    github_steps.py workflow FILE               prints an action as a workflow

Caches and artifacts go to the folder $STORE."""
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import yaml

context = {"github.action_repository": "team/seedbed", "github.token": "token",
           "github.head_ref": os.environ.get("GITHUB_HEAD_REF", ""),
           "github.run_id": str(time.time_ns()), "github.run_attempt": "1"}


def evaluate(text):
    text = re.sub(r"\b(github|inputs|steps)\.[\w.-]+", r"context['\g<0>']", text)
    return eval(text.replace("&&", "and").replace("||", "or"),
                {"context": context, "always": lambda: True, "format": str.format})


def expand(text):
    return re.sub(r"\$\{\{(.*?)\}\}", lambda match: evaluate(match[1]), text)


def use(step):
    given = {key: expand(value) for key, value in step.get("with", {}).items()}
    stored = Path(os.environ["STORE"], given.get("key", given.get("name", "")))
    path = Path(given.get("path", ""))
    if step["uses"] == "actions/cache/restore@v6":
        prefix = given.get("restore-keys")
        older = sorted(stored.parent.glob(prefix + "*"), key=os.path.getmtime) if prefix else []
        found = stored if stored.exists() or not older else older[-1]
        if found.exists():
            path.mkdir(parents=True, exist_ok=True)
            subprocess.check_call(["tar", "-xf", found, "-C", path])
        return {"cache-hit": str(stored.exists()).lower(), "cache-primary-key": stored.name}
    if step["uses"] == "actions/cache/save@v6":
        assert not stored.exists()
        if path.exists():
            subprocess.check_call(["tar", "--posix", "-cf", stored, "-C", path, "."])
    elif step["uses"] == "actions/upload-artifact@v7":
        if path.exists():
            shutil.copytree(path, stored, copy_function=shutil.copyfile,
                            ignore=shutil.ignore_patterns(".*"))
    else:
        assert step["uses"] in ("actions/checkout@v7", "mamba-org/setup-micromamba@v2")
    return {}


def run(step):
    assert "${{" not in step["run"], "an expression would become a command"
    shell = ["bash", "-eo", "pipefail"] if step.get("shell") == "bash" else ["sh", "-e"]
    variables = {key: expand(value) for key, value in step.get("env", {}).items()}
    with tempfile.NamedTemporaryFile("r") as output, tempfile.NamedTemporaryFile("r") as path:
        variables.update(GITHUB_OUTPUT=output.name, GITHUB_PATH=path.name)
        status = subprocess.call(shell + ["-c", step["run"]], env=os.environ | variables,
                                 cwd=expand(step.get("working-directory", ".")))
        os.environ["PATH"] = path.read().replace("\n", ":") + os.environ["PATH"]
        return status, dict(line.split("=", 1) for line in output.read().splitlines())


def main(verb, file, *inputs):
    tree = yaml.safe_load(Path(file).read_text())
    (job,) = [tree["runs"]] if "runs" in tree else tree["jobs"].values()
    if verb == "workflow":
        typed = {key: {"type": "string"} for key in tree["inputs"]}
        return print(yaml.dump({
            "on": {"workflow_call": {"inputs": typed}},
            "jobs": {"action": {"runs-on": "ubuntu-latest", "steps": job["steps"]}}}))
    os.environ["GITHUB_ACTION_PATH"] = os.path.dirname(file)
    context.update((f"inputs.{key}", value["default"]) for key, value in tree.get("inputs", {}).items())
    context.update(f"inputs.{word}".split("=", 1) for word in inputs)
    failure = 0
    for step in job["steps"]:
        condition, name = step.get("if", "True"), f"steps.{step.get('id')}"
        context[f"{name}.outcome"] = "skipped"
        if (not failure or "always()" in condition) and evaluate(condition):
            status, outputs = run(step) if "run" in step else (0, use(step))
            context.update((f"{name}.outputs.{key}", value) for key, value in outputs.items())
            context[f"{name}.outcome"] = "failure" if status else "success"
            failure = failure or status
    return failure


sys.exit(main(*sys.argv[1:]))
