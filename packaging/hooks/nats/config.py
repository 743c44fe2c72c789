"""The settings of a server that the hooks start.

Its file nats.conf has only its name and address, and includes the operator's file. So an edit and a reload reach it. An included file
sees no variables of the including one, so these come from the environment.

NATS cannot include every file that the hooks can read, for example one with a byte order mark. Then nats.conf has the variables and a
copy of the text, and so has that of a server that an earlier release has started. The hooks keep such a copy up to date.
"""
import json
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import urllib.parse

import lostlog
import server
import service
import syntax
from server import DATA, MEMBERS, OWN, SETTINGS, STATE, Refusal

FILE = STATE / "nats.conf"
# NATS 2.9 ends with code 1 both after SIGTERM and when it cannot start.
SERVICE = service.Service("jetstream/*/_js_", "nats-server", ["-c", str(FILE)], r"(?:\[ERR\]|\[FTL\]|^nats-server:) (.*)",
                          stop_codes=(0, 1, 130, 143), failed_start=r"\[FTL\]|^nats-server:", start_condition=lostlog.START_CONDITION)
# The lines that the hooks put before a copy.
HEADER = re.compile(r"MUSTER_ROUTE: .*\nMUSTER_ROUTES: .*\nMUSTER_DATA: .*\nserver_name: .*\nlisten: .*\n")


def common_path() -> pathlib.Path:
    return pathlib.Path(SETTINGS["config"]).absolute()


def common_text() -> str:
    text, document = server.common_config(None, "$MUSTER_DATA", "$MUSTER_ROUTES"), syntax.read(common_path())
    keys = {key.lower() for key in document.settings} | ({"include"} if document.has_includes else set())
    if found := keys & forbidden_keys():
        raise Refusal(f"{SETTINGS['config']} must not have {min(found)!r}")
    if server.IS_CHECK and not document.is_complete:
        raise Refusal(f"{SETTINGS['config']} has a mistake in its syntax; `nats-server -t` shows it")
    return text


def forbidden_keys() -> set[str]:
    """What the operator's file must not set at its top level."""
    keys = {"server_name"}
    # A member that has joined with its address in that file must still be able to restart.
    if server.ACTION in ("checkStart", "startFirst", "startMember"):
        keys |= {"listen", "port", "host", "net"}
    # The servers of a check must reach no others.
    if server.IS_CHECK:
        keys |= {"include", "gateway", "leaf", "leafnodes"}
    return keys


def literal(value: object) -> str:
    return json.dumps(value, ensure_ascii=False)


def route_login() -> str:
    """The beginning of a route's address. NATS sends only the login that is written there."""
    user = syntax.setting(common_path(), "cluster", "authorization", "user(name)?")
    password = syntax.setting(common_path(), "cluster", "authorization", "pass(word)?") or ""
    if user is None:
        return ""
    if "route-password-file" in SETTINGS:
        try:
            password = server.text_of(SETTINGS["route-password-file"]).strip("\n")
        except (OSError, ValueError) as error:
            raise Refusal(f"route-password-file cannot be read: {error}") from error
    elif re.match(r"\$2[abxy]\$", password):
        raise Refusal(f"{common_path()} has only a hash of the password for routes; set route-password-file")
    return f"{urllib.parse.quote(user, safe='')}:{urllib.parse.quote(password, safe='')}@"


def variables() -> dict[str, str]:
    """Their values are written as in a file of NATS."""
    routes = {each: f"{each.rpartition(':')[0]}:{server.port(each, 1, '4222 6222')}" for each in [OWN, *MEMBERS.values()]}
    login = route_login()
    return {"MUSTER_ROUTE": literal(routes[OWN]), "MUSTER_ROUTES": literal([f"nats://{login}{each}" for each in routes.values()]),
            "MUSTER_DATA": literal(str(DATA))}


def environment() -> dict[str, str]:
    """The agent finds the processes of a node by the plain value of MUSTER_DATA, so it has quotes only if NATS needs them."""
    needs_quotes = not re.fullmatch(r"[\w/.+@-]+", str(DATA)) and not server.IS_CHECK
    return variables() | ({} if needs_quotes else {"MUSTER_DATA": str(DATA)})


def objection(text: str) -> str | None:
    """What NATS says against these settings; None if it accepts them."""
    STATE.mkdir(mode=0o700, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", prefix="new-", dir=STATE) as trial:
        trial.write(text)
        trial.flush()
        given = os.environ | environment() | {"PATH": service.search_path()}
        try:
            done = subprocess.run([*SERVICE.program, "-t", "-c", trial.name], env=given, stdin=subprocess.DEVNULL,
                                  capture_output=True, text=True, errors="replace", check=False)
        except OSError as error:
            return f"the server cannot be run: {error}; install it, or correct the setting `program`"
    said = service.without_passwords(" ".join(done.stderr.replace(trial.name, str(FILE)).split()))
    return f"NATS refuses {common_path()}: {said}" if done.returncode else None


def compose(name: str) -> tuple[str, str | None]:
    """The text of nats.conf, and what NATS says against it."""
    common = common_text()
    own = f"server_name: {literal(name)}\nlisten: {literal(OWN)}\n"
    # NATS takes every path as relative to the including file.
    including = f"{own}include '{os.path.relpath(common_path(), STATE)}'\n"
    copy = "".join(f"{key}: {value}\n" for key, value in variables().items()) + own + common
    # NATS 2.9 accepts a file in UTF-16, and finds no setting in it.
    if b"\0" in common_path().read_bytes():
        return copy, objection(copy)
    against = objection(including)
    return (copy, None) if against and not objection(copy) else (including, against)


def write(name: str) -> None:
    """Prepares the next start. If the settings are wrong, the server itself says so."""
    server.write(service.VARIABLES, "".join(f"export {key}={shlex.quote(value)}\n" for key, value in environment().items()))
    server.write(FILE, compose(name)[0])


def written_name() -> str:
    """The name belongs to the data, so it never changes."""
    if not (found := re.search(r"^server_name: (.*)", server.read(FILE), re.MULTILINE)):
        raise Refusal(f"{FILE} has no server_name")
    return str(json.loads(found[1]))


def update_copy() -> None:
    if service.RUN.exists() and (header := HEADER.match(server.read(FILE))):
        server.write(FILE, header[0] + common_text())


def end_of_log_file() -> str:
    """With the setting log_file, the server writes its errors only there."""
    if not (path := syntax.setting(common_path(), "log_?file")):
        return ""
    try:
        with open(path, "rb") as log:
            log.seek(max(0, log.seek(0, os.SEEK_END) - 8192))
            return log.read().decode(errors="replace")
    except OSError:
        return ""
