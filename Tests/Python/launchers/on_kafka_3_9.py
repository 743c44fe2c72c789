#!/usr/bin/env python3
"""Starts Kafka 3.9, if KAFKA_HOME contains it, and runs a command with its address in MUSTER_TEST_KAFKA.

  on_kafka_3_9.py COMMAND [ARGUMENT...]
"""
import os
import pathlib
import subprocess
import sys

from step import leave_out


def main() -> int:
    home = pathlib.Path(os.environ["KAFKA_HOME"])
    if not (home / "libs-3.9").is_dir():
        leave_out("KAFKA_HOME has no Kafka 3.9")
    environment = {**os.environ, "KAFKA_VERSION": "3.9"}
    started = subprocess.run([home / "kafka-start", "--set", "group.initial.rebalance.delay.ms=0"], env=environment,
                             stdout=subprocess.PIPE, text=True, check=True).stdout.split()
    try:
        if "metadata.version 3.9" not in (pathlib.Path(started[1]) / "1.log").read_text():
            print("error: what was started is no Kafka 3.9")
            return 1
        return subprocess.call(sys.argv[1:], env={**os.environ, "MUSTER_TEST_KAFKA": started[0]})
    finally:
        subprocess.run([home / "kafka-stop", started[1], "--delete"], env=environment, stdout=subprocess.DEVNULL)


if __name__ == "__main__":
    sys.exit(main())
