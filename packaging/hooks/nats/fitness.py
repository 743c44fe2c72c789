"""The settings by which Muster judges a newcomer: the release, the accounts with JetStream, and the limits of its stores.

NATS gives a server replicas of an account's streams even if the server lacks that account. Those replicas are never made.
"""
import os
import re
import subprocess
from collections.abc import Iterable

import config
import room
import service
import syntax
from server import Json

GLOBAL_ACCOUNT, USUAL_SYSTEM_ACCOUNT = "$G", "$SYS"
SWITCHED_OFF = ("disabled", "disable", "false", "off", "no")


def settings(version: str, accounts: Iterable[str] | None, group_keys: Iterable[str]) -> list[Json]:
    """The member `settings` of an observation. A newcomer needs the accounts of this server's groups."""
    release: Json = {"kind": "release", "name": "release"}
    if found := re.search(r"\d+\.\d+\.\d+", version):
        release["value"] = found[0]
    names: Json = {"kind": "names", "name": "accounts", "contains": sorted({key.partition("/")[0] for key in group_keys})}
    if accounts is not None:
        names["value"] = sorted(accounts)
    return [release, names, *room.settings(syntax.read(config.common_path()))]


def at_next_start(group_keys: Iterable[str] = ()) -> list[Json]:
    """The settings of a server that the hooks would start now."""
    return settings(installed_version(), configured_accounts(syntax.read(config.common_path())), group_keys)


def installed_version() -> str:
    """Empty if the program cannot be run. checkStart reports that."""
    try:
        return subprocess.run([*config.SERVICE.program, "-v"], env=os.environ | {"PATH": service.search_path()}, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, errors="replace", timeout=5, check=False).stdout
    except (OSError, subprocess.TimeoutExpired):
        return ""


def configured_accounts(document: syntax.Document) -> list[str] | None:
    """The accounts with JetStream; None if the file alone does not tell."""
    accounts = syntax.find(document.settings, "accounts") or {}
    if not document.is_complete or not isinstance(accounts, dict) or syntax.find(document.settings, "(root_)?operators?|roots?"):
        return None
    if any(isinstance(each, str) and each.startswith("$") for each in accounts.values()):
        return None
    system = syntax.find(document.settings, "system(_account)?") or USUAL_SYSTEM_ACCOUNT
    # The block may also define variables.
    others = {name: each for name, each in accounts.items() if name != system and syntax.find(each, "users|jetstream") is not None}
    return [name for name, each in others.items() if has_jetstream(each)] if others else [GLOBAL_ACCOUNT]


def has_jetstream(account: Json) -> bool:
    value = syntax.find(account, "jetstream")
    return value is not None and str(value).lower() not in SWITCHED_OFF
