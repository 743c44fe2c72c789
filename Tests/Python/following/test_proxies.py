"""Real proxies and Prometheus follow four unmodified servers."""
import contextlib
import json
import time
import urllib.request
from collections.abc import Iterator

import pytest
from fixtures.patience import PATIENCE, free_ports, wait_for
from kafka_log.brokers import Brokers

from following.proxies import start_haproxy, start_nginx, wait_until_it_listens
from following.servers import Client, Servers
from following.web import Web

pytestmark = pytest.mark.step("follow-proxies", "serving")
NAMES = ("w1", "w2", "w3", "w4")


def four_servers(web: Web) -> Servers:
    servers = Servers(web, *NAMES)
    wait_for("four are ready", lambda: len(web.run("follow", "--once", check=False).stdout.split()) == 4)
    return servers


@contextlib.contextmanager
def steady_requests(web: Web) -> Iterator[list[Client]]:
    """Requests through both proxies. None may be lost."""
    with Client(start_nginx(web)) as first, Client(start_haproxy(web)) as second:
        yield [first, second]
    assert not first.lost and not second.lost


def wait_served_by(clients: list[Client], *names: str) -> None:
    for client in clients:
        client.wait_served_by(*names)


def test_a_rolling_restart_and_a_drain_lose_no_request():
    with Web() as web:
        servers = four_servers(web)
        with steady_requests(web) as clients:
            wait_served_by(clients, *NAMES)
            for name in NAMES:
                servers.restart(name)
                wait_served_by(clients, *NAMES)
            web.run("drain", "w2")
            wait_served_by(clients, "w1", "w3", "w4")
            web.run("release", "w2")
            wait_served_by(clients, *NAMES)


@pytest.mark.step("follow-outages", "kafka")
@pytest.mark.kafka
def test_a_minute_without_kafka_and_one_without_managers_lose_no_request():
    brokers = Brokers(1)
    with contextlib.ExitStack() as stack:
        stack.callback(brokers.end)
        web = stack.enter_context(Web(kafka=brokers.servers))
        servers = four_servers(web)
        with steady_requests(web) as clients:
            wait_served_by(clients, *NAMES)
            first = (web.folder / "web.inc").stat().st_mtime_ns
            brokers.kill(1)
            time.sleep(60)
            brokers.start(1)
            web.wait_said("the log answers again", "follow-nginx.txt")
            wait_served_by(clients, *NAMES)
            web.current.kill()
            time.sleep(60)
            web.start("manager", [web.program, "manager"])
            web.wait_said("a manager runs again", "follow-nginx.txt")
            wait_served_by(clients, *NAMES)
            assert (web.folder / "web.inc").stat().st_mtime_ns == first
            servers.restart("w1")
            wait_served_by(clients, *NAMES)
        said = web.text("follow-nginx.txt")
        assert (said.count("the log does not answer"), said.count("no manager runs")) == (1, 1)


def test_prometheus_finds_the_targets_in_a_file_and_over_http():
    with Web() as web:
        servers = four_servers(web)
        (api, port), folder = free_ports(2), web.folder
        web.start("serve", [web.program, "serve", "--listen", f"127.0.0.1:{api}"])
        web.follow("--format", "prometheus", "--to", folder / "web.json")
        relabel = {"relabel_configs": [{"source_labels": ["__meta_muster_node"], "target_label": "node"}]}
        url = f"http://127.0.0.1:{api}/api/v1/targets?cluster=web"
        (folder / "prometheus.yml").write_text(json.dumps({"scrape_configs": [
            {"job_name": "file", "file_sd_configs": [{"files": [f"{folder}/web.json"]}], **relabel},
            {"job_name": "http", "http_sd_configs": [{"url": url, "refresh_interval": "1s"}], **relabel}]}))
        web.start("prometheus", ["prometheus", f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/tsdb",
                                 f"--web.listen-address=127.0.0.1:{port}"])
        wait_until_it_listens(port)
        web.wait_said("Server is ready", "prometheus.txt")

        def wait_found(*names: str) -> None:
            def found() -> set[tuple[str, ...]]:
                with urllib.request.urlopen(f"http://127.0.0.1:{port}/api/v1/targets", timeout=PATIENCE) as answer:
                    targets = json.load(answer)["data"]["activeTargets"]
                return {tuple(each["labels"][key] for key in ("job", "node", "instance")) for each in targets}

            expected = {(job, name, servers.address(name)) for job in ("file", "http") for name in names}
            wait_for(f"Prometheus has {names}", lambda: found() == expected)

        wait_found(*NAMES)
        web.run("drain", "w4")
        wait_found("w1", "w2", "w3")
