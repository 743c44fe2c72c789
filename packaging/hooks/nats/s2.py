"""Unpacks S2, the extension of Snappy in which NATS stores its meta group. Debian's libraries for Python read only plain Snappy."""
LITERAL, SHORT_COPY, COPY = 0, 1, 2
# A short copy without an offset repeats the last one. For its longer lengths: the number of further bytes, and what is added to them.
REPEATS = {5: (1, 4), 6: (2, 1 << 8), 7: (3, 1 << 16)}
STREAM_BEGINNING = b"\xff\x06\x00\x00"
PACKED_CHUNK, PLAIN_CHUNK = 0, 1


class Reader:
    """Takes bytes and little-endian numbers from the front of a text. It raises ValueError at its end."""

    def __init__(self, content: bytes) -> None:
        self.content, self.place = content, 0

    def has_more(self) -> bool:
        return self.place < len(self.content)

    def take(self, count: int) -> bytes:
        if not 0 <= count <= len(self.content) - self.place:
            raise ValueError("a record is cut off")
        self.place += count
        return self.content[self.place - count:self.place]

    def number(self, size: int) -> int:
        return int.from_bytes(self.take(size), "little")

    def varint(self) -> int:
        byte = self.number(1)
        return byte if byte < 0x80 else byte & 0x7f | self.varint() << 7


def unpack(packed: bytes) -> bytes:
    """Takes a single block, or a stream of chunks."""
    if not packed.startswith(STREAM_BEGINNING):
        return unpack_block(packed)
    reader, parts = Reader(packed), []
    while reader.has_more():
        kind, chunk = reader.number(1), reader.take(reader.number(3))
        # These chunks begin with a checksum.
        if kind in (PACKED_CHUNK, PLAIN_CHUNK):
            parts.append(unpack_block(chunk[4:]) if kind == PACKED_CHUNK else chunk[4:])
    return b"".join(parts)


def unpack_block(block: bytes) -> bytes:
    reader, plain, offset = Reader(block), bytearray(), 0
    size = reader.varint()
    while reader.has_more() and len(plain) < size:
        length, kind = divmod(reader.number(1), 4)
        if kind == LITERAL:
            plain += reader.take(1 + (length if length < 60 else reader.number(length - 59)))
            continue
        if kind == SHORT_COPY:
            length, offset = short_copy(reader, length, offset)
        else:
            length, offset = length + 1, reader.number(2 if kind == COPY else 4)
        if not 0 < offset <= len(plain):
            raise ValueError("a packed block refers to nothing")
        # A copy that is longer than its offset repeats these bytes.
        begin = len(plain) - offset
        plain += (plain[begin:begin + length] * (length // offset + 1))[:length]
    if len(plain) != size:
        raise ValueError("a packed block has another size than it states")
    return bytes(plain)


def short_copy(reader: Reader, bits: int, last_offset: int) -> tuple[int, int]:
    """Its length and its offset."""
    high, length = divmod(bits, 8)
    if offset := high << 8 | reader.number(1):
        return length + 4, offset
    if length in REPEATS:
        size, added = REPEATS[length]
        length = reader.number(size) + added
    return length + 4, last_offset
