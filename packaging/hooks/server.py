"""What the hooks of all engines share: what the agent tells them, their settings, TLS, and their own files."""
import configparser
import contextlib
import json
import os
import pathlib
import re
import ssl
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any, NoReturn

Json = dict[str, Any]
UNKNOWN, UNSUPPORTED, TRY_AGAIN, REFUSED = 1, 69, 75, 78
# For checkStop: the server is down or cut off.
UNAVAILABLE = 69
ACTION = os.environ.get("MUSTER_ACTION", "observe")
# For checkStop: "restart", or the command that makes the server go.
STOP = os.environ.get("MUSTER_STOP", "")
IS_RESTART = STOP == "restart"
NODE = os.environ["MUSTER_NODE"]
OWN = os.environ.get("MUSTER_OWN_ADDRESS", "")
MEMBERS: dict[str, str] = json.loads(os.environ.get("MUSTER_MEMBERS", "{}"))
OTHERS = [address for address in MEMBERS.values() if address != OWN]
DATA = pathlib.Path(os.environ["MUSTER_DATA"]).absolute()
STATE = pathlib.Path(os.environ.get("MUSTER_STATE", DATA / "muster-state")).absolute()
IS_CHECK = "MUSTER_CHECK" in os.environ
SETTINGS: dict[str, str] = {}


class Refusal(Exception):
    """A person has to correct something. The text says what. The hook has changed nothing."""


def end(code: int, why: str) -> NoReturn:
    print(why, file=sys.stderr)
    sys.exit(code)


def text_of(path: str | pathlib.Path) -> str:
    content = pathlib.Path(path).read_bytes()
    text = content.decode("utf-16" if content[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig")
    return text.replace("\r\n", "\n").replace("\r", "\n")


def read_settings(engine: str, known: set[str]) -> None:
    """Reads the file `settings` beside the hooks, or else that of the engine in /etc/muster."""
    beside = pathlib.Path(sys.argv[0]).with_name("settings")
    path = beside if beside.exists() else pathlib.Path(f"/etc/muster/{engine}.conf")
    known = known | {"config", "program", "start", "stop", "user", "password-file", "tls-authority", "tls-certificate", "tls-key"}
    parser = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=("#",))
    try:
        # It names programs, so it needs the protection of a hook.
        if path.stat().st_mode & 0o022 or path.stat().st_uid not in (0, os.geteuid()):
            raise ValueError("others may change it")
        parser.read_string("\n".join(["[hooks]", *map(str.strip, text_of(path).split("\n"))]))
        SETTINGS.update({key: re.sub(r'^"([^"]*)"$', r"\1", value) for key, value in parser["hooks"].items() if value})
        if unknown := set(SETTINGS) - known:
            raise ValueError(f"{min(unknown)!r} is unknown; known are {', '.join(sorted(known))}")
        if missing := {"config", "user", "password-file"} - set(SETTINGS):
            raise ValueError(f"{min(missing)} is missing")
        SETTINGS["password"] = text_of(SETTINGS["password-file"]).strip("\n")
    except (OSError, ValueError, configparser.Error) as error:
        end(TRY_AGAIN, f"the settings in {path} cannot be used: {error}")


def main(engine: str, known: set[str], hooks: dict[str, Callable[[], Json | None]]) -> None:
    """Runs the hook for the agent's command."""
    if ACTION not in hooks:
        end(UNSUPPORTED, f"{engine} has no {ACTION}")
    if not OWN.rpartition(":")[2].isdigit():
        end(TRY_AGAIN, "the agent needs --address HOST:PORT, with the port for clients")
    read_settings(engine, known)
    # One line says more to an operator than a traceback. The exit code stays 1: the outcome is unknown.
    sys.excepthook = lambda kind, error, _: print(f"{kind.__name__}: {error}", file=sys.stderr)
    try:
        print(json.dumps(hooks[ACTION]() or {}, separators=(",", ":")))
    except Refusal as refusal:
        end(REFUSED, str(refusal))


def split(address: str) -> tuple[str, int]:
    host, _, port = address.rpartition(":")
    return host.strip("[]"), int(port)


def port(address: str, number: int, usual: str) -> int:
    """Another port of a server. It is as far from the port for clients as in the setting `ports`."""
    ports = [int(word) for word in ("0 1 2" if IS_CHECK else SETTINGS.get("ports", usual)).replace(",", " ").split()]
    return split(address)[1] + ports[number] - ports[0]


def listener(address: str) -> int | None:
    """The inode of the socket that listens at the port on this machine. A restart changes it."""
    rows = [line.split() for table in pathlib.Path("/proc/net").glob("tcp*") for line in table.read_text().splitlines()]
    inodes = {int(row[9]) for row in rows if row[3] == "0A" and row[1].endswith(f":{split(address)[1]:04X}")}
    return inodes.pop() if len(inodes) == 1 else None


def tls() -> ssl.SSLContext | None:
    if "tls-authority" not in SETTINGS:
        return None
    context = ssl.create_default_context(cafile=SETTINGS["tls-authority"])
    if "tls-certificate" in SETTINGS:
        context.load_cert_chain(SETTINGS["tls-certificate"], SETTINGS.get("tls-key"))
    return context


def common_config(forbidden: str | None, *required: str) -> str:
    """What all new servers have in common. With the files or the name of one server, another would take its place."""
    try:
        text = text_of(SETTINGS["config"])
    except (OSError, ValueError) as error:
        raise Refusal(f"{SETTINGS['config']} cannot be read: {error}") from error
    if forbidden and (found := re.search(forbidden, text, re.MULTILINE | re.IGNORECASE)):
        raise Refusal(f"{SETTINGS['config']} must not have {found[0].strip()!r}")
    if missing := [each for each in required if each not in text]:
        raise Refusal(f"{SETTINGS['config']} has to use {missing[0]}")
    return text


def read(path: pathlib.Path) -> str:
    """The text of one of the hooks' own files; empty if it does not exist."""
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except FileNotFoundError:
        return ""


def write(path: pathlib.Path, text: str, is_durable: bool = True) -> None:
    """Replaces a file at once, unless it has this text. Only its owner can read it, because settings have passwords."""
    if path.exists() and read(path) == text:
        return
    STATE.mkdir(mode=0o700, exist_ok=True)
    descriptor, draft = tempfile.mkstemp(prefix="new-", dir=STATE)
    try:
        with open(descriptor, "w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            if is_durable:
                os.fsync(descriptor)
        os.replace(draft, path)
    except OSError:
        os.unlink(draft)
        raise


def note(path: pathlib.Path, content: Json, is_durable: bool = False) -> None:
    """Keeps something for later runs. A full disk must not prevent an observation, so the earlier note may stay."""
    with contextlib.suppress(OSError):
        write(path, json.dumps(content, sort_keys=True), is_durable)
        path.touch()


def recall(path: pathlib.Path) -> Json:
    """What an earlier run has noted. A note that a crash has damaged counts as empty."""
    try:
        return dict(json.loads(read(path)))
    except ValueError:
        return {}


def comes_true(condition: Callable[[], object], seconds: float) -> bool:
    limit = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > limit:
            return False
        time.sleep(0.3)
    return True


def wait(condition: Callable[[], object], failure: str) -> None:
    if not comes_true(condition, 45):
        end(UNKNOWN, failure)
