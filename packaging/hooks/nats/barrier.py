"""Keeps a removed server from joining again by itself (rule 1.7).

NATS forgets which servers it has removed, and makes a voter of every server that asks for votes. The unit of a founding member may well
start it again. So a file takes the place of its folder for the meta group, and NATS refuses to start. Its streams stay where they are.
"""
import pathlib

import server
from server import DATA

TEXT = "Muster has removed this server from its cluster. This file keeps it from joining again. `muster add` lets the node return.\n"


def places() -> list[pathlib.Path]:
    """The folder is in that of the system account, whose name is free."""
    return [folder / "_meta_" for folder in DATA.glob("jetstream/*/_js_")]


def kept(place: pathlib.Path) -> pathlib.Path:
    """Where the folder goes. A server that has heard of its removal has deleted it."""
    return place.with_name("_meta_-of-removed-server")


def put_up() -> None:
    for place in places():
        if place.is_dir():
            place.rename(kept(place))
        if not place.exists():
            place.write_text(TEXT)


def take_down() -> None:
    for place in places():
        if place.is_file() and server.read(place) == TEXT:
            place.unlink()
        if kept(place).is_dir() and not place.exists():
            kept(place).rename(place)
