#!/usr/bin/env python3
"""Tests the runner of scripts/test with planted steps in a temporary folder."""
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

from patience import PATIENCE, free_ports, wait_for

HERE = pathlib.Path(__file__).resolve().parent

SWIFT = """
import Testing
@Suite struct PlantedTests {
    @Test func `two isn't three`() { #expect(2 == 3) }
    @Test func `a list is empty`() { #expect([1].isEmpty) }
    @Test func sum() { #expect(1 + 1 == 2) }
}
@Suite struct CrashTests {
    @Test func `the tests stop here`() { fatalError("planted crash") }
}
@main struct Program { static func main() async { await Testing.__swiftPMEntryPoint() as Never } }
"""

PYTHON = """
import sys, unittest
class PlantedTests(unittest.TestCase):
    def test_sum(self): self.assertEqual(1 + 1, 3, "planted sum")
    def test_parts(self):
        for part in (1, 2):
            with self.subTest(part=part): raise ValueError(f"planted part {part}")
    def test_fine(self): pass
sys.argv.pop()
unittest.main()
"""

# Its first argument is what goes wrong.
UNFINISHED = """
import os, sys, unittest
WRONG = sys.argv.pop()
class PlantedTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if WRONG == "class": raise OSError("planted set-up")
    def test_fine(self): pass
    def test_killed(self): os.kill(os.getpid(), 9)
unittest.main(verbosity=2)
"""

# Its first argument is the place where it stops. Each part that runs adds its name to the file `ran`.
STOPPABLE = """
import pathlib, sys, time, unittest
import stoppable
WAITING = sys.argv.pop(1)
def ran(name):
    with open("ran", "a") as file: file.write(name + " ")
    if name == WAITING: time.sleep(600)
class FirstTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(ran, "class-cleanup")
        ran("class")
    def test_one(self):
        self.addCleanup(ran, "cleanup")
        for part in "ab":
            with self.subTest(part): ran(part)
    def test_two(self): ran("two")
class SecondTests(unittest.TestCase):
    def test_three(self): ran("three")
stoppable.main()
"""


class StoppableTests(unittest.TestCase):
    def run_until(self, place):
        """Stops the planted program at a place. Returns its exit code and the parts that ran."""
        with tempfile.TemporaryDirectory() as folder:
            ran = pathlib.Path(folder, "ran")
            ran.touch()
            with subprocess.Popen([sys.executable, "-c", STOPPABLE, place], cwd=folder, env={**os.environ, "PYTHONPATH": str(HERE)},
                                  stderr=subprocess.DEVNULL) as program:
                self.addCleanup(program.kill)
                if place:
                    wait_for(place, lambda: f"{place} " in ran.read_text())
                    program.terminate()
                return program.wait(PATIENCE), ran.read_text().split()

    def test_sigterm_ends_the_tests_after_the_cleanups(self):
        self.assertEqual(self.run_until("a"), (143, ["class", "a", "cleanup", "class-cleanup"]))
        self.assertEqual(self.run_until("class"), (143, ["class", "class-cleanup"]))
        self.assertEqual(self.run_until(""), (0, ["class", "a", "b", "cleanup", "two", "class-cleanup", "three"]))


class PortTests(unittest.TestCase):
    def test_a_reserved_port_is_refused_to_a_run_with_other_temporary_files(self):
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([sys.executable, "-c", f"import patience; print(patience.reserve({free_ports(1)[0]}))"], cwd=HERE,
                                  env={**os.environ, "TMPDIR": folder}, capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.stdout, "False\n", done.stderr)


class RunnerTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.swift = pathlib.Path(folder.name, "tests")
        source = pathlib.Path(folder.name, "planted.swift")
        source.write_text(SWIFT)
        plugins = pathlib.Path(shutil.which("swiftc")).resolve().parents[1] / "lib/swift/host/plugins/testing"
        subprocess.run(["swiftc", "-parse-as-library", "-module-name", "Planted", "-plugin-path", plugins, source, "-o", cls.swift],
                       check=True, cwd=folder.name)

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        tests = self.root / "Tests/Python"
        shutil.copytree(HERE, tests / "runner")
        (tests / "planted.py").write_text(PYTHON)
        (self.root / ".build/test/debug").mkdir(parents=True)
        (self.root / ".build/test/debug/musterPackageTests.xctest").symlink_to(self.swift)
        (self.root / ".gitignore").write_text(".build\n")
        subprocess.run(["git", "init", "--quiet"], cwd=self.root, check=True)

    def plant(self, *steps):
        """Replaces the steps."""
        with (self.root / "Tests/Python/runner/steps.py").open("a") as file:
            file.write("\n\ndef steps() -> list[Step]:\n    return [" + ", ".join(steps) + "]\n")

    def run_steps(self, *words, code=1, **environment):
        done = subprocess.run([sys.executable, "Tests/Python/runner/run_steps.py", *words], cwd=self.root, capture_output=True, text=True,
                              env={**os.environ, **environment}, timeout=PATIENCE)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def repeat(self, output, number=0):
        """Runs one of the printed commands."""
        _, *words = shlex.split(re.findall("alone: (.*)", output)[number])
        return self.run_steps(*words)

    def test_a_failed_swift_test_is_named_with_its_reason_and_runs_alone(self):
        self.plant('quick("planted", "{swift_test} --filter PlantedTests", after=())')
        output = self.run_steps()
        self.assertIn("planted.swift:4: Expectation failed: 2 == 3", output)
        self.assertIn("""alone: scripts/test planted --only "PlantedTests/two isn't three\"""", output)
        self.assertIn("alone: scripts/test planted --only 'PlantedTests/a list is empty'", output)
        self.assertNotIn("sum", output)
        for number in range(2):
            again = self.repeat(output, number)
            self.assertEqual(again.count("alone: "), 1)
        self.run_steps("planted", "--only", "PlantedTests/sum", code=0)

    def test_a_crash_names_the_tests_that_were_running(self):
        self.plant('quick("planted", "{swift_test} --filter CrashTests", after=())')
        output = self.run_steps()
        self.assertRegex(output, "CrashTests/the tests stop here\n.*Fatal error: planted crash")
        self.assertIn("planted crash", self.repeat(output))

    def test_a_failed_python_test_is_named_with_its_reason_and_runs_alone(self):
        self.plant('quick("planted", PYTHON + "planted.py {muster}", after=())')
        output = self.run_steps()
        self.assertRegex(output, "PlantedTests.test_sum\n +AssertionError: 2 != 3 : planted sum\n")
        self.assertRegex(output, "PlantedTests.test_parts\n +ValueError: planted part 1\n")
        self.assertEqual(output.count("alone: "), 2)
        again = self.repeat(output)
        self.assertEqual(again.count("alone: "), 1)
        self.assertIn("it has no such test", self.run_steps("planted", "--only", "PlantedTests.test_none"))

    def test_a_failed_set_up_names_its_class_and_a_killed_program_its_running_test(self):
        (self.root / "Tests/Python/unfinished.py").write_text(UNFINISHED)
        self.plant(*(f'quick("{wrong}", PYTHON + "unfinished.py {wrong}", after=())' for wrong in ("class", "killed")))
        for step, said in (("class", "PlantedTests\n +OSError: planted set-up\n"), ("killed", "PlantedTests.test_killed\n +it was running")):
            output = self.run_steps(step)
            self.assertRegex(output, said)
            self.assertRegex(self.repeat(output), said)

    def test_a_step_that_hangs_is_ended_at_its_limit(self):
        self.plant('quick("planted", "sleep 6000", 1, after=())')
        self.assertIn("it was ended after 1 s", self.run_steps())

    def test_another_failed_step_shows_its_errors_and_its_command(self):
        self.plant('''quick("planted", "sh -c 'echo one; echo error: no power; exit 3'", after=())''')
        output = self.run_steps(KAFKA_HOME="")
        self.assertRegex(output, "planted +FAILED.*\n +error: no power\n +alone: scripts/test planted\n +it ended with 3; ")
        self.assertIn("no power", self.repeat(output))

    def test_a_failed_step_is_not_repeated(self):
        self.plant('''quick("planted", "sh -c 'echo x >> runs; false'", after=())''')
        self.run_steps()
        self.assertEqual((self.root / "runs").read_text(), "x\n")

    def test_steps_wait_only_for_the_build_that_they_need(self):
        def until(name):
            return f"sh -c 'until [ -e .build/{name} ]; do sleep 0.05; done'"

        self.plant(f'quick("build", "{until("checked")}", after=())', f'quick("build-tests", "{until("used")}", after=("build",))',
                   'quick("check", "touch .build/checked", after=())', 'early("program", "touch .build/used")',
                   'quick("tests", "test -e .build/used")')
        self.assertIn("5 passed, 0 failed", self.run_steps(code=0))
        # A step brings its builds with it.
        for name, count in ("check", 1), ("program", 2), ("tests", 3):
            self.assertIn(f"{count} passed, 0 failed", self.run_steps(name, code=0))

    def test_without_a_build_the_steps_that_need_it_do_not_run(self):
        self.plant('quick("build", "false", after=())', 'quick("build-tests", "true", after=("build",))', 'quick("tests", "touch ran")',
                   'quick("check", "true", after=())')
        output = self.run_steps()
        self.assertRegex(output, r"tests +not run")
        self.assertIn("1 passed, 1 failed, 0 skipped, 2 not run", output)
        self.assertFalse((self.root / "ran").exists())

    def test_two_clones_leave_each_others_processes_alone(self):
        """Both run a step of the same name. The one that ends first also ends the processes that its own step left behind."""
        self.plant('''quick("planted", "sh -c 'touch started; until [ -e go ]; do sleep 0.05; done; test -e go'", after=())''')
        with subprocess.Popen([sys.executable, "Tests/Python/runner/run_steps.py"], cwd=self.root, stdout=subprocess.PIPE, text=True) as first:
            self.addCleanup(first.kill)
            limit = time.monotonic() + PATIENCE
            while not (self.root / "started").exists():
                self.assertLess(time.monotonic(), limit)
                time.sleep(0.05)
            other = RunnerTests("test_a_failed_step_is_not_repeated")
            other.setUp()
            self.addCleanup(other.doCleanups)
            # The child starts no other program, because a process has no environment while it does so.
            other.plant('''quick("planted", "{python} -c 'import os, time; os.fork() or time.sleep(300)'", after=(), grace=0)''')
            self.assertIn("it left 1 processes behind", other.run_steps())
            (self.root / "go").touch()
            self.assertIn("1 passed", first.communicate(timeout=PATIENCE)[0])

    def test_each_level_contains_the_ones_before_and_searches_stand_apart(self):
        self.plant(*(f'{kind}("{kind}", "true", after=())' for kind in ("quick", "claim", "Step")),
                   'search("search", "printenv MUSTER_LONG", 600, after=())', 'quick("long", "true", after=(), has_long_form=True)')
        for option, names in (((), "quick long"), (("--ci",), "quick long claim"), (("--ci", "--all"), "quick long claim Step"),
                              (("--search",), "long search")):
            self.assertCountEqual(re.findall(r"(?m)^(\w+) +passed ", self.run_steps(*option, code=0)), names.split())

    def test_a_step_that_cannot_run_here_is_skipped_with_its_reason_and_so_are_those_that_need_it(self):
        self.plant('''quick("one", "sh -c 'echo there is no tool; exit 77'", after=())''', 'quick("two", "false", after=("one",))',
                   'quick("three", "false", after=(), needs=KAFKA)', 'quick("readme", "true", after=())')
        output = self.run_steps(code=0, KAFKA_HOME="")
        (line,) = re.findall("(?m)^skipped: .*", output)
        for part in ("one", "two", "three", "a part of readme", "there is no tool", "set KAFKA_HOME"):
            self.assertIn(part, line)
        self.assertIn("1 passed, 0 failed, 3 skipped", output)

    def test_a_step_that_takes_all_lanes_runs_alone(self):
        def noted(name, lanes):
            return f"""quick("{name}", "sh -c 'echo {name} >>order; sleep 0.3; echo {name} >>order'", after=(), lanes={lanes})"""

        self.plant(noted("one", 1), noted("wide", 4), noted("last", 1))
        self.run_steps(code=0)
        self.assertEqual((self.root / "order").read_text().split(), ["one", "one", "wide", "wide", "last", "last"])

    def test_a_step_leaves_out_the_tests_of_another(self):
        self.plant('quick("planted", PYTHON + "planted.py {muster}", after=(), without="test_sum")')
        output = self.run_steps()
        self.assertIn("test_parts", output)
        self.assertNotIn("test_sum", output)

    def test_a_step_fails_on_another_release_than_the_table_names(self):
        for version, code in (("3.5.30", 0), ("3.6.0", 1)):
            self.plant(f'versions.checked(quick("etcd-3.5.30", "echo etcd Version: {version}", after=()))')
            self.assertEqual("it did not run on 3.5.30" in self.run_steps(code=code), bool(code))

    def test_the_steps_that_passed_are_skipped_by_a_resumed_run(self):
        self.plant('quick("one", "true", after=())', 'quick("two", "test -e .build/two", after=())')
        self.run_steps()
        self.assertEqual(json.loads((self.root / ".build/passed.json").read_text())["steps"], ["one"])
        (self.root / ".build/two").touch()
        self.assertIn("1 passed, 0 failed", self.run_steps("--resume", code=0))


if __name__ == "__main__":
    unittest.main(verbosity=2)
