"""The files on which the result of a step depends.

Every step depends on the product and the scripts. It depends on tests and pages only if it reads them: its own files,
those of its marker `reads`, the modules that these import, and the pages that any of them names.
"""
import fnmatch
import functools
import re

from fixtures import sources
from fixtures.built import ROOT

from runner.steps import Step

READ_BY_FEW = re.compile(r"docs/.*|.*\.md|Tests/\w+Tests/.*|Tests/Python/\w+/.*\.py")
# The program contains these pages.
GLOSSARIES = ("docs/GLOSSARY.md", "docs/raft/GLOSSARY.md")
IMPORT = re.compile(r"^ *from ([\w.]+) import (\([^)]*|.*)", re.MULTILINE)
# A module that a test starts as a program.
STARTED = re.compile(r'succeed_in_python\("([\w.]+)"')


@functools.cache
def all_files() -> frozenset[str]:
    return frozenset(sources.files())


@functools.cache
def common_files() -> frozenset[str]:
    return frozenset(name for name in all_files() if name in GLOSSARIES or not READ_BY_FEW.fullmatch(name))


@functools.cache
def named_by(name: str) -> set[str]:
    """The modules and pages that a file of the tests names."""
    if not name.startswith("Tests/") or not name.endswith((".py", ".swift")):
        return set()
    text = (ROOT / name).read_text()
    modules = set(STARTED.findall(text))
    for module, names in IMPORT.findall(text):
        modules |= {module, f"{module}.__init__", *(f"{module}.{each}" for each in re.findall(r"\w+", names))}
    folder = name.rpartition("/")[0]
    found = {(folder if module.startswith(".") else "Tests/Python/") + module.replace(".", "/") + ".py" for module in modules}
    if endings := tuple(f"/{each}" for each in re.findall(r"([\w-]+\.(?:md|py))[\"']", text)):
        found |= {each for each in all_files() if f"/{each}".endswith(endings)}
    return found & all_files()


def files_of(step: Step) -> frozenset[str]:
    new = {str(test.path.relative_to(ROOT)) for test in step.tests}
    for pattern in {pattern for test in step.tests for marker in test.iter_markers("reads") for pattern in marker.args}:
        new.update(fnmatch.filter(all_files(), pattern))
    found: set[str] = set()
    while new:
        found |= new
        new = {each for name in new for each in named_by(name)} - found
    return common_files() | found
