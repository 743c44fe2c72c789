#!/usr/bin/env python3
"""Runs a command with the newest supported librdkafka, from Confluent's client for Python.

  on_new_librdkafka.py COMMAND [ARGUMENT...]
"""
import os
import pathlib
import subprocess
import sys
import tempfile

from versions import NEW_LIBRDKAFKA


def with_new_librdkafka(folder: str | pathlib.Path) -> dict[str, str]:
    """The environment variables for programs that use the newer library. The folder must exist as long as they run."""
    subprocess.run([sys.executable, "-m", "pip", "install", "--disable-pip-version-check", "--no-deps", "--only-binary", ":all:",
                    "--target", f"{folder}/wheel", f"confluent-kafka=={NEW_LIBRDKAFKA}"], check=True, stdout=sys.stderr)
    (library,) = pathlib.Path(folder, "wheel/confluent_kafka.libs").glob("librdkafka-*")
    pathlib.Path(folder, "librdkafka.so.1").symlink_to(library)
    paths = [str(folder), *filter(None, [os.environ.get("LD_LIBRARY_PATH")])]
    return {"LD_LIBRARY_PATH": ":".join(paths), "MUSTER_TEST_LIBRDKAFKA": NEW_LIBRDKAFKA}


def main() -> int:
    with tempfile.TemporaryDirectory(prefix="muster-librdkafka-") as folder:
        return subprocess.call(sys.argv[1:], env={**os.environ, **with_new_librdkafka(folder)})


if __name__ == "__main__":
    sys.exit(main())
