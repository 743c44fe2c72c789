"""The settings of a server that the hooks start.

ZooKeeper cannot include a file, and it rewrites its zoo.cfg with each change of the members. So that file is put together again before
each start: the operator's present text, and the lines that belong to this server.
"""
import os
import re

import server
import service
from server import DATA, OWN, STATE

FILE = STATE / "zoo.cfg"
# Debian's zookeeper.jar does not name all parts of Netty that TLS needs.
JARS = ":".join(f"/usr/share/java/{name}.jar" for name in ("zookeeper", "slf4j-simple", "netty-codec", "netty-resolver"))
PROGRAM = f"java -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp {JARS} org.apache.zookeeper.server.quorum.QuorumPeerMain"
SERVICE = service.Service("version-2/currentEpoch", PROGRAM, [str(FILE)],
                          r"^(?:Caused by: |Error: )?(?:[a-z]+\.)+(\w*(?:Exception|Error)\b.*)")
OWN_KEYS = r"^\s*(server\.|dynamicConfigFile|(secure)?clientPort|data(Log)?Dir)"

# By default, an empty server says that it has the history up to entry 0. A leader that has itself joined a short time ago may then send only
# its latest entries instead of a snapshot, and the new server lacks all earlier znodes without any error (ZOOKEEPER-4352). With this line,
# it says that it has no history. It always gets a snapshot, and takes part in no election before that.
NO_EMPTY_HISTORY = "db.autocreate=false"


def common_text() -> str:
    return server.common_config(OWN_KEYS + r"|^\s*(group|weight)\.")


def write(own: list[str]) -> None:
    server.write(FILE, "\n".join([common_text(), "standaloneEnabled=false", "reconfigEnabled=true", NO_EMPTY_HISTORY, *own, ""]))


def write_first(lines: dict[str, str], more: list[str]) -> None:
    host, port = server.split(OWN)
    secure = [f"secureClientPort={port}", f"secureClientPortAddress={host}"] if server.tls() else []
    write([*more, f"dataDir={DATA}", f"dataLogDir={DATA}", *secure, *(f"server.{number}={line}" for number, line in lines.items())])


def is_edited() -> bool:
    """Whether the operator's file has changed since the server has started."""
    return os.path.getmtime(server.SETTINGS["config"]) > service.LOCK.stat().st_mtime


def update(more: list[str]) -> None:
    """Only while the server does not run."""
    write(more + [line for line in server.read(FILE).splitlines() if re.match(OWN_KEYS, line, re.IGNORECASE)])
