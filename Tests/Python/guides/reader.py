"""Types the commands of a page as its reader would, and compares what they print. MUSTER_REWRITE=1 updates the page instead."""
import itertools
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import time
from typing import Self

from fixtures.patience import wait_for

from guides.transcript import Example, Page, agrees

REWRITES = os.environ.get("MUSTER_REWRITE") == "1"
# A reader types more slowly than Muster decides. So a command that only looks may be repeated for some seconds, but no other.
QUERY = re.compile(r"(kubectl exec \S+ -- )?muster (status|nodes?|groups|why|removals|placement|managers|topics commands)\b|kubectl get |cat [^<>]*$")
QUERY_SECONDS = 10 if REWRITES else 60
# The manual leaves out the notes that say how fresh an answer is, how far a slow command has come, and what the shell says of a killed job.
NOTES = re.compile(r"read (just now|\d.* ago)|the \w+ covers the time from its first decision|.* \d+ done, \d+/s|bash: line \d+: +\d+ Killed .*")


class Terminal:
    """One shell, which keeps its variables and jobs from command to command."""

    END = "the command has ended with "

    def __init__(self, before: list[str], environment: dict[str, str]) -> None:
        """`before` is a command that runs the shell in its place, such as `nsenter`."""
        descriptor, name = tempfile.mkstemp(prefix="muster-terminal-")
        self.screen = pathlib.Path(name)
        self.shell = subprocess.Popen([*before, "bash"], env=environment, stdin=subprocess.PIPE, stdout=descriptor, stderr=descriptor, text=True)
        os.close(descriptor)
        self.code = 0

    def type(self, command: str) -> list[str]:
        """Returns the lines of both output streams, and keeps the exit code in `code`."""
        seen = self.screen.stat().st_size
        print(f"(exit {self.code}); eval {shlex.quote(command)} </dev/null; echo {self.END}$?", file=self.shell.stdin, flush=True)
        found = wait_for(f"`{command}` ends", lambda: re.match(rf"(?s)(.*){self.END}(\d+)\n", self.screen.read_bytes()[seen:].decode(errors="replace")))
        self.code = int(found[2])
        return [line.rstrip() for line in found[1].rstrip().splitlines() if not NOTES.match(line)]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.shell.kill()
        self.shell.communicate()
        self.screen.unlink()


class Reader:
    def __init__(self, terminals: dict[str, Terminal]) -> None:
        """The terminals have the names in their prompts."""
        self.terminals = terminals

    def run(self, examples: list[Example]) -> list[tuple[Example, list[str]]]:
        """Returns those whose output differs. A command may fail only if the page shows its exit code with `echo $?`."""
        differences = []
        for example, following in itertools.pairwise([*examples, None]):
            terminal = self.terminals[example.machine]
            end = time.monotonic() + (QUERY_SECONDS if QUERY.match(example.command) else 0)
            while not agrees(example.shown, printed := terminal.type(example.command)) and time.monotonic() < end:
                time.sleep(1)
            print(f"{example.machine}$ {example.command}", *printed, sep="\n", flush=True)
            if terminal.code and not (following and following.command == "echo $?"):
                raise AssertionError(f"line {example.place}: `{example.command}` has ended with {terminal.code}")
            if not agrees(example.shown, printed):
                differences.append((example, printed))
        return differences

    def follow(self, page: Page, section: str | None = None) -> None:
        """Follows the whole page, or only the section with this heading."""
        differences = self.run([each for each in page.examples if section in (None, each.section)])
        if REWRITES:
            page.rewrite(differences)
        elif differences:
            raise AssertionError("\n".join(line for example, printed in differences for line in (
                f"{page.path.name}:{example.place}: `{example.command}` shows", *example.shown, "but prints", *printed)))
