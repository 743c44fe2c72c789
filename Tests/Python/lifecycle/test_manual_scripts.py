"""Runs the commands that the main book shows without their output."""
import os
import subprocess

import pytest
from fixtures.built import ROOT
from fixtures.patience import PATIENCE
from following.web import Web
from guides.transcript import Page

from lifecycle.orders import Orders

pytestmark = pytest.mark.step("manual-scripts", "quick")


def shell(log: Orders, script: str) -> list[str]:
    """The command that runs the script in the folder of the log."""
    return ["env", f"--chdir={log.folder}", f"PATH={log.program.parent}:{os.environ['PATH']}", "sh", "-ec", script]


def run(log: Orders, script: str) -> str:
    return subprocess.check_output(shell(log, script), env=log.environment, text=True, timeout=PATIENCE)


def test_a_script_can_repeat_its_request():
    script = Page(ROOT / "docs/guides/operate.md", "Requests in scripts").block("sh")
    with Web("--listed", "n1") as web:
        web.up("n1", "n4")
        web.wait("web", "node/n1=member", "node/n4=up")
        assert web.run("follow", "--once").stdout == "n1:80\n"
        run(web, script + script)
        assert web.published(2) == ["addMember n1 1", "addMember n4 2"]


def test_a_program_of_the_reader_gets_the_chosen_members():
    script = Page(ROOT / "docs/guides/follow.md", "Your own program").block("sh")
    with Web() as web:
        program = web.folder / "rebalance"
        program.write_text("#!/bin/sh\njq -r '.members[].node' >web.inc\n")
        program.chmod(0o755)
        web.up("plain")
        web.up("gold", labels={"tier": "gold"})
        web.start("follow", shell(web, f"exec {script}"))
        web.wait_lines("gold")


def test_the_query_finds_no_heartbeat_in_the_main_file():
    script = Page(ROOT / "docs/reference/log.md").block("sh")
    with Web() as web:
        web.up("n1")
        web.publish("heartbeat", "n1")
        assert run(web, script.replace("/var/lib/muster/", "")) == "0\n"
