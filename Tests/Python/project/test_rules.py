"""Checks rules for the sources that the compiler and the formatter do not check, and pages that name tests."""
import functools
import json
import os
import pathlib
import re
import subprocess
import unittest

import pytest
from fixtures import released
from guides.books import both_books
from releases import versions

pytestmark = [pytest.mark.step("rules", "ci"), pytest.mark.unbuilt, pytest.mark.reads("*")]

ROOT = pathlib.Path(__file__).resolve().parents[3]
TYPES = "struct|class|enum|actor|protocol|typealias"
MODIFIER = (r"(?:@\w+(?:\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\))?|package|public|internal|private|fileprivate|static|final|mutating|nonmutating|indirect|nonisolated"
            r"(?:\(\w+\))?|borrowing|consuming|override|required|convenience|lazy|weak|unowned|class(?= func))")
DECLARATION = re.compile(rf"^( *)((?:{MODIFIER} +)*)(func|init|deinit|subscript|var|let|extension|{TYPES})\b[ ?]*([\w.`]*)")
# Literals and comments. Interpolated code counts as part of its literal.
LITERAL = re.compile(r'//[^\n]*|/\*.*?\*/|(#*)"""\n.*?"""\1|(#+)"[^\n]*?"\2|"(?:\\.|[^"\\\n])*"', re.S)


class File:
    def __init__(self, path, text):
        self.path, self.text = path, text
        self.name = path.rsplit("/", 1)[-1]
        self.is_swift, self.is_test = path.endswith(".swift"), path.startswith("Tests/")
        found = re.match("Sources/(?:Raft/(?:Rules|Agents)|[^/]+)/([^/]+)/", path)
        self.module = found[1] if found else None
        self.lines = text.splitlines()

    @functools.cached_property
    def code(self):
        """The lines without the content of comments and literals."""
        if not self.is_swift:
            return []
        return LITERAL.sub(lambda found: re.sub(r"[^\n]", " ", found[0]), self.text).splitlines()

    def matches(self, pattern):
        """Every line of code that matches the pattern: its number and the match."""
        found = re.compile(pattern)
        if not found.search(self.text):
            return []
        return [(number, match[0]) for number, line in enumerate(self.code, 1) if (match := found.search(line))]

    def comments_above(self, number, count):
        return any("//" in line for line in self.lines[max(0, number - 1 - count):number])


@functools.cache
def tree():
    listed = subprocess.run(["git", "ls-files", "--cached", "--others", "--exclude-standard"], cwd=ROOT, capture_output=True, text=True,
                            check=True).stdout.splitlines()
    files = []
    for path in listed:
        if (ROOT / path).is_file():
            try:
                files.append(File(path, (ROOT / path).read_text()))
            except UnicodeDecodeError:
                continue
    return files


@functools.cache
def targets():
    return json.loads(subprocess.run(["swift", "package", "dump-package"], cwd=ROOT, capture_output=True, text=True, check=True).stdout)["targets"]


@functools.cache
def dependencies():
    """The allowed imports of each target, from Package.swift."""
    direct = {target["name"]: {each["byName"][0] for each in target["dependencies"] if "byName" in each} for target in targets()}
    exported = {file.module: set(re.findall(r"import (\w+)", "\n".join(file.code))) for file in tree() if file.name == "Exports.swift"}
    return {name: used.union(*(exported.get(each, ()) for each in used)) for name, used in direct.items()}


@functools.cache
def requirements():
    """The names of the functions that the protocols of the sources ask for."""
    bodies = (body for file in tree() if file.module for body in re.findall(r"(?ms)^package protocol .*?^}", "\n".join(file.code)))
    return {name for body in bodies for name in re.findall(r"\bfunc (\w+)", body)}


# Each rule returns pairs of a line number and a text.

def imports(file):
    allowed = dependencies().get(file.module, set())
    for number, line in enumerate(file.code, 1):
        found = re.match(rf"(?:\w+ |@\w+ )*import (?:(?:{TYPES}|func|var|let) )?(\w+)", line)
        if found and (found[1] == "Foundation" or re.match("Muster|C[A-Z]", found[1]) and found[1] not in allowed):
            yield number, f"imports {found[1]}, which Package.swift does not name for {file.module}"
        if found and re.match("public import|@_exported", line) and file.name != "Exports.swift":
            yield number, "public signatures have types of their own module only"


def misnamed(file):
    base = file.name.split(".")[0]
    if any(re.search("(Utils?|Utilities|Helpers?|Common|Misc)$", part) for part in base.split("+")):
        return [(1, "it is named after nothing")]
    declared, extended = set(), set()
    for line in file.code:
        if found := DECLARATION.match(line):
            if found[3] == "extension":
                extended.update(found[4].split("."))
            elif found[3] in TYPES:
                declared.add(found[4])
    wanted = extended if "+" in base else declared
    return [] if base.split("+")[0] in wanted else [(1, f"it neither declares nor extends {base.split('+')[0]}")]


def undocumented(file):
    protocol = None
    for index, line in enumerate(file.code):
        if not (found := DECLARATION.match(line)):
            continue
        indentation, modifiers, kind, name = len(found[1]), found[2], found[3], found[4]
        if protocol is not None and indentation <= protocol:
            protocol = None
        is_asked = protocol is not None
        if kind == "protocol":
            protocol = indentation
        is_offered = re.search("package|public", modifiers) and (kind in ("func", "subscript") or kind in TYPES.split("|"))
        if not is_asked and (not is_offered or name in ASKED or name in requirements()):
            continue
        above = index - 1
        while above >= 0 and file.lines[above].lstrip().startswith("@"):
            above -= 1
        if above < 0 or not file.lines[above].lstrip().startswith("///"):
            yield index + 1, f"{kind} {name} has no comment for its readers"


# Requirements of protocols are documented in the protocol.
ASKED = set("hash next makeIterator appendInterpolation appendLiteral write visit visitCase append submit readOne range offset makeReader "
            "describeTopics createTopics close assignments assign unassign callAsFunction constant schema kind set union zero Failure "
            "WireKey list listSchema".split()) | {""}
# Time limits that a busy machine exceeds.
HURRY = re.compile(r"""\b(timeout|seconds)=\d{1,2}\b(?![ ]\*)|\.(wait|join|settimeout|result|poll)\(\d{2}\)|monotonic\(\) \+ \d{1,2}\b
    |"--timeout", "\d+s\"|(?<!\.)\bwait_for\(.*,[ ]\d+\)$""", re.X)
UNCHECKED_LIMITS = {"console_figures.py"}
# Files that may use pointers: the backends of the log, the JSON reader, and code for C libraries.
MEMORY = re.compile(r"""Sources/(\w+|Raft/Agents)/(MusterSQLite|MusterKafka|MusterRuntime|MusterCurl|MusterFormat/(JSON|CloudEvents)|MusterWire/Inputs|MusterChain|MusterHTTP/Server|MusterAgent/Net|MusterLog|MusterJournal|MusterBackup/File
    |MusterKraft/Connection|MusterRabbit/Erlang|MusterConsole|MusterTesting/ClosedPort|MusterCommandLine/(Shell|Configuration/YAMLReader|Results/(YAML|TerminalCells))
    |MusterDisk/LocalFile
    |MusterFormat/Records/(Checkpoint|DecisionError|Journal(Envelope|Header))\.swift|MusterWire/Journal/JournalRecord|MusterListMessages/Journal/ListBatch
    |MusterListMachine/MemberList\+Managed|MusterRaftMachine/ClusterState\+Managed
    |MusterFormat/Records/PackedHeaders|MusterValues/CopyOnWrite
    |muster/Running/CompanionProgram|MusterGateway/Gzip|MusterFleet/Story/StoryObserver)|Benchmarks/|Tests/|Package""", re.X)
PRINTERS = re.compile(r"Sources/\w+/(muster/|muster-simulate/|MusterCommandLine/Shell/|MusterDemoCommand/StoryStage)"
                      r"|Tests/|examples/|Benchmarks/muster-benchmarks/|scripts/")
UNCHECKED = r"@unchecked Sendable|nonisolated\(unsafe\)|Unmanaged\.passRetained"
# The core translates old forms. The model has their types and codes, and the wire their fields.
OLD_FORMS = re.compile(r"Sources/Raft/(Rules/)?(Muster\w+/OldForms/|MusterModel/Refusals/Refusal(\+StoredReason)?\.swift)")
# The modules that set these fields, or assess them.
# The node of a list has no assessment.
RAW_FIELDS = re.compile(r"Sources/Raft/Rules/Muster(State/|Liveness/|Findings/Symptoms/List)")
PLACE = re.compile(r'(?<![\w}.])/(home(?!/op\b)|root|Users|work)/|"/tmp/')

# The rule, the files to which it applies, the function that finds violations, and a file that violates it.
RULES = [
    ("modules use only what stands below them", lambda file: file.module and file.is_swift, imports,
     ("Sources/Logs/MusterLog/Sample.swift", "internal import MusterManager\n")),
    ("a file is named after a type",
     lambda file: file.is_swift and file.name not in ("main.swift", "Package.swift", "XCTMain.swift", "Numbers.swift", "Report.swift",
                                                      "WireForm+Lists.swift", "WireWord+Model.swift", "Exports.swift", "TemporaryDirectory.swift",
                                                      "JSONReading.swift", "WireSamples.swift", "WireSamples+State.swift"), misnamed,
     ("Sources/Logs/MusterLog/Sample.swift", "struct Other {}\n")),
    ("what a module offers is documented", lambda file: file.module and file.is_swift, undocumented,
     ("Sources/Logs/MusterLog/Sample.swift", "package struct Sample {}\n")),
    ("pointers stay in few places", lambda file: file.is_swift and not MEMORY.match(file.path),
     lambda file: file.matches(r"\bUnsafe\w*(Pointer|Buffer)|withUnsafe|\bunsafe\b|unsafe(Bit|Down)[cC]ast|\bUnmanaged\b|@unchecked"),
     ("Sources/Clusters/MusterManager/Sample.swift", "let sample: UnsafeRawPointer\n")),
    ("what the compiler cannot check has a comment", lambda file: file.is_swift and not file.is_test,
     lambda file: [found for found in file.matches(UNCHECKED) if not file.comments_above(found[0], 4)],
     ("Sources/Logs/MusterSQLite/Sample.swift", "final class Sample: @unchecked Sendable {}\n")),
    ("a dropped error has a comment", lambda file: file.is_swift and not file.is_test,
     lambda file: [found for found in file.matches(r"\btry\?") if not file.comments_above(found[0], 3)],
     ("Sources/Logs/MusterLog/Sample.swift", "let x = try? f()\n")),
    ("only programs print", lambda file: file.is_swift and not PRINTERS.match(file.path),
     lambda file: file.matches(r"\b(print|debugPrint|dump)\("), ("Sources/Logs/MusterLog/Sample.swift", "print(x)\n")),
    ("tests use package access", lambda file: file.is_swift, lambda file: file.matches("@testable"),
     ("Tests/SampleTests/Sample.swift", "@testable import MusterCore\n")),
    ("tests start programs with Tool", lambda file: file.is_swift, lambda file: file.matches(r"\bProcess\("),
     ("Tests/SampleTests/Sample.swift", "let process = Process()\n")),
    ("a test waits for a fact", lambda file: file.is_swift and file.is_test and file.name != "KillTests.swift",
     lambda file: file.matches(r"Thread\.sleep|\busleep\("), ("Tests/SampleTests/Sample.swift", "Thread.sleep(1)\n")),
    ("a short time limit in a test has a comment", lambda file: re.match(r"Tests/Python/\w+/\w+\.py", file.path) and file.name not in UNCHECKED_LIMITS,
     lambda file: [(number, found[0]) for number, line in enumerate(file.lines, 1)
                   if (found := HURRY.search(line)) and not any(re.search(r"(^|\s)# ", each) for each in file.lines[max(0, number - 2):number])],
     ("Tests/Python/etcd/sample.py", f"process.wait(timeout={20})\n")),
    ("a slow machine may take long for a test", lambda file: file.is_swift and file.is_test,
     lambda file: file.matches(r"timeLimit\(\.minutes\((?:\d|[12]\d)\)"), ("Tests/SampleTests/Sample.swift", "@Suite(.timeLimit(.minutes(5))) struct Sample {}\n")),
    ("a test's name is a sentence", lambda file: file.is_swift and file.is_test,
     lambda file: file.matches(r"@Test.*\bfunc [^`]|@Suite.*\bclass\b"), ("Tests/SampleTests/Sample.swift", "@Test func works() {}\n")),
    ("the rules of a list have no floating point, clock or task", lambda file: file.module == "MusterList",
     lambda file: file.matches(r"\b(Double|Float|async|await|ContinuousClock|SuspendingClock|random|Task)\b"),
     ("Sources/Core/MusterList/Sample.swift", "let x = ContinuousClock.now\n")),
    ("the rules of Raft have no hashed collection, floating point, clock or task", lambda file: file.module in ("MusterValues", "MusterModel") or file.path.startswith("Sources/Raft/Rules/"),
     lambda file: file.matches(r"\b(Dictionary|Set|Double|Float|async|await|ContinuousClock|SuspendingClock|random|Task)\b"
                               r"|\[[A-Z][A-Za-z.]*: |\[:\]"), ("Sources/Raft/Rules/MusterCore/Sample.swift", "var x: [NodeID: Int]\n")),
    ("old forms are named only in their folders",
     lambda file: file.path.startswith("Sources/") and not OLD_FORMS.match(file.path),
     lambda file: file.matches(r"[rR]ollingBack|sagaResumed|seatsDerived|isCancelledRemoval|copyStalled|(?<![\w)\]])\.backlog|Refusal\.backlog"),
     ("Sources/Raft/Rules/MusterCore/Sample.swift", "let x = Refusal(.backlog)\n")),
    ("rules ask the assessment of a node, and not its raw fields",
     lambda file: file.path.startswith("Sources/Raft/Rules/") and not RAW_FIELDS.match(file.path),
     lambda file: file.matches(r"(?<!up)(?<=[\w?])\.(regressed|blank)\b|\.liveness [!=]= \.(up|down)|\(where: \\\.code\.meansServerFailure"),
     ("Sources/Raft/Rules/MusterCore/Sample.swift", "let x = nodeState.regressed\n")),
    ("nothing is left to do later", lambda file: file.name != "test_rules.py",
     lambda file: [(number, line) for number, line in enumerate(file.lines, 1) if re.search(r"\b(TODO|FIXME|XXX)\b", line)],
     ("scripts/sample", "# FIXME\n")),
    ("no file names a place of somebody's machine", lambda file: file.name not in ("test_rules.py", "DevFolder.swift"),
     lambda file: [(number, line) for number, line in enumerate(file.lines, 1)
                   if (found := PLACE.search(line)) and (found[1] or file.is_swift and not file.is_test)],
     ("scripts/sample", "cd /home/me/x\n")),
]


class RulesTests(unittest.TestCase):
    def test_the_tree_keeps_the_rules(self):
        for name, applies, findings, _ in RULES:
            files = [file for file in tree() if applies(file)]
            with self.subTest(name):
                self.assertTrue(files, "the rule looks at no file")
                found = [f"{file.path}:{number}: {text}" for file in files for number, text in findings(file)]
                self.assertFalse(found, f"the rule is that {name}:\n" + "\n".join(found))

    def test_the_core_and_the_logs_depend_on_nothing_of_raft(self):
        paths = {target["name"]: target.get("path") or "" for target in targets()}
        below = {name for name, path in paths.items() if path.startswith(("Sources/Core/", "Sources/Logs/", "Sources/Support/"))}
        self.assertLessEqual({"MusterList", "MusterListMessages", "MusterChain", "MusterManagerCore", "MusterMember"}, below)
        self.assertTrue(paths["MusterModel"].startswith("Sources/Raft/"))
        self.assertEqual({name: dependencies()[name] - below for name in below if dependencies()[name] - below}, {})

    def test_a_rule_finds_what_breaks_it(self):
        for name, applies, findings, sample in RULES:
            with self.subTest(name):
                file = File(*sample)
                self.assertTrue(applies(file) and list(findings(file)))

    def test_the_page_of_versions_comes_from_the_table_whose_steps_exist(self):
        for path, text in versions.pages().items():
            self.assertEqual((ROOT / path).read_text(), text, "scripts/python -m releases.versions writes it")
        listed = subprocess.check_output([ROOT / "scripts/python", "-m", "runner", "--list"], env={"PATH": os.environ["PATH"]}, text=True)
        named = {name.partition(":")[0] for release in versions.RELEASES for name in (release.step, *release.patterns)}
        self.assertLessEqual(named, set(listed.split()))

    @unittest.skipUnless("bookworm" in pathlib.Path("/etc/os-release").read_text(), "this is not Debian 12")
    @pytest.mark.step("installed-versions", "program")
    def test_the_table_of_versions_has_the_installed_packages(self):
        for release in versions.RELEASES:
            if release.package:
                self.assertIn(release.version, subprocess.check_output(["dpkg-query", "--show", release.package], text=True))

    def test_the_data_of_each_released_version_is_frozen_and_of_no_other(self):
        folders = {path.name: {each.name for each in path.iterdir()} for path in (ROOT / "Tests/Released").iterdir() if path.name.isdigit()}
        self.assertEqual(set(folders), set(map(str, released.RELEASES)), "released.py lists the released versions")
        for number, files in folders.items():
            self.assertLessEqual({"agent", "dev.db.gz", "dev.answers.gz", "scripts.db.gz"}, files, number)

    def test_what_building_leaves_is_not_kept(self):
        left = re.compile(r"(^|/)(\.build|\.swiftpm|\.venv|\.hypothesis|__pycache__)/|\.db(-wal)?$|\.DS_Store$")
        # Most of these files are binary, and `tree` has only texts.
        kept = subprocess.run(["git", "ls-files"], cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
        self.assertEqual([path for path in {*kept, *(file.path for file in tree())} if left.search(path)], [])

    def test_no_dump_of_a_server_is_kept_at_the_top_level(self):
        """A server that crashes writes into its working directory."""
        kept = subprocess.run(["git", "ls-files", ":(glob)*"], cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
        self.assertEqual({path for path in kept if not path.startswith(".")},
                         {"CHANGELOG.md", "CONTRIBUTING.md", "LICENSE", "Package.swift", "README.md"})


class PagesTests(unittest.TestCase):
    """Pages that list the tests of each rule must name existing tests."""

    table = "docs/internals/verification.md"

    def rows(self, page):
        """The cells of the page's tables, without titles and separators."""
        return [[cell.strip() for cell in line.strip("| ").split("|")]
                for line in (ROOT / page).read_text().splitlines() if line.startswith("| ")]

    def named(self, cell):
        """The test files that a cell names."""
        for name in re.findall("`([^`]+)`", cell):
            if re.match("(scenario|rule)-", name):
                yield f"Tests/MusterScenarioTests/testdata/{name}.txt"
            elif re.fullmatch(r"[A-Za-z]+(/[a-z_]+)?/[A-Za-z_+]+(\.py)?", name):
                yield "Tests/" + name + ("" if name.endswith(".py") else ".swift")

    def test_every_test_that_a_page_names_exists(self):
        places = [place for row in self.rows(self.table) for cell in row for place in self.named(cell)]
        self.assertGreater(len(places), 10)
        self.assertEqual([place for place in places if not (ROOT / place).is_file()], [])

    def test_every_rule_has_a_row_and_every_row_a_rule_and_a_test(self):
        written = re.findall(r"(?m)^\*\*(\d+\.\d+) ", both_books("reference/rules.md"))
        written.sort(key=lambda number: [int(part) for part in number.split(".")])
        rows = [row for row in self.rows(self.table) if len(row) > 1 and row[0] != "rule"]
        self.assertGreater(len(written), 40)
        self.assertEqual([found[0] for row in rows if (found := re.match(r"\d+\.\d+", row[0]))], written)
        for row in rows:
            self.assertTrue("`" in row[1] or "spec/" in row[1], row)

    def test_each_of_the_forty_scenarios_is_a_script(self):
        scripts = (ROOT / "Tests/MusterScenarioTests/testdata").glob("scenario-*.txt")
        self.assertEqual({int(path.name.split("-")[1]) for path in scripts}, set(range(1, 41)))

    def test_every_invariant_of_the_specification_is_a_promise_that_simulations_check(self):
        world = ROOT / "Sources/Simulation/MusterSimulation"
        cases = re.findall(r'case (\w+) = "(\w+)"', (world / "Checks/Promise.swift").read_text())
        specified = {name for path in (ROOT / "docs/internals/spec/worlds").iterdir() if "INVARIANTS" in path.read_text()
                     for name in re.findall(r"(?m)^    +(\w+)", path.read_text().split("INVARIANTS", 1)[1])}
        self.assertGreater(len(specified), 15)
        self.assertEqual(specified - {raw for _, raw in cases}, set())
        code = "".join(path.read_text() for path in world.rglob("*.swift"))
        self.assertEqual([name for name, _ in cases if f".{name}" not in code], [])

    def test_agents_and_logs_link_no_membership_rules(self):
        links = dependencies()
        for name in "MusterAgent", "MusterEtcd", "MusterKraft", "MusterRabbit", "MusterSQLite", "MusterKafka":
            found, new = set(), {name}
            while new:
                found |= new
                new = {need for module in new for need in links.get(module, ())} - found
            self.assertIn("MusterFormat", found)
            self.assertNotIn("MusterState", found, name)

    def test_every_kind_of_event_can_be_read_and_so_is_counted_by_the_simulator(self):
        code = "".join(path.read_text() for path in (ROOT / "Sources/Raft/MusterModel/Decisions").glob("*.swift"))
        wire = "".join(path.read_text() for path in (ROOT / "Sources/Raft/MusterWire/Journal").glob("*.swift"))
        kinds = 0
        for name, body in re.findall(r"(?ms)^package enum (\w+Event): .*?{(.*?)^}", code):
            cases = set(re.findall(r"(?m)^    (?:indirect )?case (\w+)", body))
            kinds += len(cases)
            samples = re.search(rf"extension {name}: EventPart {{\n    static let all: \[Self\] = \[(.*?)\]\n", wire, re.DOTALL)
            self.assertEqual(cases - set(re.findall(r"\.(\w+)", samples[1])), set(), name)
        self.assertGreater(kinds, 50)
