"""The program of a released version, built from the history of the repository."""
import pathlib
import shutil
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The commits of the released versions, by the number of their folder in Tests/Released.
RELEASES = {1: "c09fb0f", 2: "29c9f78"}


def program(number: int) -> pathlib.Path:
    """The path of the program of a release. The first call builds it, which takes minutes."""
    return program_of(RELEASES[number])


def program_of(commit: str) -> pathlib.Path:
    """The same for the release with this commit."""
    folder = ROOT / ".build/released" / commit
    built = folder / ".build/debug/muster"
    if built.exists():
        return built
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True)
    if archive.returncode:
        raise SystemExit(f"the history lacks the released commit {commit} (a shallow clone?): set MUSTER_RELEASED to a released program")
    subprocess.run(["tar", "-x"], cwd=folder, input=archive.stdout, check=True)
    subprocess.run(["swift", "build", "--product", "muster", "--disable-index-store"], cwd=folder, check=True)
    return built
