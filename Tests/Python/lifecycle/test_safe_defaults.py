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


def test_serving_other_machines_needs_credentials_or_a_flag():
    # The port is taken, so that no server ever listens beyond loopback.
    with Orders() as orders, socket.create_server(("127.0.0.1", 0)) as taken:
        serve = "serve", "--listen", f"0.0.0.0:{taken.getsockname()[1]}"
        (orders.folder / "tokens").write_text(f"ann {'0' * 64}\n")
        (orders.folder / "tokens").chmod(0o600)
        for options in [], ["--allow-requests", "--tokens", f"{orders.folder}/tokens"]:
            refused = orders.run(*serve, *options, check=False)
            assert (refused.returncode, "--allow-anonymous" in refused.stderr) == (64, True), refused.stderr
        assert "give another port" in orders.run(*serve, "--allow-anonymous", check=False).stderr
