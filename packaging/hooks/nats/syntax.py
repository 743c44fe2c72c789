"""Reads a configuration file of NATS, with its includes and variables."""
import dataclasses
import os
import pathlib
import re
from typing import Any

from server import Json, text_of

GAP = re.compile(r"(?:[\s,;]+|(?:#|//).*)*")
QUOTED = r""""(?:\\.|[^"\\])*"|'[^']*'"""
KEY = re.compile(rf"({QUOTED}|[^\s:={{\[]+)\s*[:=]?\s*")
SCALAR = re.compile(rf"{QUOTED}|\((?s:.*?)\n\)|[^\s,;\]}}]+")
ESCAPES = {"t": "\t", "n": "\n", "r": "\r"}


def unquoted(word: str) -> str:
    def meaning(escape: re.Match[str]) -> str:
        return chr(int(escape[1][1:], 16)) if len(escape[1]) == 3 else ESCAPES.get(escape[1], escape[1])

    if word.startswith('"'):
        return re.sub(r"\\(x[0-9a-fA-F]{2}|.)", meaning, word[1:-1])
    return word[1:-1] if word.startswith("'") else word


@dataclasses.dataclass
class Document:
    settings: Json = dataclasses.field(default_factory=dict)
    # False if the file or one of its includes cannot be read, or is wrong.
    is_complete: bool = True
    has_includes: bool = False


class Reader:
    """All scalars are texts. An unknown variable stays as it is written, because NATS itself judges the file."""

    def __init__(self, path: pathlib.Path, including: tuple[pathlib.Path, ...]) -> None:
        if path in including:
            raise ValueError(f"{path} includes itself")
        self.including = including
        self.path, self.text, self.place = path, text_of(path), 0
        # The open maps, in which variables are looked up.
        self.scopes: list[Json] = []
        self.includes: list[Document] = []

    def document(self) -> Document:
        self.skip("{")
        settings = self.map()
        return Document(settings, all(each.is_complete for each in self.includes), bool(self.includes))

    def map(self) -> Json:
        found: Json = {}
        self.scopes.append(found)
        while not self.skip("}") and self.place < len(self.text):
            key = unquoted(self.take(KEY)[1])
            value = self.value()
            if key.lower() == "include":
                self.includes.append(read(pathlib.Path(os.path.normpath(f"{self.path.parent}/{value}")), (*self.including, self.path)))
                found.update(self.includes[-1].settings)
            else:
                found[key] = value
        return self.scopes.pop()

    def value(self) -> Any:
        if self.skip("{"):
            return self.map()
        if self.skip("["):
            values = []
            while not self.skip("]"):
                values.append(self.value())
            return values
        word = self.take(SCALAR)[0]
        return self.variable(word) if word.startswith("$") else unquoted(word)

    def variable(self, word: str) -> Any:
        for scope in reversed(self.scopes):
            if word[1:] in scope:
                return scope[word[1:]]
        return unquoted(os.environ.get(word[1:], word))

    def skip(self, sign: str) -> bool:
        """Goes on to the next word, and past it if it is this sign."""
        self.take(GAP)
        is_there = self.text.startswith(sign, self.place)
        self.place += is_there
        return is_there

    def take(self, pattern: re.Pattern[str]) -> re.Match[str]:
        if not (found := pattern.match(self.text, self.place)):
            raise ValueError(f"{self.path} cannot be read after character {self.place}")
        self.place = found.end()
        return found


def read(path: pathlib.Path, including: tuple[pathlib.Path, ...] = ()) -> Document:
    """`including` are the files through which this one is included."""
    try:
        return Reader(path, including).document()
    except (OSError, ValueError, RecursionError):
        return Document(is_complete=False)


def find(value: Any, *keys: str) -> Any:
    """A value in nested maps, or None. Each key is a pattern, for its spellings."""
    for key in keys:
        entries = value.items() if isinstance(value, dict) else ()
        value = next((each for name, each in entries if re.fullmatch(key, name, re.IGNORECASE)), None)
    return value


def setting(path: pathlib.Path, *keys: str) -> str | None:
    """A text in nested maps; None if the file does not have it or is wrong."""
    value = find(read(path).settings, *keys)
    return value if isinstance(value, str) else None
