"""The process of a server that the hooks start.

A service manager starts it without the agent, so two scripts in MUSTER_STATE have all that is needed. `run` calls the hooks with the
action `configure`, which applies the operator's present settings, and then becomes the server. `reload` calls them with `reload`.
Without a service manager, a third script, `watch`, calls `run` and waits for its end. It tells a crash from a stop.
"""
import collections
import contextlib
import dataclasses
import fcntl
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

import server
from server import DATA, SETTINGS, STATE

RUN, RELOAD, LOCK = STATE / "run", STATE / "reload", STATE / "lock"
WATCH = STATE / "watch"
# `watch` holds a lock on it, and deletes it after an orderly stop. So it remains after a crash, also if `watch` is killed too.
WATCHED = STATE / "watched"
# It allows one start without the engine's data. At a later one, a member would have forgotten its votes.
FIRST = STATE / "first"
# Lines of the shell that set the environment of the server.
VARIABLES = STATE / "variables"
# The beginning of the server's output, until it has joined. The agent's user may not be allowed to read the system's journal.
START_LOG = STATE / "start-log"
# Why the server had not joined when it was stopped.
FAILURE = STATE / "start-failure"
SECONDS_OF_ORDINARY_START = 20
KEPT_VARIABLES = ("MUSTER_NODE", "MUSTER_OWN_ADDRESS", "MUSTER_MEMBERS", "MUSTER_CHECK")


@dataclasses.dataclass(frozen=True)
class Service:
    # A pattern for a path in the data directory that each member has, and an empty mount point has not.
    evidence: str
    # The command without the setting `program`.
    usual_program: str
    arguments: list[str]
    # Finds the errors in the server's output. Its first group is the text for people.
    errors: str
    # The exit codes after SIGINT or SIGTERM.
    stop_codes: tuple[int, ...] = (0, 130, 143)
    # Finds a failed start in the server's output, if that has one of the same codes.
    failed_start: str | None = None
    # A command of the shell that must also succeed before each start but the first.
    start_condition: str = "true"

    @property
    def program(self) -> list[str]:
        return shlex.split(SETTINGS.get("program", self.usual_program))

    @property
    def data_check(self) -> str:
        """A command of the shell that succeeds if a member has the data that it needs to start again."""
        return f"{{ ls -d {shlex.quote(str(DATA))}/{self.evidence} && ( {self.start_condition} ); }} >/dev/null 2>&1"

    def has_data(self) -> bool:
        return subprocess.run(["sh", "-c", self.data_check], stdin=subprocess.DEVNULL, check=False).returncode == 0

    def start(self) -> None:
        if process():
            return
        server.write(FIRST, "")
        forget_start()
        with scripts_locked():
            self.write_scripts()
        if not ask_manager("start"):
            launch()

    def update_scripts(self) -> None:
        """Lets the next start use the present members and settings, also if an earlier release of the hooks has written `run`."""
        # A full disk must not prevent an observation. The last scripts still work.
        with contextlib.suppress(OSError), scripts_locked():
            if RUN.exists() and server.OTHERS:
                self.write_scripts()
            elif RUN.exists() and needs_watcher():
                self.write_watcher()

    def write_scripts(self) -> None:
        lock, first, variables, log, pipe = (shlex.quote(str(each)) for each in (LOCK, FIRST, VARIABLES, START_LOG, STATE / "pipe"))
        server.write(RELOAD, f"exec {call_of('reload')}\n")
        server.write(RUN, f"""exec 9>>{lock}
flock -w 1 9 || exit 0
rm {first} 2>/dev/null || {self.data_check} || {{ echo 'the server has lost its data'; exit 0; }}
echo $$ >{lock}
{call_of('configure')} || echo 'the server starts with its last settings'
[ ! -e {variables} ] || . {variables}
if rm -f {pipe} {log} && mkfifo -m 600 {pipe}; then
    env -i PATH=/usr/bin:/bin sh -c 'trap "" HUP INT TERM; sed -u 300q | tee "$0"; exec cat' {log} <{pipe} 9>&- &
    exec >{pipe} 2>&1
    rm {pipe}
fi
exec {shlex.join([*self.program, *self.arguments])}
""")
        if needs_watcher():
            self.write_watcher()

    def write_watcher(self) -> None:
        watched, output, run = (shlex.quote(str(each)) for each in (WATCHED, STATE / "output", RUN))
        server.write(WATCH, f"""exec 8>>{watched} </dev/null >>{output} 2>&1
flock -w 1 8 || exit 0
trap : HUP INT TERM
sh {run} 8>&-
case $? in {'|'.join(map(str, self.stop_codes))}) rm {watched} ;; esac
""")

    def why_outside(self, more_output: str = "") -> str | None:
        """The server's own reason for not having joined since its start; None if it gives none."""
        logged = self.reason_in(server.read(START_LOG) + more_output) if RUN.exists() and START_LOG.exists() else None
        return logged or server.read(FAILURE) or None

    def reason_in(self, output: str) -> str | None:
        errors = [without_passwords(found[1].strip()) for found in re.finditer(self.errors, output, re.MULTILINE)]
        if not process():
            last = errors or without_passwords(output).strip().splitlines()
            return f"the server has ended before it joined: {last[-1]}" if last else None
        # An ordinary start has some errors too.
        if not errors or time.time() - LOCK.stat().st_mtime < SECONDS_OF_ORDINARY_START:
            return None
        # It tries again and again, so the error that keeps it outside is the most frequent one.
        kinds = [re.sub(r"\d+", "", each) for each in errors]
        kind = collections.Counter(kinds).most_common(1)[0][0]
        return f"the server cannot join: {errors[kinds.index(kind)]}"


def needs_watcher() -> bool:
    """A check kills servers, and expects them to stay down."""
    return "start" not in SETTINGS and not server.IS_CHECK


def launch() -> None:
    script = WATCH if needs_watcher() else RUN
    with open(STATE / "output", "a") as output:
        subprocess.Popen(["sh", script], stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)


def is_watched() -> bool:
    return is_locked(WATCHED)


def search_path() -> str:
    """Where the program of the server is looked for. A service manager knows more places than a hook."""
    return ("/usr/local/sbin:/usr/local/bin:" if "start" in SETTINGS else "") + os.environ.get("PATH", os.defpath)


def has_ended_early() -> bool:
    return START_LOG.exists() and not process()


def keep_reason(reason: str | None) -> None:
    """Muster stops a server that has not joined in time. The operator still needs to know why."""
    if reason:
        server.write(FAILURE, reason)


def forget_start() -> None:
    """The server has joined or starts again, or its data is gone."""
    START_LOG.unlink(missing_ok=True)
    FAILURE.unlink(missing_ok=True)


def without_passwords(text: str) -> str:
    return re.sub(r"://[^\s/@]+@", "://", text)


def call_of(action: str) -> str:
    """The command with which a script calls the hooks."""
    variables = {name: os.environ[name] for name in KEPT_VARIABLES if name in os.environ}
    variables.update(MUSTER_ACTION=action, MUSTER_DATA=str(DATA), MUSTER_STATE=str(STATE))
    hooks = pathlib.Path(sys.argv[0]).absolute()
    return shlex.join(["env", *(f"{name}={value}" for name, value in variables.items()), str(hooks)]) + " >/dev/null"


@contextlib.contextmanager
def scripts_locked() -> Iterator[None]:
    """An observation must not bring back the script of a server that is being stopped."""
    folder = os.open(STATE, os.O_RDONLY)
    try:
        fcntl.flock(folder, fcntl.LOCK_EX)
        yield
    finally:
        os.close(folder)


def process() -> int | None:
    """The server that `run` has begun. It holds a lock, so its number cannot be that of another process."""
    if not is_locked(LOCK):
        return None
    return int(server.read(LOCK) or 0) or None


def is_locked(path: pathlib.Path) -> bool:
    with contextlib.suppress(FileNotFoundError), open(path) as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def ask_manager(setting: str) -> bool:
    """Runs the command for the service manager, if there is one. A check never does."""
    if server.IS_CHECK or setting not in SETTINGS:
        return False
    subprocess.run(shlex.split(SETTINGS[setting]), check=True, stdin=subprocess.DEVNULL)
    return True


def stop(is_listening: Callable[[], object]) -> None:
    with contextlib.suppress(FileNotFoundError), scripts_locked():
        RUN.unlink()
    if not ask_manager("stop") and (number := process()):
        os.kill(number, signal.SIGTERM)
    server.wait(lambda: not (process() or is_watched() or is_listening()), "the server still runs; stop it by hand, or give the hooks the setting `stop`")


def set_aside(*names: str) -> None:
    """Moves the engine's files away, in place of those that were moved before. No others are touched.

    Files that may have the only copy of a write get a folder of their own, which only a person deletes.
    """
    aside = STATE / (f"kept-{os.environ['MUSTER_STORE']}" if "MUSTER_KEEP_DATA" in os.environ else "aside")
    STATE.mkdir(mode=0o700, exist_ok=True)
    aside.mkdir(exist_ok=True)
    for name in names:
        if os.path.lexists(DATA / name):
            subprocess.run(["rm", "-rf", "--one-file-system", aside / name], check=True)
            (DATA / name).rename(aside / name)
