"""A real RabbitMQ cluster in its own directory, on free ports of the loopback interface.

As a program it prints the cookie's file, and each broker's node name, distribution port, AMQP port, management URL and pid. SIGTERM or
SIGINT stops the brokers:
  scripts/python -m rabbitmq.rabbit_cluster [COUNT]

MUSTER_TEST_RABBITMQ names a directory with the programs of another release than the installed one, for all tests that use this file.
"""
import base64
import contextlib
import json
import os
import pathlib
import secrets
import shutil
import signal
import subprocess
import sys
import tempfile
import urllib.error
import urllib.parse
import urllib.request

from fixtures.neighbours import Neighbours
from fixtures.patience import PATIENCE, free_ports, wait_for

# Debian's programs in /usr/sbin change the user and the log files. Those in this directory do not.
PROGRAMS = pathlib.Path(os.environ.get("MUSTER_TEST_RABBITMQ", "/usr/lib/rabbitmq/bin"))
PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
# Erlang's idle threads would spin, and take the processors from the other brokers.
CALM = "+S 2:2 +sbwt none +sbwtdcpu none +sbwtdio none"
LOGIN = "Basic " + base64.b64encode(b"guest:guest").decode()


def program(name, folder=PROGRAMS):
    """The path of one of the programs of RabbitMQ or Erlang."""
    return shutil.which(name, path=f"{folder}:{PATH}")


def name_in_url(text):
    return urllib.parse.quote(text, safe="")


class Broker:
    """One broker, running or stopped."""

    def __init__(self, cluster, number, host):
        self.cluster, self.name = cluster, f"r{number}@{host}"
        self.folder = cluster.folder / f"r{number}"
        # RabbitMQ's base directory, which has files of others too. The broker's own folder is in it.
        self.data = self.folder / "data"
        cluster.neighbours.plant(self.data)
        # Additional variables, and arguments of Erlang.
        self.variables, self.arguments = {}, ""
        # The address at which it listens for other nodes, as Erlang writes it.
        self.interface = "{127,0,0,1}"
        self.output = cluster.folder / f"r{number}.txt"
        self.amqp, self.management, self.distribution = free_ports(3)
        self.url = f"http://127.0.0.1:{self.management}"
        self.process = None
        # The directory with the programs of its release.
        self.programs = PROGRAMS
        # Its plugins, and additional lines for its rabbitmq.conf.
        self.plugins, self.settings = ["rabbitmq_management"], {}

    def start(self, founders=()):
        """Starts the broker. On an empty disk it forms a cluster with the founders, or it is alone if there are none."""
        self.configure(founders)
        with open(self.output, "wb") as output:
            self.process = subprocess.Popen([program("rabbitmq-server", self.programs)], stdin=subprocess.DEVNULL, stdout=output,
                                            stderr=output, env=self.environment(), cwd=self.folder)

    def environment(self):
        return {
            **self.cluster.environment, "RABBITMQ_NODENAME": self.name, "RABBITMQ_DIST_PORT": str(self.distribution),
            "RABBITMQ_MNESIA_BASE": str(self.data), "RABBITMQ_LOG_BASE": f"{self.folder}/log",
            "RABBITMQ_PID_FILE": f"{self.folder}/pid", "RABBITMQ_CONFIG_FILE": f"{self.folder}/rabbitmq.conf",
            "RABBITMQ_ADVANCED_CONFIG_FILE": f"{self.folder}/advanced.config", "RABBITMQ_ENABLED_PLUGINS_FILE": f"{self.folder}/plugins",
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": f"-kernel inet_dist_use_interface {self.interface} {CALM} {self.arguments}",
            # The shell script becomes the broker, so there is one process to signal.
            "RUNNING_UNDER_SYSTEMD": "true", **self.variables}

    def configure(self, founders=()):
        """Writes the files that the broker reads at its next start."""
        settings = {"listeners.tcp.1": f"127.0.0.1:{self.amqp}", "management.tcp.ip": "127.0.0.1", "management.tcp.port": self.management,
                    # The others wait while one broker forms or joins the cluster, however long that takes.
                    "cluster_formation.internal_lock_retries": 1000,
                    **{f"cluster_formation.classic_config.nodes.{place}": each.name for place, each in enumerate(founders, 1)},
                    **self.cluster.settings, **self.settings}
        (self.folder / "plugins").write_text(f"[{','.join(self.plugins)}].\n")
        (self.folder / "rabbitmq.conf").write_text("".join(f"{name} = {value}\n" for name, value in settings.items()))

    def is_started(self):
        """Whether it has started completely. The management API answers before."""
        if self.process.poll() is not None:
            raise AssertionError(f"{self.name} has ended: {self.output.read_text()[-4000:]}")
        return b" completed with " in self.output.read_bytes()

    def until_started(self):
        wait_for(f"{self.name} has started", self.is_started)
        # Another broker in the same base directory, and a copy of this one's data.
        for folder, name in (("other@localhost", "other@localhost"), (f"{self.name}.old", self.name), ("copy", self.name)):
            for part in ("coordination", "quorum"):
                self.cluster.neighbours.write(self.data / folder / part / name / "names.dets")
        self.cluster.neighbours.write(self.data / "other@localhost-feature_flags")

    def join(self, other):
        """Lets a running broker without queues join the cluster of the other one."""
        for words in (["stop_app"], ["join_cluster", other.name], ["start_app"]):
            self.control(*words)

    def signal(self, number):
        self.process.send_signal(number)

    def kill(self):
        """Kills the broker, like a power failure."""
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None

    def lose_disk(self):
        self.cluster.neighbours.lose(self.data)

    def reset(self, is_alone=False, meanwhile=lambda: None):
        """Deletes the data while the broker runs. It joins its cluster again by itself, unless it is to be alone."""
        forget = ""
        if is_alone:
            self.configure()
            forget = "application:unset_env(rabbit, cluster_nodes),"
        self.evaluate(f"begin rabbit:stop(), try rabbit_db:reset() catch error:undef -> rabbit_mnesia:reset() end, {forget} ok end")
        meanwhile()
        self.evaluate("rabbit:start()")

    def control(self, *words, tool="rabbitmqctl"):
        """Runs one of RabbitMQ's tools for this broker and returns its output."""
        done = subprocess.run([program(tool, self.programs), "--node", self.name, *words], env=self.cluster.environment,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE)
        if done.returncode:
            raise AssertionError(f"{tool} {' '.join(words)}: exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done.stdout

    def evaluate(self, expression):
        """Evaluates an Erlang expression in the broker. Returns its value, which must be one that JSON has."""
        # erl_call succeeds if the expression is wrong. The marks show that there is a value.
        text = (f'try io:format("@@~ts@@", [rabbit_json:encode({expression})]) '
                'catch ThrownKind:ThrownReason -> io:format("~p", [{ThrownKind, ThrownReason}]) end.\n')
        # A broker refuses a name whose last connection it has not yet seen end, so each call has its own.
        words = [program("erl_call"), "-address", f"127.0.0.1:{self.distribution}", "-h", f"test{secrets.token_hex(8)}",
                 "-c", self.cluster.cookie.read_text(), "-fetch_stdout", "-no_result_term", "-timeout", str(PATIENCE), "-e"]
        done = subprocess.run(words, input=text, env=self.cluster.environment, capture_output=True, text=True, timeout=PATIENCE)
        parts = done.stdout.split("@@")
        if len(parts) != 3:
            raise AssertionError(f"{expression}: {done.stdout}{done.stderr}")
        return json.loads(parts[1])

    def peers(self):
        """The names of all brokers in its cluster. The management API has them only some seconds later."""
        return {*self.evaluate("try rabbit_db_cluster:members() catch error:undef -> rabbit_mnesia:cluster_nodes(all) end")}

    def ask(self, path, body=None, method=None):
        """Sends a request to the management API. The path follows /api/. Returns the answer; None if it has no content."""
        request = urllib.request.Request(f"{self.url}/api/{path}", json.dumps(body).encode() if body is not None else None,
                                         {"Authorization": LOGIN, "Content-Type": "application/json"}, method=method)
        with urllib.request.urlopen(request, timeout=PATIENCE) as answer:
            return json.loads(answer.read() or "null")

    def declare(self, names, host="/", size=3):
        """Declares quorum queues. Without a size, they ask for none."""
        arguments = {"x-queue-type": "quorum", **({"x-quorum-initial-group-size": size} if size else {})}
        queues = [{"name": name, "vhost": host, "durable": True, "auto_delete": False, "arguments": arguments} for name in names]
        self.ask("definitions", {"queues": queues}, "POST")

    def publish(self, queue, text, host="/", is_persistent=True, exchange="amq.default"):
        """Publishes a message. Returns whether it was confirmed, which it is when a majority of the queue has it."""
        body = {"properties": {"delivery_mode": 2 if is_persistent else 1}, "routing_key": queue, "payload": text, "payload_encoding": "string"}
        try:
            return self.ask(f"exchanges/{name_in_url(host)}/{exchange}/publish", body)["routed"]
        except (urllib.error.URLError, OSError):
            return False

    def messages(self, queue, host="/"):
        """The texts of all messages of the queue. They stay in it."""
        body = {"count": 1_000_000, "ackmode": "ack_requeue_true", "encoding": "auto"}
        return [each["payload"] for each in self.ask(f"queues/{name_in_url(host)}/{name_in_url(queue)}/get", body)]


class RabbitCluster:
    """Brokers named r1@localhost, r2@localhost and so on. The end of the context kills them, checks that the files
    of others are untouched, and deletes the data."""

    def __init__(self, count=3, space=" ", **settings):
        """`settings` are additional lines for the rabbitmq.conf of every broker, with _ instead of a point."""
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-rabbitmq-"))
        self.neighbours = Neighbours(self.folder)
        self.settings = {name.replace("_", "."): value for name, value in settings.items()}
        self.cookie = self.folder / ".erlang.cookie"
        # Erlang allows spaces, also at the end. Agents of earlier releases do not.
        self.cookie.write_text(f"{secrets.token_hex(8)}{space}{secrets.token_hex(8)}{space}")
        self.cookie.chmod(0o400)
        (self.names_port,) = free_ports(1)
        # Without the settings of an installed broker, but with the mark by which `scripts/test` finds what a step has started.
        self.environment = {**{name: value for name, value in os.environ.items() if name == "MUSTER_TEST_RUN"}, "HOME": str(self.folder),
                            "PATH": PATH, "LANG": "C.UTF-8", "ERL_EPMD_PORT": str(self.names_port),
                            "ERL_EPMD_ADDRESS": "127.0.0.1", "RABBITMQ_CONF_ENV_FILE": f"{self.folder}/rabbitmq-env.conf",
                            "RABBITMQ_CTL_ERL_ARGS": f"-kernel inet_dist_use_interface {{127,0,0,1}} {CALM}"}
        self.names = None
        self.brokers = []
        for _ in range(count):
            self.new_broker()

    def new_broker(self, host="localhost"):
        """An additional broker that is not started and not in the cluster."""
        self.brokers.append(Broker(self, len(self.brokers) + 1, host))
        return self.brokers[-1]

    def __enter__(self):
        # The brokers would start this server of names themselves, and leave it behind.
        self.names = subprocess.Popen([program("epmd"), "-port", str(self.names_port), "-address", "127.0.0.1"], stdin=subprocess.DEVNULL,
                                      stderr=subprocess.DEVNULL, env=self.environment)
        try:
            for broker in self.brokers:
                broker.start(self.brokers)
            for broker in self.brokers:
                broker.until_started()
        except (AssertionError, TimeoutError):
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for broker in self.brokers:
            broker.kill()
        self.names.kill()
        self.names.wait()
        try:
            self.neighbours.check()
        finally:
            shutil.rmtree(self.folder, ignore_errors=True)


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with RabbitCluster(int(sys.argv[1]) if len(sys.argv) > 1 else 3) as cluster:
        print(cluster.cookie)
        for broker in cluster.brokers:
            print(broker.name, broker.distribution, broker.amqp, broker.url, broker.process.pid, flush=True)
        with contextlib.suppress(KeyboardInterrupt):
            signal.pause()


if __name__ == "__main__":
    main()
