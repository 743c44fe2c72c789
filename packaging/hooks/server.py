"""What the hooks of all engines share: their settings, TLS, and the process of the node's server."""
import configparser
import contextlib
import fcntl
import json
import os
import pathlib
import re
import shlex
import signal
import ssl
import subprocess
import sys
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
STATE = pathlib.Path(os.environ["MUSTER_STATE"]).absolute()
IS_CHECK = "MUSTER_CHECK" in os.environ
SETTINGS: dict[str, str] = {}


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
    print(json.dumps(hooks[ACTION]() or {}))


def split(address: str) -> tuple[str, int]:
    host, _, port = address.rpartition(":")
    return host.strip("[]"), int(port)


def port(address: str, number: int, usual: str) -> int:
    """Another port of a server. It is as far from the port for clients as in the setting `ports`."""
    ports = [int(word) for word in ("0 1 2" if IS_CHECK else SETTINGS.get("ports", usual)).replace(",", " ").split()]
    return split(address)[1] + ports[number] - ports[0]


def tls() -> ssl.SSLContext | None:
    if "tls-authority" not in SETTINGS:
        return None
    context = ssl.create_default_context(cafile=SETTINGS["tls-authority"])
    if "tls-certificate" in SETTINGS:
        context.load_cert_chain(SETTINGS["tls-certificate"], SETTINGS.get("tls-key"))
    return context


def write(path: pathlib.Path, text: str) -> None:
    """Replaces a file at once. Only its owner can read it, because settings have passwords."""
    STATE.mkdir(mode=0o700, exist_ok=True)
    with open(os.open(STATE / "new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    (STATE / "new").replace(path)


def wait(condition: Callable[[], object], failure: str) -> None:
    limit = time.monotonic() + 45
    while not condition():
        if time.monotonic() > limit:
            end(UNKNOWN, failure)
        time.sleep(0.3)


def process() -> int | None:
    """The server that `start` has begun. It holds a lock, so its number cannot be that of another process."""
    with contextlib.suppress(FileNotFoundError), open(STATE / "lock") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return int(lock.read() or 0) or None
    return None


def ask_manager(setting: str) -> bool:
    """Runs the command for the service manager, if there is one. A check never does."""
    if IS_CHECK or setting not in SETTINGS:
        return False
    subprocess.run(shlex.split(SETTINGS[setting]), check=True, stdin=subprocess.DEVNULL)
    return True


def common_config(forbidden: str, *required: str) -> str:
    """What all new servers have in common. With the files or the name of one server, another would take its place."""
    text = text_of(SETTINGS["config"])
    if found := re.search(forbidden, text, re.MULTILINE | re.IGNORECASE):
        end(REFUSED, f"{SETTINGS['config']} must not have {found[0].strip()!r}")
    if missing := [each for each in required if each not in text]:
        end(REFUSED, f"{SETTINGS['config']} has to use {missing[0]}")
    return text


def start(folder: str, program: str, *arguments: str) -> None:
    """Writes the script `run`, and has it run. Only its first run may lack the engine's folder: a member could vote twice."""
    lock, first, data = (shlex.quote(str(each)) for each in (STATE / "lock", STATE / "first", DATA / folder))
    if process():
        return
    write(STATE / "first", "")
    write(STATE / "run", f"""exec 9>>{lock}
flock -w 1 9 || exit 0
rm {first} 2>/dev/null || [ -d {data} ] || {{ echo 'the server has lost its data'; exit 0; }}
echo $$ >{lock}
exec {shlex.join([*shlex.split(SETTINGS.get("program", program)), *arguments])}
""")
    if not ask_manager("start"):
        with open(STATE / "output", "a") as output:
            subprocess.Popen(["sh", STATE / "run"], stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)


def stop(is_listening: Callable[[], object]) -> None:
    (STATE / "run").unlink(missing_ok=True)
    if not ask_manager("stop") and (number := process()):
        os.kill(number, signal.SIGTERM)
    wait(lambda: not process() and not is_listening(), "the server still runs; the setting `stop` has to end it")


def set_aside(*names: str) -> None:
    """Moves the engine's files away, in place of those that were moved before. No others are touched."""
    aside = STATE / "aside"
    aside.mkdir(parents=True, exist_ok=True)
    for name in names:
        if (DATA / name).exists():
            subprocess.run(["rm", "-rf", "--one-file-system", aside / name], check=True)
            (DATA / name).rename(aside / name)
