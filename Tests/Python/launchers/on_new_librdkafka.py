#!/usr/bin/env python3
"""Runs a command with the newer librdkafka from Confluent's client for Python.

  on_new_librdkafka.py COMMAND [ARGUMENT...]
"""
import os
import pathlib
import subprocess
import sys
import tempfile

import confluent_kafka


def with_new_librdkafka(folder: str | pathlib.Path) -> dict[str, str]:
    """The environment variables for programs that use the newer library. The folder must exist as long as they run."""
    (library,) = (pathlib.Path(confluent_kafka.__file__).parents[1] / "confluent_kafka.libs").glob("librdkafka-*")
    pathlib.Path(folder, "librdkafka.so.1").symlink_to(library)
    paths = [str(folder), *filter(None, [os.environ.get("LD_LIBRARY_PATH")])]
    return {"LD_LIBRARY_PATH": ":".join(paths), "MUSTER_TEST_LIBRDKAFKA": confluent_kafka.libversion()[0]}


def main() -> int:
    with tempfile.TemporaryDirectory(prefix="muster-librdkafka-") as folder:
        return subprocess.call(sys.argv[1:], env={**os.environ, **with_new_librdkafka(folder)})


if __name__ == "__main__":
    sys.exit(main())
