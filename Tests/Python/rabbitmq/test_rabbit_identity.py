"""Tests with real brokers of RabbitMQ that agents tell queues, disks, folders and authorities apart."""
import re
import secrets
import shutil
import subprocess
import unittest

import pytest
from fixtures.patience import PATIENCE, wait_for

from rabbitmq.harness import MODULE, POLICY, RabbitMuster, until
from rabbitmq.rabbit_cluster import RabbitCluster
from rabbitmq.test_rabbit_unit import may_start

pytestmark = pytest.mark.step("rabbitmq-identity", "rabbitmq")

QUEUE = '{resource, <<"/">>, queue, <<"orders">>}'
FIND = f"{{ok, Q}} = rabbit_amqqueue:lookup({QUEUE})"
DELETE = f'{FIND}, {{ok, _}} = rabbit_amqqueue:delete(Q, false, false, <<"test">>)'
ARGUMENTS = '[{<<"x-queue-type">>, longstr, <<"quorum">>}, {<<"x-quorum-initial-group-size">>, long, 3}]'
DECLARE = f'{{new, _}} = rabbit_amqqueue:declare({QUEUE}, true, false, {ARGUMENTS}, none, <<"test">>)'


def attempt(expression):
    """Whether the expression succeeds. RabbitMQ may refuse a change of a queue while its members start, stop or elect."""
    return f"try {expression}, true catch _:_ -> false end"


def members(broker):
    """The members of the queue `orders`, as RabbitMQ has them."""
    found = f"{FIND}, {{ok, All, _}} = ra:members(amqqueue:get_pid(Q)), lists:sort([atom_to_binary(Node) || {{_, Node}} <- All])"
    return broker.evaluate(f"try {found} catch _:_ -> [] end")


def records(broker):
    """Muster's parameters in the definitions that the HTTP API exports, which has more than `rabbitmqctl`."""
    return {each["name"]: each["value"] for each in broker.ask("definitions")["global_parameters"] if "muster" in each["name"]}


def has_only_current_records(muster, brokers):
    stores = {each["node"]: each["store"] for each in muster.ask("nodes", "--cluster", "mq")["nodes"]}
    return records(brokers[0]).keys() <= {f"internal-muster-disk {store} {name}" for name, store in stores.items()}


def keeps(muster, brokers):
    """Lets Muster keep the queues of these brokers, whose agents run."""
    muster.wait("mq", *(f"node/{broker.name}=up" for broker in brokers))
    until("the queues are known", muster.voters)
    muster.run("configure", "--cluster", "mq", *POLICY, "--replicas", "3")
    for broker in brokers:
        muster.request("add", broker.name, cluster="mq")


def is_well(muster, brokers):
    """Whether each queue has three healthy voters on these brokers, and they are those that RabbitMQ has for `orders`."""
    groups = muster.groups()
    return (all(len(each.get("healthy", [])) == 3 for each in groups.values()) and muster.is_placed(on=brokers)
            and groups.get("orders", {}).get("voters") == members(brokers[0]))


def is_repaired_after_reset(muster, broker, brokers):
    before = muster.node(broker)["store"], muster.groups()["orders"].get("version")
    broker.reset()
    until("it has a new disk", lambda: muster.node(broker)["store"] != before[0])
    until("it has the queue again", lambda: muster.groups()["orders"].get("version") != before[1] and is_well(muster, brokers))


def restores(muster, brokers, definitions):
    """Restores a backup of the definitions, which changes no member."""
    version = muster.groups()["orders"]["version"]
    brokers[0].ask("definitions", definitions, "POST")
    until("the old records are gone", lambda: has_only_current_records(muster, brokers))
    # What is known of this queue was observed after the import.
    later = f"later-{secrets.token_hex(4)}"
    brokers[0].declare([later])
    until("all queues are well", lambda: later in muster.voters() and is_well(muster, brokers))
    if muster.groups()["orders"]["version"] != version:
        raise AssertionError("the members of the queue have changed")
    # A second queue would let replicas move for balance.
    brokers[0].ask(f"queues/%2F/{later}", method="DELETE")
    until("its group is gone", lambda: later not in muster.voters())


class QueueTests(unittest.TestCase):
    def test_a_backup_changes_nothing_and_a_queue_that_is_declared_again_is_kept_like_a_new_one(self):
        # One cluster serves both, because the start of a broker needs the most processor time.
        with RabbitCluster(4) as cluster, RabbitMuster() as muster:
            first, brokers = cluster.brokers[0], cluster.brokers
            # New brokers get the definitions of others, which the agents of an earlier release have marked.
            earlier = {"global_parameters": [{"name": f"muster-disk {each.name}", "value": secrets.token_hex(16)} for each in brokers]}
            first.ask("definitions", earlier, "POST")
            first.declare(["orders"])
            for broker in brokers:
                muster.beside(broker)
            keeps(muster, brokers)
            self.ignores_backups(muster, brokers, earlier)
            self.ages(muster, brokers)
            until("the queue is deleted", lambda: first.evaluate(attempt(DELETE)))
            until("its group is gone", lambda: not muster.voters())
            until("the queue is declared", lambda: first.evaluate(attempt(DECLARE)))
            self.is_repaired(muster, brokers)
            self.ages(muster, brokers)
            self.is_declared_at_once(muster, first)
            self.is_repaired(muster, brokers)
            victim = next(each for each in brokers[1:] if each.name in members(first))
            muster.loses(victim)
            until("the dead broker is replaced", lambda: is_well(muster, [each for each in brokers if each != victim]))
            until("RabbitMQ's cluster is without it", lambda: len(first.peers()) == 3)

    def ignores_backups(self, muster, brokers, earlier):
        """Neither the records of another cluster count, nor those of a disk that is lost since."""
        first = brokers[0]
        until("the queue is well", lambda: is_well(muster, brokers))
        until("the records of others are gone", lambda: has_only_current_records(muster, brokers))
        self.assertNotIn("muster-disk", first.control("export_definitions", "-"))
        backup = first.ask("definitions")
        is_repaired_after_reset(muster, next(each for each in brokers[1:] if each.name in members(first)), brokers)
        for definitions in (backup, earlier):
            restores(muster, brokers, definitions)

    def ages(self, muster, brokers):
        """The queue gets a term that a new one does not reach soon."""
        def is_old():
            group = muster.groups()["orders"]
            if int(group.get("term", 0)) > 5:
                return True
            other = next(each for each in group["voters"] if each != group.get("leader"))
            muster.run("transfer", "orders", other, "--cluster", "mq", check=False)
            return False

        until("the queue is well", lambda: is_well(muster, brokers))
        until("it has had several leaders", is_old)

    def is_declared_at_once(self, muster, broker):
        """No agent sees the queue missing. A change of the old queue is refused, although its condition fits the new one."""
        old = broker.evaluate(f'begin {FIND}, maps:get(muster_incarnation, amqqueue:get_options(Q), <<"none">>) end')
        until("the queue is declared again", lambda: broker.evaluate(f"begin {attempt(DELETE)}, {attempt(DECLARE)} end"))
        change = f"""try {MODULE},
            {FIND}, {{ok, All, {{_, Leader}} = Id}} = ra:members(amqqueue:get_pid(Q)), [{{_, Other}} | _] = All -- [Id],
            Remove = fun(Of, If) -> rpc:call(Leader, Module, change, [[{{0, <<"/">>, <<"orders">>, Of, remove, atom_to_binary(Other), If}}]]) end,
            [{{_, {{Term, _, Index, IndexTerm, true, true, _}}, _}}] = Remove(undefined, {{0, 0, 0, 0}}),
            element(3, hd(Remove(<<"{old}">>, {{Term, Index, IndexTerm, 2}}))) catch _:_ -> false end"""
        self.assertEqual(until("the leader has answered", lambda: broker.evaluate(change)), "declared_again")

    def is_repaired(self, muster, brokers):
        """The queue loses a member, and gets one again."""
        remove = (f"try {FIND}, {{ok, [_, _, _] = All, Leader}} = ra:members(amqqueue:get_pid(Q)), [{{_, Other}} | _] = All -- [Leader], "
                  'rabbit_quorum_queue:delete_member(<<"/">>, <<"orders">>, Other) =:= ok catch _:_ -> false end')
        until("a member is removed", lambda: brokers[0].evaluate(remove))
        until("it has three members again", lambda: len(members(brokers[0])) == 3 and is_well(muster, brokers))


class FolderTests(unittest.TestCase):
    def test_only_the_files_of_the_broker_are_its_disk(self):
        with RabbitCluster(0) as cluster, RabbitMuster() as muster:
            first, named, custom = brokers = [cluster.new_broker() for _ in range(3)]
            # Each way in which RabbitMQ's configuration names a directory.
            custom.variables["RABBITMQ_MNESIA_DIR"] = str(custom.data / "queues")
            folders = {first: first.data, named: named.data / named.name, custom: custom.data / "queues"}
            for broker in brokers:
                broker.start(brokers)
            for broker in brokers:
                broker.until_started()
                muster.beside(broker, data=folders[broker])
            first.declare(["orders"], size=None)
            self.assertTrue(first.publish("orders", "kept"))
            keeps(muster, brokers)
            until("the queue is well", lambda: is_well(muster, brokers))
            for broker in brokers:
                self.assertTrue((broker.data / "muster-node").exists())
                self.assertTrue(may_start(broker.environment()))
            self.loses_disk(muster, named, folders[named], brokers)
            self.returns(muster, custom, folders[custom], brokers, wipes=False)
            self.returns(muster, first, first.data / first.name, brokers[::-1], wipes=True)
            self.assertEqual(first.messages("orders"), ["kept"])

    def loses_disk(self, muster, broker, folder, brokers):
        """The broker's folder becomes an empty mount point, while its agent runs and its neighbours stay."""
        store = muster.node(broker)["store"]
        broker.kill()
        shutil.rmtree(folder)
        (folder / "lost+found").mkdir(parents=True)
        until("it has a new disk", lambda: muster.node(broker)["store"] != store)
        muster.starts(broker)
        until("it has the queue again", lambda: is_well(muster, brokers))

    def returns(self, muster, broker, folder, brokers, wipes):
        """A removed broker is added again. Its data leaves, and RabbitMQ gets no chance to delete a file beside it."""
        other = brokers[0]
        muster.run("configure", "--cluster", "mq", "--replicas", "2", "--voters-min", "2")
        until("the queue has two members", lambda: len(muster.voters()["orders"]) == 2)
        muster.request("remove", broker.name, cluster="mq")
        until("it is removed", lambda: muster.node(broker)["membership"] == "removed")
        broker.kill()
        until("RabbitMQ's cluster is without it", lambda: len(other.peers()) == 2)
        stranger = folder / "notes.txt"
        stranger.write_text("mine")
        muster.run("configure", "--cluster", "mq", "--replicas", "3")
        muster.request("add", broker.name, *(["--wipe", muster.node(broker)["store"]] if wipes else []), cluster="mq")
        said = muster.folder / f"mq-{broker.name}.txt"
        wait_for("the start is refused", lambda: re.search(f"startMember failed.*{stranger}", said.read_text()))
        until("the file is named", lambda: str(stranger) in muster.status())
        self.assertEqual(list(folder.iterdir()), [stranger])
        self.assertEqual(bool(list(broker.data.glob("muster-aside/*/quorum"))), not wipes)
        stranger.unlink()
        muster.starts(broker)
        until("it has the queue again", lambda: is_well(muster, brokers))
        wait_for("the old data is deleted", lambda: not (broker.data / "muster-aside").exists())


class ConnectionTests(unittest.TestCase):
    def test_a_broker_that_only_speaks_ipv6_is_observed(self):
        with RabbitCluster(0) as cluster, RabbitMuster() as muster:
            broker = cluster.new_broker("six")
            names = cluster.folder / "inetrc"
            names.write_text('{host, {0,0,0,0,0,0,0,1}, ["six"]}.\n{lookup, [file]}.\n')
            muster.environment["ERL_INETRC"] = str(names)
            # RabbitMQ's own programs need this setting.
            own = cluster.folder / "inetrc-of-broker"
            own.write_text(names.read_text() + "{inet6, true}.\n")
            broker.variables["ERL_INETRC"] = str(own)
            broker.interface, broker.arguments = "{0,0,0,0,0,0,0,1}", "-proto_dist inet6_tcp"
            broker.start()
            broker.until_started()
            broker.declare(["orders"], size=1)
            said = muster.beside(broker)
            until("the queue is known", lambda: "orders" in muster.run("groups", "--cluster", "mq", check=False).stdout)
            broker.kill()
            wait_for("its end is noticed", lambda: "does not run" in said.read_text())

    def test_an_agent_trusts_only_the_named_authority(self):
        with RabbitCluster(0) as cluster, RabbitMuster() as muster:
            # A long name.
            broker = cluster.new_broker("127.0.0.1")
            right, wrong = (self.options(cluster.folder, name) for name in ("right", "wrong"))
            broker.variables["RABBITMQ_USE_LONGNAME"] = "true"
            broker.arguments = f"-proto_dist inet_tls -ssl_dist_optfile {right}"
            broker.start()
            broker.until_started()
            broker.declare(["orders"], size=1)
            self.assertTrue(may_start(broker.environment()))
            muster.environment.update(SSL_CERT_FILE=str(cluster.folder / "right-authority.pem"))
            muster.beside(broker, more=["--rabbitmq-tls", right])
            until("the queue is known", lambda: "orders" in muster.run("groups", "--cluster", "mq", check=False).stdout)
            said = muster.beside(broker, "other", more=["--rabbitmq-tls", wrong])
            wait_for("the broker is not trusted", lambda: f"check --rabbitmq-tls, now {wrong}" in said.read_text())
            self.assertNotIn("orders", muster.run("groups", "--cluster", "other", check=False).stdout)

    def options(self, folder, name):
        """Writes options for Erlang with a new authority. The broker accepts each client, so only the agent can refuse.

        The client's options lack `verify`, without which Erlang 25 trusts everybody.
        """
        def openssl(words):
            subprocess.run(["openssl", *words.split()], cwd=folder, check=True, capture_output=True, timeout=PATIENCE)

        request = "req -x509 -newkey rsa:2048 -nodes -days 2"
        openssl(f"{request} -subj /CN={name}-authority -keyout {name}-authority.key -out {name}-authority.pem")
        openssl(f"{request} -subj /CN=broker -keyout {name}.key -out {name}.pem -CA {name}-authority.pem -CAkey {name}-authority.key "
                "-addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1,DNS:127.0.0.1")
        path = folder / f"{name}.config"
        path.write_text(f'[{{server, [{{certfile, "{folder}/{name}.pem"}}, {{keyfile, "{folder}/{name}.key"}}, {{verify, verify_none}}]}},\n'
                        f' {{client, [{{cacertfile, "{folder}/{name}-authority.pem"}}]}}].\n')
        return path
