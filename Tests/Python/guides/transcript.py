"""The commands and their output in a page of the manual.

In a block of the type `console`, a command follows the prompt `$ `, or `NAME# ` on the machine NAME. It goes on in the next lines
until the shell has all of it. The lines after it are its output, in which a line `...` stands for any lines, and `…` for any part
of a line.
"""
import dataclasses
import difflib
import itertools
import pathlib
import re
import subprocess

PROMPT = re.compile(r"(?:\$|([a-z][a-z0-9]*)#) (.*)")
GAP = "..."
LENGTH = r"\d+(?:\.\d+)? (?:ms|s|m|h)\b"
# What differs between two runs: times, ids, and the numbers of decisions.
VARYING = [
    (rf"(?<=: done) after {LENGTH}(?: {LENGTH})*", ""),
    (r"\d{4}-\d\d-\d\d(?:T[\d:.]+Z)?|\b\d\d:\d\d:\d\d(?:\.\d+)?", "TIME"),
    (rf"(?:\bin )?\b{LENGTH}(?: {LENGTH})*(?: ago)?|(?<=  )now\b", "TIME"),
    (r"\b[0-9a-f]{12,64}\b", "ID"),
    (r"\bdecisions? +\d+(?: (?:to|and) \d+)?|\b\d+ (?:decision|record|input)s?\b", "RECORDS"),
    (r"(?<=  )\d+(?=  +(?:TIME|ID))|(?<=TIME) +\d+(?=  [a-z])|\b\d+(?=:ID)", " NUMBER"),
    (r"^(records|accepted|repeated decisions|journal records|added|bytes|membership version) +\d+$", r"\1 NUMBER"),
    (r'"seq":"\d+"', "SEQ"),
]


def steady(line: str) -> str:
    for pattern, name in VARYING:
        line = re.sub(pattern, name, line)
    return " ".join(line.split())


def agrees(shown: list[str], printed: list[str]) -> bool:
    patterns = [r"(?:.*\n)*" if line == GAP else re.escape(steady(line)).replace("…", ".*") + r"\n" for line in shown]
    return re.fullmatch("".join(patterns), "".join(steady(line) + "\n" for line in printed)) is not None


def rewritten(shown: list[str], printed: list[str]) -> list[str]:
    """The printed lines, shortened as the shown ones are."""
    if GAP not in shown:
        return [next((old for old in shown if "…" in old and agrees([old], [line])), line) for line in printed]
    lines, start = [], 0
    for part in (list(group) for _, group in itertools.groupby(shown, GAP.__eq__)):
        if GAP in part:
            lines.append(GAP)
            continue
        likeness = {place: difflib.SequenceMatcher(None, "\n".join(part), "\n".join(printed[place:place + len(part)])).ratio()
                    for place in range(start, len(printed))}
        first = max(likeness, key=likeness.get, default=start) if lines else 0
        start = first + len(part)
        lines += rewritten(part, printed[first:start])
    return lines if agrees(lines, printed) else printed


def is_complete(command: str) -> bool:
    return not command.endswith("\\") and not subprocess.run(["bash", "-n"], input=command, capture_output=True, text=True, check=False).stderr


@dataclasses.dataclass
class Example:
    # The heading above it.
    section: str
    # Empty for the prompt `$`.
    machine: str
    command: str
    # The index of the page's line at which its output begins.
    place: int
    shown: list[str] = dataclasses.field(default_factory=list)


class Page:
    def __init__(self, path: pathlib.Path, task: str = "") -> None:
        """With `task`, only the section with that heading counts, as if it were a page of its own."""
        self.path, self.lines = path, path.read_text().splitlines()
        start, end = 0, len(self.lines)
        if task:
            start = self.lines.index(f"## {task}")
            end = next((place for place in range(start + 1, end) if self.lines[place].startswith("## ")), end)
        part = [line[1:] if task and line.startswith("##") else line for line in self.lines[start:end]]
        self.text = "\n".join(part) + "\n"
        self.examples: list[Example] = []
        section, block = "", None
        numbered = enumerate(part, start + 1)
        for number, line in numbered:
            if line.startswith("```"):
                block = line[3:] if block is None else None
            elif block is None and line.startswith("## "):
                section = line[3:]
            elif block == "console" and (prompt := PROMPT.fullmatch(line)):
                example = Example(section, prompt[1] or "", prompt[2], number)
                while not is_complete(example.command):
                    example.place, more = next(numbered)
                    example.command += "\n" + more
                self.examples.append(example)
            elif block == "console":
                self.examples[-1].shown.append(line)

    def block(self, language: str) -> str:
        """The text of the first block of this type, such as a file that the reader is to save."""
        lines = self.text.splitlines()
        start = lines.index(f"```{language}") + 1
        return "\n".join(lines[start:lines.index("```", start)]) + "\n"

    def steps(self, *numbers: int) -> list[Example]:
        """The examples under these numbered headings."""
        return [each for each in self.examples if each.section.startswith(tuple(f"{number}. " for number in numbers))]

    def rewrite(self, differences: list[tuple[Example, list[str]]]) -> None:
        """Writes the page with the lines that these examples have printed."""
        lines = list(self.lines)
        for example, printed in reversed(differences):
            lines[example.place:example.place + len(example.shown)] = rewritten(example.shown, printed)
        self.path.write_text("\n".join(lines) + "\n")
