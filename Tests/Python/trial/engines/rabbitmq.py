"""RabbitMQ with the example hooks. MUSTER_TEST_RABBITMQ names the programs of another release than the installed one."""
import base64
import contextlib
import json
import multiprocessing.pool
import re
import secrets
import struct
import subprocess
import time
import urllib.error
import urllib.request

from fixtures.built import ROOT
from rabbitmq.amqp_reader import read_stream
from rabbitmq.rabbit_cluster import CALM, PROGRAMS, program

from trial.machines import DATA, Machine

from .base import FOUNDED, HURRY, PASSWORD, Engine, Group, Unavailable

LOGIN = {"Authorization": "Basic " + base64.b64encode(b"guest:guest").decode(), "Content-Type": "application/json"}
QUEUES = {
    "replicated": {"durable": True, "arguments": {"x-queue-type": "quorum", "x-quorum-initial-group-size": 3}},
    "single": {"durable": True, "arguments": {"x-queue-type": "classic"}},
    "stream": {"durable": True, "arguments": {"x-queue-type": "stream", "x-initial-cluster-size": 3}},
    "transient": {"durable": False, "auto_delete": True},
}
RECONCILIATION = "quorum_queue.continuous_membership_reconciliation.enabled"
# For each quorum queue and stream: its name, the members as its leader knows them, and of each whether it votes and where its log ends.
# A broker of 3.10 can hang for good if it is asked for its queues while it starts.
# The coordinator lists a deleted replica of a stream until its broker returns, but counts it in no election.
MEMBERS = """
true = rabbit:is_running(),
Position = fun(Server) -> try {ok, Index, _} = ra:local_query(Server, fun(_) -> ok end, 500), element(1, element(1, Index)) catch _:_ -> -1 end end,
Votes = fun(Leader, Server) ->
    try {ok, #{Server := Info}, _} = ra:members_info(Leader, 1000), maps:get(membership, maps:get(voter_status, Info, #{}), voter) == voter
    catch error:undef -> true end end,
Queues = [{element(4, amqqueue:get_name(Q)),
           try {ok, _, Leader} = ra:consistent_query(amqqueue:get_pid(Q), fun(_) -> ok end, 1000),
               {ok, Servers, _} = ra:members(Leader, 1000),
               [[element(2, S), Votes(Leader, S), Position(S)] || S <- Servers]
           catch _:_ -> [] end}
          || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_quorum_queue],
Brokers = try rabbit_nodes:list_members() catch error:undef -> rabbit_nodes:all() end,
Running = try rabbit_nodes:list_running() catch error:undef -> rabbit_nodes:all_running() end,
Streams = [{element(4, amqqueue:get_name(Q)),
            try {ok, Replicas} = rabbit_stream_coordinator:members(maps:get(name, amqqueue:get_type_state(Q))),
                [[Node, true, case Pid of undefined -> -1; _ -> 0 end] || {Node, {Pid, _}} <- maps:to_list(Replicas),
                 is_pid(Pid) orelse lists:member(Node, maps:get(nodes, amqqueue:get_type_state(Q)))]
            catch _:_ -> [] end}
           || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_stream_queue],
Coordinator = try {ok, Coordinators, _} = ra:members({rabbit_stream_coordinator, node()}, 1000), [Host || {_, Host} <- Coordinators] catch _:_ -> [] end,
Khepri = try rabbit_khepri:is_enabled() catch error:undef -> false end,
io:format("@@~ts@@", [rabbit_json:encode(#{queues => maps:from_list(Queues ++ Streams), brokers => Brokers, running => Running, khepri => Khepri,
                                           coordinator => Coordinator})]).
"""


def release() -> tuple[int, ...]:
    """The major and minor version of the broker, which does not start with a setting that it does not know."""
    printed = subprocess.run([program("rabbitmqctl"), "version"], capture_output=True, text=True, check=True).stdout
    return tuple(int(part) for part in re.search(r"(\d+)\.(\d+)\.\d+", printed).groups())


class RabbitMQ(Engine):
    program, units, kinds, requests = "beam.smp", "rabbitmq-server", tuple(QUEUES), ("drain", "remove")
    policy = "--replicas 3 --placement act"
    # A broker notices a dead link only after its net tick.
    link_grace = 100

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.room.shared.append(PROGRAMS.resolve().parent)
        self.handling = "pause_minority" if self.chooses("pause_minority") else "autoheal"
        self.reconciles = self.chooses("reconciliation", is_offered=release() >= (3, 13))
        # When each broker has last answered a client.
        self.served: dict[str, float] = {}
        # The stopped members that a person has tried to start, each as the command that would drop it.
        self.started_members: set[str] = set()

    def node(self, machine: Machine) -> str:
        return f"rabbit@{machine.name}"

    def install(self, machine: Machine) -> str:
        peers = self.founders if machine in self.founders else []
        machine.write("/etc/muster/.erlang.cookie", PASSWORD, 0o400)
        machine.write("/etc/rabbitmq/rabbitmq-env.conf", "LOG_BASE=/var/log\n")
        machine.write("/etc/rabbitmq/enabled_plugins", "[rabbitmq_management].\n")
        machine.write("/etc/rabbitmq/rabbitmq.conf", f"loopback_users = none\ncluster_partition_handling = {self.handling}\n"
                      "cluster_formation.internal_lock_retries = 1000\nmanagement.rates_mode = none\n"
                      + f"{RECONCILIATION} = true\n" * self.reconciles
                      + "".join(f"cluster_formation.classic_config.nodes.{each.number} = {self.node(each)}\n" for each in peers))
        for name in ("startMember", "stopMember", "prepareNode", "mayStart"):
            machine.write(f"/etc/muster/hooks/{name}", (ROOT / "packaging/hooks/rabbitmq" / name).read_text(), 0o755)
        if peers:
            (machine.disk.folder / FOUNDED).touch()
        machine.install_unit("rabbitmq-server", f"""
            export RABBITMQ_MNESIA_BASE={DATA} RABBITMQ_LOG_BASE=/var/log RABBITMQ_CONFIG_FILE=/etc/rabbitmq/rabbitmq.conf RUNNING_UNDER_SYSTEMD=true
            export RABBITMQ_ENABLED_PLUGINS_FILE=/etc/rabbitmq/enabled_plugins RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='{CALM}'
            rm {DATA}/{FOUNDED} 2>/dev/null || /etc/muster/hooks/mayStart || exit 0
            exec {program('rabbitmq-server')}""")
        return f"--rabbitmq {self.node(machine)} --hooks /etc/muster/hooks"

    def ask(self, machine: Machine, method: str, path: str, body: object = None, seconds: float = HURRY):
        request = urllib.request.Request(f"http://{machine.address}:15672/api/{path}", json.dumps(body).encode() if body else None, LOGIN, method=method)
        with urllib.request.urlopen(request, timeout=seconds) as answer:
            self.served[machine.name] = time.monotonic()
            return json.loads(answer.read() or "null")

    def has_formed(self) -> bool:
        with contextlib.suppress(Unavailable):
            return all(len(self.evaluate(each)["running"]) == len(self.founders) for each in self.founders)
        return False

    def create(self, machine: Machine, store: str, kind: str) -> str | None:
        self.ask(machine, "PUT", f"queues/%2F/{store}", QUEUES[kind])
        return machine.name if kind == "single" else None

    def delete(self, machine: Machine, store: str) -> None:
        try:
            self.ask(machine, "DELETE", f"queues/%2F/{store}", seconds=45)
        except urllib.error.HTTPError as error:
            if error.code != 404:
                raise

    def write(self, machine: Machine, store: str, key: str, padding: str) -> None:
        message = {"properties": {"delivery_mode": 2}, "routing_key": store, "payload": f"{key} {padding}", "payload_encoding": "string"}
        if not self.ask(machine, "POST", "exchanges/%2F/amq.default/publish", message)["routed"]:
            raise Unavailable("the message is not routed")

    def read(self, machine: Machine, store: str) -> set[str]:
        if store.startswith("stream"):
            last = secrets.token_hex(8)
            self.write(machine, store, last, "")
            try:
                # A replica that is cut off never delivers the last message.
                with multiprocessing.pool.ThreadPool(1) as pool:
                    messages = pool.apply_async(read_stream, [(machine.address, 5672), store, f"{last} "]).get(30)
                return {each.split()[0] for each in messages}
            except (AssertionError, struct.error, multiprocessing.TimeoutError) as error:
                raise Unavailable(repr(error)) from error
        wish = {"count": 1_000_000, "ackmode": "ack_requeue_true", "encoding": "auto", "truncate": 30}
        return {each["payload"].split()[0] for each in self.ask(machine, "POST", f"queues/%2F/{store}/get", wish, 120)}

    def evaluate(self, machine: Machine, program_text: str = MEMBERS) -> dict:
        words = [program("erl_call"), "-address", f"{machine.address}:25672", "-h", f"trial{secrets.token_hex(8)}", "-c", PASSWORD,
                 "-fetch_stdout", "-no_result_term", "-timeout", "8", "-e"]
        parts = subprocess.run(words, input=program_text, capture_output=True, text=True, check=False).stdout.split("@@")
        if len(parts) != 3:
            raise Unavailable(f"{machine} does not answer")
        return json.loads(parts[1])

    def groups(self) -> dict[str, Group]:
        for machine in self.chance.sample(self.machines, len(self.machines)):
            with contextlib.suppress(Unavailable):
                if not machine.runs(self.program) or machine.cut_off_since:
                    continue
                found = self.evaluate(machine)
                # Clients also declare queues at a broker that has not joined yet. It knows nothing of the cluster.
                if any(found["queues"].values()) and len(found["brokers"]) > 1:
                    return self.groups_in(found)
        raise Unavailable("no queue has a leader")

    def groups_in(self, found: dict) -> dict[str, Group]:
        needs_majority = found["khepri"] or self.handling == "pause_minority"
        brokers = tuple(each.partition("@")[2] for each in found["brokers"] if needs_majority)
        groups = {"brokers": Group(brokers, {*found["brokers"]} == {*found["running"]}, is_left_after_stop=True)}
        if any(name.startswith("stream") for name in found["queues"]):
            # The streams show whether it works.
            groups["stream coordinator"] = Group(tuple(each.partition("@")[2] for each in found["coordinator"]), True, is_internal=True)
        for name, members in found["queues"].items():
            positions = [position for _, _, position in members]
            voters = tuple(broker.partition("@")[2] for broker, votes, _ in members if votes)
            groups[name] = Group(voters, bool(members) and min(positions) >= max(0, max(positions) - 50))
        return groups

    def act(self, machine: Machine, expression: str) -> None:
        self.evaluate(machine, f'{expression}, io:format("@@{{}}@@").\n')

    def remove_by_hand(self, machine: Machine) -> None:
        """What `rabbitmq-queues shrink` does."""
        self.act(machine, "rabbit_quorum_queue:shrink_all(node())")

    def log(self, machine: Machine) -> bytes:
        return (machine.logs / f"{self.node(machine)}.log").read_bytes()

    def has_failed(self, machine: Machine) -> bool:
        """Whether the log shows a failed start, or a crash of RabbitMQ inside its process."""
        last_run = self.log(machine).rpartition(b"Starting RabbitMQ")[2]
        return bool(re.search(rb"BOOT FAILED|Application rabbit exited with reason: (?!stopped)", last_run))

    def copy_schema(self, target: Machine) -> bool:
        """Gives a broker the schema of a working broker that counts it; false if there is none."""
        for source in self.machines:
            with contextlib.suppress(Unavailable, OSError):
                if source is not target and self.node(target) in [each["name"] for each in self.ask(source, "GET", "nodes")]:
                    schema = (source.disk.folder / self.node(source) / "schema.DAT").read_bytes()
                    target.shell(f"systemctl stop {self.units}")
                    (target.disk.folder / self.node(target) / "schema.DAT").write_bytes(schema)
                    target.shell(f"systemctl start {self.units}")
                    return True
        return False

    def is_serving(self, machine: Machine) -> bool:
        with contextlib.suppress(OSError):
            return bool(self.ask(machine, "GET", "nodes"))
        return False

    def force_boot(self, awaited: list[str], replaced: list[str]) -> bool:
        """Starts the waiting broker by force that has worked last; false if an awaited one still has its data.

        A broker that was started on a replaced disk has a schema, but not that data. One that runs alone does not wait.
        """
        kept = [each for each in self.machines if self.node(each) not in replaced and (each.disk.folder / self.node(each) / "schema.DAT").exists()]
        waiting = [each for each in kept if not self.is_serving(each)]
        if not waiting or any(self.node(each) in awaited for each in kept):
            return False
        last = max(waiting, key=lambda each: self.served.get(each.name, 0))
        last.shell(f"systemctl stop {self.units}; RABBITMQ_MNESIA_BASE={DATA} {program('rabbitmqctl')} force_boot; systemctl start {self.units}")
        return True

    def replace_member(self, machine: Machine, advice: str) -> bool:
        """Drops a stopped member whose files are missing, or whose start a person has already tried."""
        if not (found := re.search(rf"`rabbitmq-queues (-n {self.node(machine)} delete_member [^`]*)`", advice)):
            return False
        if "files are missing" not in advice and found[1] not in self.started_members:
            self.started_members.add(found[1])
            return False
        self.started_members.discard(found[1])
        lines = [found[1], found[1].replace("delete_member", "add_member")] if "with add_member" in advice else [found[1]]
        machine.shell("; ".join(f"timeout 45 {program('rabbitmq-queues')} {line}" for line in lines))
        return True

    def follow(self, advice: str) -> bool:
        awaited = re.search(r"probably waits for ((?:rabbit@m\d ?)+).*run `rabbitmqctl force_boot`", advice)
        if awaited and self.force_boot(awaited[1].split(), re.findall(r"(rabbit@m\d) has (?:another disk now|started without)", advice)):
            return True
        if f"set {RECONCILIATION} = false" in advice:
            for machine in self.machines:
                machine.shell(f"sed -i '/^{RECONCILIATION}/d' /etc/rabbitmq/rabbitmq.conf")
                with contextlib.suppress(Unavailable):
                    self.act(machine, "application:set_env(rabbit, quorum_membership_reconciliation_enabled, false)")
            return True
        for machine in self.machines:
            folder = f"{DATA}/{self.node(machine)}"
            is_certain = re.search(f"[;:] keep the broker stopped, and move the folder {folder} ", advice)
            if is_certain or f"move the folder {folder} " in advice and b"inconsistent_cluster" in self.log(machine)[-20_000:]:
                machine.shell(f"systemctl stop {self.units}; mv {folder} $(mktemp -d)")
                return True
            if f"replace its file {folder}/schema.DAT" in advice:
                return self.copy_schema(machine)
            if self.replace_member(machine, advice):
                return True
            if f"`rabbitmqctl -n {self.node(machine)} resume_listeners`" in advice:
                machine.shell(f"{program('rabbitmqctl')} -n {self.node(machine)} resume_listeners")
            if lines := re.findall(rf"`rabbitmqctl (-n {self.node(machine)} (?:suspend_listeners|close_all_connections)[^`]*)`", advice):
                machine.shell("; ".join(f"{program('rabbitmqctl')} {line}" for line in lines))
                return True
            # The advice is not for a broker that pauses during a partition, or is just starting.
            if f"`rabbitmqctl -n {self.node(machine)} start_app`" in advice and not self.room.cut_since and self.has_failed(machine):
                machine.shell(f"timeout 45 {program('rabbitmqctl')} -n {self.node(machine)} start_app || systemctl restart {self.units}")
                return True
        for name, expression in re.findall(r"`rabbitmqctl -n rabbit@(m\d) eval '([^`]+)\.'`", advice):
            self.act(next(each for each in self.machines if each.name == name), expression)
            return "Then run `muster" not in advice
        for expression, place in re.findall(r"`rabbitmqctl eval '([^`]+)\.'`([^;]*)", advice):
            self.act(next(each for word in re.findall(r"rabbit@(m\d)", place + advice) for each in self.machines if each.name == word), expression)
            return True
        return False
