"""Runs a command, such as a benchmark or a trial, on another release of an engine."""
import argparse
import os
import subprocess
import sys

from releases.versions import FETCHED

parser = argparse.ArgumentParser(prog="scripts/python -m releases", description=__doc__)
parser.add_argument("release", choices=FETCHED)
parser.add_argument("program")
parser.add_argument("arguments", nargs=argparse.REMAINDER)
options = parser.parse_args()
with FETCHED[options.release].environment() as variables:
    sys.exit(subprocess.call([options.program, *options.arguments], env=os.environ | variables))
