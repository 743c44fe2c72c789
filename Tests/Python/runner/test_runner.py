"""Runs the runner in a small repository with planted tests."""
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import sys
import textwrap

import pytest
from fixtures.built import ROOT, TESTS
from fixtures.patience import PATIENCE, free_ports, wait_for

from runner import processes

pytestmark = [pytest.mark.step("runner", "program"), pytest.mark.unbuilt, pytest.mark.reads("Tests/Python/runner/*")]


class Repository:
    def __init__(self, root: pathlib.Path) -> None:
        self.root, self.tests = root, root / "Tests/Python"
        for name in ("runner", "fixtures", "releases"):
            shutil.copytree(TESTS / name, self.tests / name, ignore=shutil.ignore_patterns("test_*"))
        for name in ("conftest.py", "pytest.ini"):
            shutil.copy(TESTS / name, self.tests)
        shutil.copy(ROOT / ".gitignore", root)
        for name in ("scripts", "Tests/Python/planted"):
            (root / name).mkdir()
        for name in ("setup", "build"):
            (root / "scripts" / name).write_text("#!/bin/sh\n")
            (root / "scripts" / name).chmod(0o755)
        subprocess.run(["git", "init", "--quiet"], cwd=root, check=True)

    def plant(self, text: str, name: str = "one") -> None:
        imports = "import os, pathlib, subprocess, time, unittest, pytest\n"
        (self.tests / f"planted/test_{name}.py").write_text(imports + textwrap.dedent(text))

    def start(self, *words: str) -> subprocess.Popen[str]:
        environment = {name: os.environ[name] for name in ("PATH", processes.MARK)}
        environment.update(PYTHONPATH=str(self.tests), MUSTER_TEST_PATIENCE="1")
        return subprocess.Popen([sys.executable, "-m", "runner", "--one-by-one", *words], cwd=self.root, env=environment,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def run(self, *words: str, code: int = 0) -> str:
        process = self.start(*words)
        output, _ = process.communicate(timeout=PATIENCE)
        assert process.returncode == code, output
        return output


@pytest.fixture
def repository(tmp_path):
    return Repository(tmp_path)


def test_a_failed_subtest_is_told_with_the_command_that_runs_it_alone(repository):
    repository.plant("""
        class SumTests(unittest.TestCase):
            def test_fine(self): pass
            def test_sum(self):
                with self.subTest(path=pathlib.Path()):
                    self.assertEqual(1 + 1, 3, "planted sum")
    """)
    output = repository.run(code=1)
    assert "planted sum" in output
    assert "FAILED: planted" in repository.run("--status", code=1)
    alone = output.partition("alone: scripts/test ")[2].splitlines()[0]
    assert "planted sum" in repository.run(*shlex.split(alone), code=1)
    assert "test_fine" not in (repository.root / ".build/logs/planted.txt").read_text()


@pytest.mark.parametrize(("text", "reason"), [
    ("def test_it(): subprocess.Popen(['sleep', '600'])", "left processes behind: sleep"),
    ("@pytest.mark.timeout(1)\ndef test_it(): time.sleep(600)", "Timeout"),
    ("def test_it(): os.kill(os.getpid(), 9)", "crashed"),
    ("@pytest.mark.apart\ndef test_it(): assert 'MUSTER_TEST_APART' not in os.environ, 'planted inside'", "planted inside"),
], ids=["leak", "hang", "crash", "apart"])
def test_a_fault_fails_its_step(repository, text, reason):
    repository.plant(text)
    assert reason in repository.run(code=1)
    assert "FAILED: planted" in repository.run("--status", code=1)


def test_a_skipped_test_does_not_count_as_passed(repository):
    repository.plant("@pytest.mark.apart\ndef test_it(): pytest.skip('it needs luck')")
    assert "it needs luck" in repository.run()
    assert "skipped: planted" in repository.run("--status", code=1)


def test_an_edit_repeats_only_the_steps_that_read_the_file(repository):
    repository.plant("@pytest.mark.step('reader', 'quick')\ndef test_it(): open('page.md').close()")
    repository.plant("@pytest.mark.step('other', 'quick')\ndef test_it(): pass", "two")
    (repository.root / "page.md").write_text("old")
    repository.run()
    repository.run("--status")
    (repository.root / "page.md").write_text("new")
    resumed = repository.run("--resume")
    assert "reader" in resumed and "other" not in resumed
    (repository.root / "Package.swift").write_text("new")
    assert "missing: reader other" in repository.run("--status", code=1)


def test_each_level_contains_the_one_before_and_searches_stand_apart(repository):
    for part in ("quick", "ci", "etcd", "search"):
        repository.plant(f"@pytest.mark.step('of-{part}', '{part}')\ndef test_it(): pass", part)
    for option, parts in (("--ci", ["quick", "ci"]), ("--all", ["quick", "ci", "etcd"]), ("--search", ["search"])):
        assert [line.split()[1] for line in repository.run("--list", option).splitlines()] == parts


def test_no_test_runs_after_a_failed_build(repository):
    repository.plant("def test_it(): pass")
    (repository.root / "scripts/build").write_text("#!/bin/sh\nexit 1\n")
    assert "passed" not in repository.run(code=1)


def test_a_stopped_run_ends_its_processes_and_no_others(repository):
    repository.plant("def test_it(): subprocess.run('touch begun; exec sleep 600', shell=True, start_new_session=True)")
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as other:
        process = repository.start()
        wait_for("the test begins", (repository.root / "begun").exists)
        process.send_signal(signal.SIGTERM)
        process.communicate(timeout=PATIENCE)
        assert process.returncode == 130
        wait_for("only the other process is left", lambda: list(processes.marked()) == [other.pid])


def test_a_reserved_port_is_refused_to_a_run_with_other_temporary_files(tmp_path):
    program = f"from fixtures import patience; print(patience.reserve({free_ports(1)[0]}))"
    assert subprocess.check_output([sys.executable, "-c", program], env=os.environ | {"TMPDIR": str(tmp_path)}) == b"False\n"
