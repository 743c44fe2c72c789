"""Measures the programs that read lists of members, and prints tables in Markdown. docs/BENCHMARKS.md has the method.

  scripts/python -m benchmarks.wide_figures MUSTER [--only growth|interfaces] [--backend SQLite|Kafka] [--divide N]

Kafka needs KAFKA_HOME and kcat. Everything has its default settings, and runs on loopback.
"""
import argparse
import contextlib
import os
import pathlib

from fixtures import broker

from benchmarks import growth_figures, interface_figures

PARTS = {"growth": growth_figures.measure, "interfaces": interface_figures.measure}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("muster", type=pathlib.Path)
    parser.add_argument("--only", choices=PARTS)
    parser.add_argument("--backend", choices=("SQLite", "Kafka"), help="default: SQLite, and also Kafka if KAFKA_HOME is set")
    parser.add_argument("--divide", type=int, default=1, help="makes the large lists smaller")
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        brokers: dict[str, str | None] = {} if options.backend == "Kafka" else {"SQLite": None}
        if options.backend == "Kafka" or (options.backend is None and "KAFKA_HOME" in os.environ):
            brokers["Kafka"] = stack.enter_context(broker.running())["MUSTER_TEST_KAFKA"]
        for name, measure in PARTS.items():
            if options.only in (None, name):
                measure(options.muster.resolve(), brokers, options.divide)


if __name__ == "__main__":
    main()
