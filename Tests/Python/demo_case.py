"""A test of `muster demo`, with a directory and ports of its own."""
import os
import pathlib
import shutil
import signal
import tempfile
import unittest

from neighbours import Neighbours
from patience import free_ports


class DemoCase(unittest.TestCase):
    """Ends all processes of the demo after each test, and checks the neighbours of its servers."""

    PORTS = 28
    # The data directory of the server with a number.
    DATA: str

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.port = free_ports(self.PORTS, in_a_row=True)[0]
        self.place = ["--folder", self.folder, "--port", str(self.port)]
        self.neighbours = Neighbours(self.folder)
        for number in range(1, 13):
            self.neighbours.plant(self.folder / self.DATA.format(number))

    def tearDown(self):
        for process in self.left():
            os.kill(process, signal.SIGKILL)
        try:
            # The demonstration replaces a disk by renaming its directory.
            for old in self.folder.glob("*-old-disk"):
                place = old.with_name(old.name.removesuffix("-old-disk"))
                shutil.rmtree(place, ignore_errors=True)
                old.rename(place)
            self.neighbours.check()
        finally:
            shutil.rmtree(self.folder, ignore_errors=True)

    def left(self):
        """Processes whose command line or environment names the directory or the log."""
        marks = [str(self.folder).encode(), f"127.0.0.1:{self.port}/".encode()]
        found = []
        for path in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                known = (path / "cmdline").read_bytes() + (path / "environ").read_bytes()
            except OSError:
                continue
            if any(mark in known for mark in marks) and int(path.name) != os.getpid():
                found.append(int(path.name))
        return found
