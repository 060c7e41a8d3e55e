"""Checks the proofs, that each action can happen, and that each rule is needed. See README.md."""

import argparse
import os
import re
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
PROOFS = ["replication", "producer"]  # NAME.ivy proves NAME_model.ivy; NAME_runs.txt has runs of it
TIMEOUT_SECONDS = 1200  # for one call of Ivy; the longest takes 25 s on an idle core
SAMPLE_STEP = 4  # --sample checks every fourth counterexample

ACTION = re.compile(r"^export action (\w+)(?:\((.*)\))? =", re.M)
RULE = re.compile(r"; # (?:rule|assumption) (\w+)$", re.M)
RUN = re.compile(r"^(?:run (\w+)|without (\w+) violates (\w+))\n((?: +\S.*\n)+)", re.M)
STEP = re.compile(r"\{(.*?)\}|(\w+)(?:\((.*?)\))?", re.S)
PLACES = re.compile(r"(node/[\w/]+): ((?:\w+(?:\.\w+)?, )*\w+(?:\.\w+)?)")


class Failure(Exception):
    """A check has not had the expected result."""


@dataclass
class Run:
    """A run from an initial state. With a rule, it lacks that rule and ends where a theorem is false."""

    proof: str
    name: str
    rule: str
    theorem: str
    steps: str

    def title(self):
        return f"without {self.rule}: {self.theorem} is violated" if self.rule else f"run {self.name} can happen"


def read(name):
    return (HERE / name).read_text()


def read_sources():
    return {path.name: path.read_text() for path in HERE.glob("*.ivy")}


def read_runs(proof):
    text = re.sub(r"^ *#.*\n", "", read(f"{proof}_runs.txt"), flags=re.M)
    rest = RUN.sub("", text).strip()
    if rest:
        raise Failure(f"{proof}_runs.txt: this is not a run: {rest}")
    return [Run(proof, *fields) for fields in RUN.findall(text)]


def call_ivy(sources, main):
    """Returns the output of Ivy for the file main. The seeds are fixed."""
    with tempfile.TemporaryDirectory() as directory:
        for name, text in sources.items():
            Path(directory, name).write_text(text)
        command = [sys.executable, "-c", "from ivy.ivy_check import main; main()", "seed=0", main]
        try:
            return subprocess.run(
                command, cwd=directory, env={**os.environ, "PYTHONHASHSEED": "0"}, timeout=TIMEOUT_SECONDS,
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout
        except subprocess.TimeoutExpired:
            raise Failure(f"Ivy has no result after {TIMEOUT_SECONDS} s") from None


def summarize(output):
    """Returns the failed obligations, each below its action, and the end of the output."""
    lines, action = [], "initialization"
    for line in output.splitlines():
        if line.strip().startswith("(internal)"):
            action = line.split()[-1]
        if line.endswith("FAIL"):
            lines.append(f"{action}: {line.strip()}")
    return "\n".join(lines + output.strip().splitlines()[-3:])


def check_proof(proof):
    output = call_ivy(read_sources(), f"{proof}.ivy")
    obligations = output.count("... PASS")
    if not output.endswith("\nOK\n") or obligations == 0:
        raise Failure(summarize(output))
    return f"{obligations} obligations, "


def remove_rule(text, rule):
    """Removes the statement that ends with the name of a rule. It begins after the rule's comment."""
    return re.sub(rf"^(?: *[^ #\n].*\n)*.*; # (?:rule|assumption) {rule}\n", "", text, flags=re.M)


def translate(run, sources):
    """Returns a model whose initialization is the run, and whose invariant is false if the run can happen."""
    parameters = {name: re.findall(r":(\w+)", text) for name, text in ACTION.findall("".join(sources.values()))}
    constants, statements = {}, []
    for condition, action, arguments in STEP.findall(run.steps):
        if condition:
            statements.append(f"assume {condition};")
            continue
        if action not in parameters:
            raise Failure(f"there is no action {action}")
        nodes, values = re.findall(r"\w+", arguments), []
        for sort in parameters[action]:
            values.append(nodes.pop(0) if sort == "node" and nodes else f"any{len(constants)}")
            constants[values[-1]] = sort
        statements.append(f"call {action}({', '.join(values)});" if values else f"call {action};")
    nodes = sorted(set(re.findall(r"\b[abc]\b", run.steps)) | {"a"})
    constants.update((n, "node") for n in nodes)
    start = [f"assume {n} ~= {m};" for n in nodes for m in nodes if n < m]
    start.append(f"assume {' | '.join(f'N = {n}' for n in nodes)};")
    start.append("assume leader(leader_epoch(current), a);")
    goal = "false"
    if run.rule:
        theorems = sources[f"{run.proof}.ivy"].split("# ---- Lemmas")[0]
        found = re.search(rf"^invariant \[{run.theorem}\](.*(?:\n +.*)*)", theorems, re.M)
        if not found:
            raise Failure(f"there is no theorem {run.theorem}")
        goal = found[1]
    return "\n".join([
        "#lang ivy1.7", f"include {run.proof}_model",
        *(f"individual {name} : {sort}" for name, sort in constants.items()),
        "after init {", *start, *statements, "}", f"invariant [goal] {goal}", ""])


def check_run(run):
    sources = read_sources()
    main = translate(run, sources)
    for name, text in sources.items():
        text = remove_rule(text, run.rule) if run.rule else text
        sources[name] = text.replace("export action", "action")
    output = call_ivy({**sources, "run.ivy": main}, "run.ivy")
    if "goal ... PASS" in output:
        raise Failure("there is no such run")
    if "goal ... FAIL" not in output:
        raise Failure(summarize(output))
    return ""


def check_coverage(proof, runs):
    model = read(f"{proof}_model.ivy")
    taken = {action for run in runs if not run.rule for _, action, _ in STEP.findall(run.steps)}
    unused = {name for name, _ in ACTION.findall(model)} - taken
    if unused:
        raise Failure(f"no run has the actions {sorted(unused)}")
    rules = set(RULE.findall(model))
    unmatched = rules ^ {run.rule for run in runs if run.rule}
    if unmatched:
        raise Failure(f"rules without a counterexample, or the reverse: {sorted(unmatched)}")
    return f"{len(ACTION.findall(model))} actions, {len(rules)} rules and assumptions, "


def check_places(proof):
    for package, functions in PLACES.findall(read(f"{proof}_model.ivy")):
        code = "".join(path.read_text() for path in (HERE.parent / package).glob("*.go"))
        for function in functions.split(", "):
            receiver, _, name = function.rpartition(".")
            prefix = rf"\(\w+ \*?{receiver}\) " if receiver else ""
            if not re.search(rf"^func {prefix}{name}\(", code, re.M):
                raise Failure(f"{package} has no function {function}")
    return ""


def list_checks(sample):
    """Returns the title, the function and the arguments of each check."""
    checks = []
    for proof in PROOFS:
        runs = read_runs(proof)
        checks.append((f"{proof}: each action and rule has a run", check_coverage, proof, runs))
        if not sample:
            checks.append((f"{proof}: the functions that the comments name exist", check_places, proof))
        checks.append((f"{proof}: the theorems hold", check_proof, proof))
        counterexamples = [run for run in runs if run.rule][::SAMPLE_STEP if sample else 1]
        for run in [run for run in runs if not run.rule] + counterexamples:
            checks.append((f"{proof}: {run.title()}", check_run, run))
    return checks


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sample", action="store_true", help="check only some of the counterexamples")
    parser.add_argument("pattern", nargs="?", default="", help="check only what has a matching title")
    args = parser.parse_args()
    checks = [check for check in list_checks(args.sample) if re.search(args.pattern, check[0])]
    failures = 0
    for number, (title, function, *arguments) in enumerate(checks, 1):
        print(f"{number:2}/{len(checks)} {title} ... ", end="", flush=True)
        start = time.monotonic()
        try:
            detail = function(*arguments)
            print(f"ok ({detail}{time.monotonic() - start:.0f} s)")
        except Failure as failure:
            print(f"FAILED\n{failure}")
            failures += 1
    print(f"{len(checks) - failures} of {len(checks)} checks passed")
    return 1 if failures or not checks else 0


if __name__ == "__main__":
    sys.exit(main())
