"""Without any option, other users and other machines cannot read a log."""
import os
import socket
import stat

import pytest

from lifecycle.orders import Orders

pytestmark = pytest.mark.step("member-lists", "quick")


@pytest.fixture
def open_umask():
    before = os.umask(0)
    yield
    os.umask(before)


@pytest.mark.usefixtures("open_umask")
def test_only_owner_and_group_may_read_a_new_or_restored_log():
    with Orders() as orders:
        orders.join("n1")
        orders.publish("heartbeat", "n1")
        orders.run("backup", f"{orders.folder}/backup")
        orders.run("restore", f"{orders.folder}/backup", "--log", f"sqlite:{orders.folder}/restored.db")
        modes = {file.name: stat.S_IMODE(file.stat().st_mode) for file in orders.folder.glob("*.db*")}
        assert {"muster.db", "muster.db-wal", "muster.db-heartbeats", "restored.db"} <= set(modes)
        assert modes == dict.fromkeys(modes, 0o640)
