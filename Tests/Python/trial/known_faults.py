"""Shows that the trial is not blind: it has to find faults that release 4 of Muster is known to have.

The trials are ordinary ones, and know nothing of these faults. A fault counts if the timeline has its cause, and later the judge's finding.
A seed does not repeat the timing, so there are spare seeds. They run only while too few faults are found.
"""
import argparse
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from fixtures import released
from fixtures.built import ROOT

from trial import machines

RELEASE, FAULTS_MIN, ENGINES_MIN = 4, 4, 3
# The engine, the seed, and the minutes of faults.
RUNS = [("nats", 38651, 2), ("rabbitmq", 33194, 2), ("etcd", 38651, 1.7), ("rabbitmq", 132625, 1.5),
        ("nats", 33194, 3), ("rabbitmq", 194544, 3), ("etcd", 49872, 3), ("rabbitmq", 28051, 3)]

ONLY_COPY_IS_UNMOUNTED = (r"creates (?P<store>single\d+) on (?P<machine>m\d)", "(?P=machine) runs without its volume",
                          "command: startMember (rabbit@)?(?P=machine)")
# For each fault: its engines, and the lines of the timeline that show it, in their order.
FAULTS = {
    "a volume that returns is a conflict of identities for ever": (
        ("etcd", "nats"), (r"(?P<machine>m\d) runs without its volume", "JUDGE +status does not become well.*(?P=machine): identityConflict")),
    "a stream on an unmounted volume is created anew, empty": (
        ("nats",), (*ONLY_COPY_IS_UNMOUNTED, r"JUDGE +(?P=store) has lost .* ago$")),
    "a classic queue on an unmounted volume is deleted": (
        ("rabbitmq",), (*ONLY_COPY_IS_UNMOUNTED, "JUDGE +(?P=store) cannot be read: .*404")),
    "a permit ignores the majority of all brokers": (
        ("rabbitmq",), (r"JUDGE +m\d may stop, which takes the majority of brokers",)),
}


def faults_in(timeline: str, engine: str) -> list[str]:
    return [name for name, (engines, lines) in FAULTS.items() if engine in engines and re.search("(?s:.*?)".join(lines), timeline, re.MULTILINE)]


def unpack_packaging(folder: pathlib.Path) -> pathlib.Path:
    """The script that installs the hooks also installs a page of the docs."""
    archive = subprocess.check_output(["git", "archive", released.RELEASES[RELEASE], "packaging", "docs/guides/alerts.md"], cwd=ROOT)
    subprocess.run(["tar", "-x", "--no-same-owner"], cwd=folder, input=archive, check=True)
    return folder / "packaging"


def finds_enough(muster: pathlib.Path, logs: pathlib.Path) -> bool:
    packaging, faults, engines = unpack_packaging(logs), set(), set()
    for engine, seed, minutes in RUNS:
        folder = logs / f"{engine}-{seed}"
        if not folder.exists():
            subprocess.run([sys.executable, "-m", "trial.trial", muster, engine, f"--seed={seed}", f"--minutes={minutes}",
                            f"--packaging={packaging}", f"--logs={folder}"], check=False)
        for fault in faults_in((folder / "timeline.txt").read_text(), engine):
            print(f"FOUND on {engine} with seed {seed}: {fault}")
            faults.add(fault)
            engines.add(engine)
        print(f"known faults: {len(faults)}, engines: {len(engines)}", flush=True)
        if len(faults) >= FAULTS_MIN and len(engines) >= ENGINES_MIN:
            return True
    return False


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--muster", type=pathlib.Path, help="the program of release 4; without it, that is built")
    parser.add_argument("--logs", type=pathlib.Path, help="a folder that keeps the logs; a run that it has already is only read")
    arguments = parser.parse_args()
    machines.require_namespaces()
    logs = arguments.logs or pathlib.Path(tempfile.mkdtemp(prefix="muster-known-faults-"))
    logs.mkdir(parents=True, exist_ok=True)
    if not finds_enough(arguments.muster or released.program(RELEASE), logs):
        print(f"FAILED: the trial has to find {FAULTS_MIN} known faults on {ENGINES_MIN} engines. The logs are in {logs}.")
        return 1
    if not arguments.logs:
        shutil.rmtree(logs)
    return 0


if __name__ == "__main__":
    sys.exit(main())
