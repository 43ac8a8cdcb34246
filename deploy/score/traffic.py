#!/usr/bin/env python3
"""traffic.py PROGRAM FOLDER: what does a new node, with nothing configured, say of real captures?

Each capture listed in FOLDER/labels.tsv is replayed through a node of its own, made by
`node init` alone. A capture counts as reported when it raises an alert of level medium or worse.
Exit code 0 when at least FOUND (default 0.85) of the attacks and at most FALSE (default 2) harmless captures are reported.
ONLY=attack or ONLY=harmless replays the captures with that label.

With COMPROMISED=SHARE it scores the list of compromised hosts instead, on the captures whose `kind` in MANIFEST.json means that a host was
taken over and that raise an alert about a private address. SHARE of them must list a host, and at most FALSE harmless captures may.
"""

import concurrent.futures
import ipaddress
import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

MEDIUM = 3
TAKEN_OVER = {"c2-trojan", "web-shell", "mining"}
if len(sys.argv) != 3:
    sys.exit(__doc__)
program = os.path.abspath(sys.argv[1])
folder = pathlib.Path(sys.argv[2]).resolve()
hosts_wanted = float(os.environ.get("COMPROMISED", 0))


class Result(NamedTuple):
    titles: list[str]  # alerts about the node itself have no address and are left out
    inside: bool  # some alert concerns a private address
    hosts: list[str]  # listed as compromised or highly suspect


def free_port() -> int:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        s.bind(("127.0.0.1", 0))
        return int(s.getsockname()[1])


def private(address: str) -> bool:
    return any(ipaddress.ip_address(address) in ipaddress.ip_network(n) for n in ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"))


def replay(capture: pathlib.Path) -> Result:
    with tempfile.TemporaryDirectory() as tmp:

        def call(*args: str, check: bool = True) -> subprocess.CompletedProcess[str]:
            return subprocess.run([program, *args, "--data", f"{tmp}/d"], capture_output=True, text=True, check=check, timeout=120)

        def listed_hosts() -> list[str]:
            answer = call("compromised", "list", "-o", "jsonl", check=False)
            if answer.returncode == 2:  # a release without that command
                return [row["host"] for row in json.loads(call("risk", "assets", "--only", "fallen", "--json").stdout)["rows"] or []]
            answer.check_returncode()
            return [row["address"] for row in map(json.loads, answer.stdout.splitlines()) if row["certainty"] in ("compromised", "highly_suspect")]

        call("node", "init", "--site", "440106", "--node", "n1", "--listen", f"127.0.0.1:{free_port()}")
        node = subprocess.Popen([program, "node", "run", "--data", f"{tmp}/d"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            deadline = time.monotonic() + 60
            while "leader n1" not in call("node", "status", check=False).stdout:
                if time.monotonic() > deadline:
                    raise TimeoutError("the node did not start")
                time.sleep(0.2)
            for command in filter(None, os.environ.get("BEFORE", "").split(";")):  # e.g. "policy issue ruleset et FILE"
                call(*command.split())
            time.sleep(float(os.environ.get("SETTLE", 2)))
            if call("capture", "replay", str(capture), "--wait", check=False).returncode:
                print(f"{capture.name}: the replay ended with an error", file=sys.stderr)
            time.sleep(4 if hosts_wanted else 2)
            rows = map(json.loads, call("alert", "list", "--json", "--limit", "1000").stdout.splitlines())
            alerts = [a for a in rows if a.get("level", 4) <= MEDIUM and a.get("src_ip")]
            inside = any(private(a[end]) for a in alerts for end in ("src_ip", "dest_ip") if a.get(end))
            return Result(sorted({a["msg"] for a in alerts}), inside, listed_hosts() if hosts_wanted else [])
        finally:
            node.terminate()
            node.wait()


cases = [line.split("\t")[:2] for line in (folder / "labels.tsv").read_text().splitlines() if not line.startswith("#")]
if only := os.environ.get("ONLY"):
    cases = [case for case in cases if case[0] == only]
if hosts_wanted:
    kinds = {c["file"]: c["kind"] for c in json.loads((folder / "MANIFEST.json").read_text())["captures"]}
    cases = [case for case in cases if case[0] == "harmless" or kinds[case[1]] in TAKEN_OVER]
reported, total = {"attack": 0, "harmless": 0}, {"attack": 0, "harmless": 0}
with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("JOBS", 4))) as pool:
    for (label, name), result in zip(cases, pool.map(lambda case: replay(folder / case[1]), cases), strict=False):
        if hosts_wanted and label == "attack" and not result.inside:
            continue
        found = result.hosts if hosts_wanted else result.titles
        total[label] += 1
        reported[label] += bool(found)
        verdict = "ok" if bool(found) == (label == "attack") else "MISSED" if label == "attack" else "FALSE"
        print(f"{verdict:6} {name:60} {'; '.join(found[:3])}", flush=True)
what = "name a compromised host" if hosts_wanted else "reported"
print(f"{reported['attack']}/{total['attack']} attacks {what}, {reported['harmless']}/{total['harmless']} harmless captures {what}")
enough = reported["attack"] >= (hosts_wanted or float(os.environ.get("FOUND", 0.85))) * total["attack"] > 0
sys.exit(0 if enough and reported["harmless"] <= int(os.environ.get("FALSE", 2)) else 1)
