#!/usr/bin/env python3
"""Fails if a program misses a recorded attack that an earlier release has reported.

A total hides losses behind gains, so history.tsv has a row for each recording. A loss is accepted only with a reason in its row.
With --release, the program's results are written to history.tsv under that version instead.
"""

from __future__ import annotations

import argparse
import csv
import os
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).resolve().parent
HISTORY = HERE / "history.tsv"
LOG_FOLDERS = ["recordings-logs", "recordings-logs-2"]
TRAFFIC_FOLDERS = ["pcaps", "recordings-network"]
HEADINGS = ["recording", "reported by", "reason for its loss"]


@dataclass
class Row:
    releases: set[str] = field(default_factory=set)
    reason: str = ""


def read_history() -> dict[str, Row]:
    with HISTORY.open(encoding="utf-8", newline="") as file:
        _, *rows = csv.reader(file, delimiter="\t")
    return {name: Row(set(releases.split()), "".join(reason).strip()) for name, releases, *reason in rows}


def write_history(history: dict[str, Row]) -> None:
    lines = ["\t".join(HEADINGS)]
    for name, row in sorted(history.items()):
        lines.append("\t".join([name, " ".join(sorted(row.releases)), row.reason]).rstrip())
    HISTORY.write_text("\n".join(lines) + "\n", "utf-8")


def list_reported(program: Path, folder: Path) -> set[str]:
    """Scores one folder, and returns the attacks that the program reports."""
    holds_logs = folder.name in LOG_FOLDERS
    scorer = HERE / ("logs.py" if holds_logs else "traffic.py")
    environment = {**os.environ, "ONLY": "attack", "FOUND": "0.01"}
    output = subprocess.run([scorer, program, folder], env=environment, stdout=subprocess.PIPE, text=True, check=True).stdout
    *lines, total = output.splitlines()
    print(f"{folder.name}: {total}", flush=True)
    if holds_logs:
        files = [line.split("\t")[3] for line in lines if line.startswith("attack\treported\t")]
    else:
        files = [line.split()[1] for line in lines if line.startswith("ok ")]
    return {f"{folder.name}/{file}" for file in files}


def list_faults(history: dict[str, Row], reported: set[str]) -> list[str]:
    faults = []
    for name, row in history.items():
        if name not in reported and not row.reason:
            faults.append(f"{name} is lost: {' and '.join(sorted(row.releases))} reported it")
        elif name in reported and row.reason:
            faults.append(f"{name} is reported again: delete the reason for its loss")
    return faults


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("data", type=Path, help="the folder of the test data")
    parser.add_argument("folders", nargs="*", default=LOG_FOLDERS + TRAFFIC_FOLDERS)
    parser.add_argument("--release")
    options = parser.parse_args()

    reported: set[str] = set()
    for folder in options.folders:
        reported |= list_reported(options.program, options.data / folder)
    history = read_history()
    if options.release:
        for name in reported:
            history.setdefault(name, Row()).releases.add(options.release)
        write_history(history)
        return
    history = {name: row for name, row in history.items() if name.split("/")[0] in options.folders}
    print(f"{len(reported - history.keys())} recordings are newly reported, and {len(history.keys() - reported)} are lost")
    if faults := list_faults(history, reported):
        sys.exit("\n".join(faults))


if __name__ == "__main__":
    main()
