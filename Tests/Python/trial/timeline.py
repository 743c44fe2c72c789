"""What has happened in a trial, in the order of time."""
import dataclasses
import pathlib
import time

SCREEN = 45


@dataclasses.dataclass(frozen=True, order=True)
class Entry:
    time: float
    source: str
    text: str


class Timeline:
    def __init__(self, file: pathlib.Path):
        self.file, self.began, self.entries = file, time.time(), []

    def note(self, source: str, text: str, at: float | None = None) -> None:
        entry = Entry(at or time.time(), source, " ".join(text.split()))
        self.entries.append(entry)
        with self.file.open("a") as output:
            print(self.line(entry), file=output)

    def line(self, entry: Entry) -> str:
        return f"{entry.time - self.began:6.1f} {entry.source:<7} {entry.text}"

    def count(self, source: str) -> int:
        return sum(entry.source == source for entry in self.entries)

    def sort_file(self) -> None:
        self.file.write_text("".join(self.line(entry) + "\n" for entry in sorted(self.entries)))

    def screen(self, until: float) -> str:
        """The last entries before that time."""
        return "\n".join(self.line(entry)[:200] for entry in sorted(each for each in self.entries if each.time <= until)[-SCREEN:])
