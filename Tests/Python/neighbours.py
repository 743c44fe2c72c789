"""Files of other programs beside, above and inside the data directory of a server.

Each harness with real servers plants them, and checks them when it ends.
"""
import os
import pathlib
import shutil

FILES = ("snapshot.db", "muster-notes.txt")
FILES_IN_FOLDERS = ("dpkg/status", "backups/member/snap/db")
LINK = "link"


class Neighbours:
    """The foreign files in the folder of one test. Nothing is planted outside of it."""

    def __init__(self, root):
        self.root = pathlib.Path(root)
        self.files, self.links, self.directories = set(), set(), {}

    def plant(self, data, folders_inside=True):
        """Creates a data directory with its neighbours. Some servers refuse unknown folders inside it."""
        data = pathlib.Path(data)
        self.directories[data] = folders_inside
        data.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        data.mkdir(mode=0o700, exist_ok=True)
        behind = self.root / "behind-links"
        self.write(behind / "member/snap/db")
        for place in (data, data.parent, data.parent.parent):
            if not place.is_relative_to(self.root):
                continue
            has_folders = folders_inside or place != data
            for name in FILES + (FILES_IN_FOLDERS if has_folders else ()):
                self.write(place / name)
            if has_folders and place / LINK not in self.links:
                (place / LINK).symlink_to(behind)
                self.links.add(place / LINK)

    def write(self, path):
        """A file that was planted before is not repaired."""
        if path not in self.files:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(os.fsencode(path))
            self.files.add(path)

    def check(self):
        """Fails if a file was moved, deleted or changed."""
        harmed = [path for path in self.files if not path.is_file() or path.read_bytes() != os.fsencode(path)]
        harmed += [path for path in self.links if not path.is_symlink()]
        if harmed:
            raise AssertionError(f"files of other programs were touched: {sorted(map(str, harmed))}")

    def remove(self, folder):
        """Deletes a folder as the test's own doing, with the neighbours in it."""
        self.check()
        shutil.rmtree(folder)
        self.files = {path for path in self.files if not path.is_relative_to(folder)}
        self.links = {path for path in self.links if not path.is_relative_to(folder)}

    def lose(self, folder):
        """Replaces a folder by a new disk, which has neighbours again."""
        self.remove(folder)
        for data, folders_inside in list(self.directories.items()):
            if data.is_relative_to(folder):
                self.plant(data, folders_inside)
