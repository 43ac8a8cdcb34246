#!/usr/bin/env python3
"""Scores Fengsui's built-in log detection on labelled recordings.

usage: logs.py PROGRAM FOLDER [--rules DIR] [--json FILE]

FOLDER/labels.tsv has: label (attack, ordinary, background), file, tactic. Files are handed over as they are, also .evtx.
Each goes to `sigma --logs` and `scenario try`; a web log goes to a new node instead, because only a node runs the web detector on logs.
The rules are `sigma --builtin` if the program has it, else those embedded in PROGRAM. With --rules, only these Sigma rules run.

An attack is reported by an alert of level medium or worse. Publishers often clear the log before they record, so an alert about a cleared
log counts only where the file's name says that this is the attack. Titles that match a recording's `harness` in MANIFEST.json are about the
publisher's way of recording, and do not count. Background files hold real unlabelled attacks and are not scored.
"""

from __future__ import annotations

import argparse
import json
import random
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

SERIOUS = {"critical", "high", "medium", 1, 2, 3}
CLEARED = re.compile(r"log (was )?cleared", re.I)
RULE = re.compile(rb"name: [a-z0-9-]+\ntitle: [^\n]+\ntitle_zh: [^\0]{1,8000}?\n  condition: [^\n]+\n")
COUNTER = "title: score-counter\nlevel: low\nlogsource: {product: windows}\ndetection:\n  any: {EventID|exists: true}\n  condition: any\n"
BATCH = 32


@dataclass
class Recording:
    label: str
    file: str
    tactic: str
    kind: str
    harness: str
    events: int = 0
    error: str = ""
    alerts: dict[str, int] = field(default_factory=dict)

    def add(self, title: str, count: int = 1) -> None:
        self.alerts[title] = self.alerts.get(title, 0) + count

    def reported(self) -> bool:
        titles = [title for title in self.alerts if not (self.harness and re.search(self.harness, title))]
        return any("clear" in self.file.lower() or not CLEARED.search(title) for title in titles)


def run(*command: str | Path, cwd: Path | None = None) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(word) for word in command], cwd=cwd, capture_output=True, text=True, errors="replace", check=False)


def objects(text: str) -> list[dict[str, Any]]:
    return [json.loads(line) for line in text.split("\n") if line.startswith("{")]


def builtin_rules(program: Path, scratch: Path) -> list[str]:
    if run(program, "sigma", "--builtin").returncode == 0:
        return ["--builtin"]
    rules = RULE.findall(program.read_bytes())
    if not rules:
        sys.exit("score: found no built-in rules in the program; name them with --rules")
    (scratch / "builtin.yml").write_bytes(b"---\n".join(rules))
    return ["--rules", str(scratch / "builtin.yml")]


def sigma(program: Path, folder: Path, rules: list[str], recordings: list[Recording]) -> None:
    by_file = {r.file: r for r in recordings}
    done = run(program, "--lang", "en", "sigma", *rules, "--json", "--logs", *by_file, cwd=folder)
    print(done.stderr, end="", file=sys.stderr)
    for match in objects(done.stdout):
        for name, count in match.get("files", {}).items():
            if match["title"] == "score-counter":
                by_file[name].events = count
            elif match["level"] in SERIOUS:
                by_file[name].add(match["title"], count)


def without_scenarios(program: Path, folder: Path, recordings: list[Recording]) -> set[str]:
    """Names the files of batches that raise no scenario, which saves starting the program for each."""
    quiet: set[str] = set()
    for at in range(0, len(recordings), BATCH):
        files = [r.file for r in recordings[at : at + BATCH]]
        done = run(program, "scenario", "try", "--json", *files, cwd=folder)
        if done.returncode == 0 and not objects(done.stdout):
            quiet.update(files)
    return quiet


def scenarios(program: Path, folder: Path, recording: Recording, count_alerts: bool) -> None:
    done = run(program, "--lang", "en", "scenario", "try", "--json", folder / recording.file)
    if total := re.search(r"(\d+) events", done.stderr):
        recording.events = int(total[1])
    if done.returncode != 0:
        recording.error = done.stderr.strip().split("\n")[-1].replace(f"{folder}/", "")
    for alert in objects(done.stdout):
        if count_alerts and alert.get("level") in SERIOUS:
            recording.add(alert["scenario"])


def node(program: Path, folder: Path, recording: Recording) -> None:
    port = random.randrange(23500, 23990)
    with tempfile.TemporaryDirectory() as data:
        run(program, "node", "init", "--data", data, "--site", "440106", "--node", "n1", "--listen", f"127.0.0.1:{port}").check_returncode()
        source = {"type": "file", "name": "recording", "paths": [str(folder / recording.file)], "start": "beginning"}
        with open(f"{data}/fengsui.yaml", "a", encoding="utf-8") as config:
            config.write(f'console: {{listen: "127.0.0.1:{port + 1}"}}\nmetrics: {{listen: "127.0.0.1:{port + 2}"}}\ninputs: [{json.dumps(source)}]\n')
        process = subprocess.Popen([str(program), "node", "run", "--data", data], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            last, deadline = None, time.monotonic() + 120
            while time.monotonic() < deadline and process.poll() is None:
                time.sleep(3)
                status = run(program, "--data", data, "--lang", "en", "node", "status").stdout
                now = re.search(r"(?s)(\d+) raised.*? committed, 0 waiting.*?running +([1-9]\d*) lines", status)
                if now and now.groups() == last:
                    recording.events = int(now[2])
                    break
                last = now.groups() if now else None
            else:
                recording.error = "the node did not finish"
            for alert in objects(run(program, "--data", data, "alert", "list", "--all", "--json").stdout):
                if alert.get("level") in SERIOUS and alert.get("detector") in {"web", "sigma", "scenario"}:
                    recording.add(alert["msg"], alert.get("count", 1))
        finally:
            process.terminate()
            process.wait()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--rules", type=Path, action="append")
    parser.add_argument("--json", type=Path)
    options = parser.parse_args()
    program, folder = options.program.resolve(), options.folder.resolve()
    manifest = {c["file"]: c for c in json.loads((folder / "MANIFEST.json").read_text("utf-8"))["captures"]}
    rows = [line.split("\t") for line in (folder / "labels.tsv").read_text("utf-8").splitlines()]
    recordings = [Recording(label, file, tactic, manifest[file]["kind"], manifest[file].get("harness", "")) for label, file, tactic in rows]
    builtin = not options.rules

    with tempfile.TemporaryDirectory() as scratch:
        rules = builtin_rules(program, Path(scratch)) if builtin else [w for r in options.rules for w in ("--rules", str(r.resolve()))]
        counter = Path(scratch, "counter.yml")
        counter.write_text(COUNTER, "utf-8")
        sigma(program, folder, [*rules, "--rules", str(counter)], [r for r in recordings if not (builtin and r.kind == "web")])
    quiet = without_scenarios(program, folder, [r for r in recordings if r.label == "attack" and r.kind.startswith("windows")])
    for r in recordings:
        if builtin and r.kind == "web":
            node(program, folder, r)
        elif r.file not in quiet:
            scenarios(program, folder, r, builtin)
        verdict = ("reported" if r.reported() else "MISSED") if r.label == "attack" else f"{sum(r.alerts.values())} alerts"
        titles = "; ".join(f"{title} ({count})" for title, count in r.alerts.items())
        print(r.label, verdict, r.tactic, r.file, f"{r.events} events", titles, r.error, sep="\t", flush=True)

    if options.json:
        options.json.write_text(json.dumps([asdict(r) for r in recordings]), "utf-8")
    attacks = [r for r in recordings if r.label == "attack"]
    ordinary = [r for r in recordings if r.label == "ordinary"]
    found = Counter(r.tactic for r in attacks if r.reported())
    for tactic, count in sorted(Counter(r.tactic for r in attacks).items()):
        print(f"{tactic}: {found[tactic]}/{count}")
    print(f"{sum(1 for r in attacks if r.alerts and not r.reported())} more have only alerts about the publisher's way of recording")
    alerts, events = sum(sum(r.alerts.values()) for r in ordinary), sum(r.events for r in ordinary)
    print(f"{sum(found.values())}/{len(attacks)} attacks reported, {alerts} alerts in {events} ordinary events")


if __name__ == "__main__":
    main()
