"""Reads the Raft log of the meta group from the disk of a server. It changes nothing.

The folder has snapshots, and numbered blocks with the records that follow them. A record has several entries. Everything that does not
fit this format raises ValueError, so a later release of NATS cannot make the log look shorter than it is.
"""
import pathlib
from collections.abc import Iterator

from s2 import Reader

# The types of entries. The others are about the members of the group.
CHANGE, SNAPSHOT = 0, 6
EARLIER_SNAPSHOT, TYPE_MAX = 1, 6
# The numbers of records that only mark a deletion have one of the two highest bits.
FIRST_MARK = 1 << 62
CHECKSUM_BYTES = 8
Entry = tuple[int, bytes]


def entries(folder: pathlib.Path) -> list[Entry]:
    """The newest snapshot, and all entries after it."""
    if (folder / "meta.key").exists():
        raise ValueError("it is encrypted")
    # The server drops records only after it has written a snapshot with them. So they are read first.
    blocks = sorted((path for path in (folder / "msgs").iterdir() if path.suffix == ".blk"), key=lambda path: int(path.stem))
    records = {number: content for path in blocks for number, content in records_in(path.read_bytes())}
    last, snapshot = newest_snapshot(folder / "snapshots")
    found = [(SNAPSHOT, snapshot)]
    for number in range(last + 1, max(records, default=0) + 1):
        if number not in records:
            raise ValueError(f"its record {number} is missing")
        found += entries_in(records[number], number)
    return found


def newest_snapshot(folder: pathlib.Path) -> tuple[int, bytes]:
    """The number of its last record, and its content. The files have the names snap.TERM.NUMBER."""
    paths = [path for path in folder.glob("snap.*.*") if path.suffix[1:].isdigit()]
    if not paths:
        return 0, b""
    path = max(paths, key=lambda each: int(each.suffix[1:]))
    reader = Reader(path.read_bytes())
    _term, last, _members = reader.number(8), reader.number(8), reader.take(reader.number(4))
    if last != int(path.suffix[1:]):
        raise ValueError(f"{path.name} has an unknown format")
    return last, reader.content[reader.place:-CHECKSUM_BYTES]


def records_in(block: bytes) -> Iterator[tuple[int, bytes]]:
    reader = Reader(block)
    while reader.has_more():
        record = Reader(reader.take(reader.number(4) - 4))
        number, _time, _subject = record.number(8), record.number(8), record.take(record.number(2))
        if number < FIRST_MARK:
            yield number, record.content[record.place:-CHECKSUM_BYTES]


def entries_in(record: bytes, number: int) -> Iterator[Entry]:
    reader = Reader(record)
    _leader_and_terms_and_commit = reader.take(32)
    if reader.number(8) != number - 1:
        raise ValueError(f"its record {number} has an unknown format")
    for _ in range(reader.number(2)):
        entry = Reader(reader.take(reader.number(4)))
        kind = entry.number(1)
        if kind > TYPE_MAX:
            raise ValueError(f"its record {number} has an unknown entry")
        if kind in (CHANGE, SNAPSHOT, EARLIER_SNAPSHOT):
            yield CHANGE if kind == CHANGE else SNAPSHOT, entry.content[1:]
