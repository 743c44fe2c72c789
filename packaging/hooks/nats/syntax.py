"""Reads a configuration file of NATS, with its includes and variables."""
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


class Reader:
    """All scalars are texts. An unknown variable stays as it is written, because NATS itself judges the file."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path, self.text, self.place = path, text_of(path), 0
        # The open maps, in which variables are looked up.
        self.scopes: list[Json] = []

    def document(self) -> Json:
        self.skip("{")
        return self.map()

    def map(self) -> Json:
        found: Json = {}
        self.scopes.append(found)
        while not self.skip("}") and self.place < len(self.text):
            key = unquoted(self.take(KEY)[1])
            value = self.value()
            if key.lower() == "include":
                found.update(Reader(pathlib.Path(os.path.normpath(f"{self.path.parent}/{value}"))).document())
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


def setting(path: pathlib.Path, *keys: str) -> str | None:
    """A text in nested maps; None if the file does not have it or is wrong. Each key is a pattern, for its spellings."""
    try:
        value: Any = Reader(path).document()
    except (OSError, ValueError, RecursionError):
        return None
    for key in keys:
        entries = value.items() if isinstance(value, dict) else ()
        value = next((each for name, each in entries if re.fullmatch(key, name, re.IGNORECASE)), None)
    return value if isinstance(value, str) else None
