"""Tests agents beside real controllers of Kafka: wrong addresses, lost disks, combined servers and stray quorums."""
import json
import pathlib
import re
import shlex
import shutil
import sys
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.muster import Muster
from fixtures.patience import PATIENCE, closed_port, wait_for

from kafka_controllers.harness import DISKS, KraftMuster
from kafka_controllers.kraft_cluster import LOG, Kraft
from kafka_controllers.strange_kafka import StrangeKafka

pytestmark = [pytest.mark.step("kafka-real-controllers", "controllers"), pytest.mark.kafka]

POLICY = ["--heartbeat-interval", "500ms", "--lease", "5s", "--removal-delay", "1h", "--observation-interval", "500ms", "--observation-age-max", "10s",
          "--stabilization", "500ms", "--trust-delay", "1s", "--voters-min", "1", "--backoff-min", "500ms", "--backoff-max", "2s", "--attempts-max", "200"]


class ControllerCase(unittest.TestCase):
    def setUp(self):
        self.kraft = self.enterContext(Kraft())
        self.muster = self.enterContext(Muster())
        self.muster.environment["MUSTER_CLUSTER"] = "kafka"
        self.agents = {}

    def form(self, *founders, without_agent=None, options=lambda _: ()):
        """Starts the first voters with their agents. One without an agent is only formatted, so that another one leads."""
        self.kraft.found(*founders)
        watched = [each for each in founders if each is not without_agent]
        for each in watched:
            each.start()
            self.start_agent(each, *options(each))
        self.muster.wait("kafka", *(f"node/{each.name}=member" for each in watched), "group/controllers=leader")
        self.muster.run("configure", *POLICY)

    def start_agent(self, controller, *options):
        self.muster.start(controller.name, [
            MUSTER, "agent", "--data", controller.data, "--kafka-controller", controller.admin if controller.has_two else controller.address,
            "--beat-every", "500ms", "--observe-every", "500ms", *options])
        self.agents[controller] = self.muster.processes[-1]

    def stop_agent(self, controller):
        agent = self.agents.pop(controller)
        agent.terminate()
        agent.wait(timeout=PATIENCE)

    def until(self, what, fact):
        """Waits for a condition, while no agent may end."""
        def holds():
            self.assertEqual({each.name: agent.returncode for each, agent in self.agents.items() if agent.poll() is not None}, {})
            return fact()

        try:
            return wait_for(what, holds, every=0.5)
        except BaseException:
            print(what, self.status(), self.muster.decided(), self.muster.said(), self.kraft.said(), sep="\n", file=sys.stderr)
            raise

    def request(self, *words):
        self.muster.request(*words, cluster="kafka")

    def node(self, controller):
        return next((each for each in self.muster.ask("nodes")["nodes"] if each["node"] == controller.name), {})

    def group(self):
        return self.muster.ask("groups")["groups"][0]

    def leader(self):
        self.muster.wait("kafka", "group/controllers=leader")
        return next(each for each in self.kraft.controllers if each.name == self.group()["leader"])

    def follower(self):
        leader = self.leader()
        return next(each for each in self.kraft.controllers if each is not leader)

    def status(self):
        return self.muster.run("status", "-o", "json", check=False).stdout

    def until_it_votes(self, controller, instead_of=None):
        """Waits until Muster and Kafka have it as a voter, with another store than this one."""
        self.until(f"{controller.name} has a new store", lambda: self.node(controller).get("store", instead_of) != instead_of)

        def votes():
            node = self.node(controller)
            return node["membership"] == "member" and controller.name in self.group()["voters"]

        self.until(f"{controller.name} votes", votes)
        self.muster.wait("kafka", f"saga/{controller.name}=ended", "group/controllers=healthy")
        self.assertEqual(self.kraft.voters(controller)[controller.number], controller.directory_id())

    def commands(self, controller):
        return re.findall(rf"command: (\w+) {controller.name}\b", self.muster.run("log").stdout)


class AddressTests(ControllerCase):
    def test_the_leader_stays_while_a_voter_advertises_an_address_where_nobody_listens(self):
        self.form(*(self.kraft.new() for _ in range(3)))
        wrong = self.follower()
        wrong.kill()
        wrong.advertised = f"127.0.0.1:{closed_port()}"
        wrong.start()
        sentence = f"{wrong.name} advertises {wrong.advertised} as CONTROLLER, where nobody can be reached"
        self.until("its own agent names it", lambda: self.node(wrong).get("problem") == "addressWrong" and sentence in self.status())
        leader = self.leader()
        self.until("the removal of the leader is refused",
                   lambda: '"quorumAfter"' in self.muster.run("remove", leader.name, "--dry-run", "-o", "json", check=False).stdout)
        wrong.kill()
        wrong.advertised = wrong.address
        wrong.start()
        self.until("the problem ends", lambda: sentence not in self.status())
        self.muster.wait("kafka", "group/controllers=healthy")
        self.request("remove", leader.name)
        self.muster.wait("kafka", f"node/{leader.name}=removed", "group/controllers=healthy")

    def test_the_leader_names_a_wrong_address_of_a_voter_without_an_agent(self):
        *others, wrong = (self.kraft.new() for _ in range(3))
        wrong.advertised = f"127.0.0.1:{closed_port()}"
        self.form(*others, wrong, without_agent=wrong)
        wrong.start()
        self.until("it is named", lambda: f"{wrong.name} advertises {wrong.advertised} as CONTROLLER" in self.status())
        self.request("remove", wrong.name)
        self.until("it is removed", lambda: wrong.name not in self.group()["voters"])

    def test_a_controller_joins_with_the_right_endpoints_if_the_agents_use_the_second_listener(self):
        *founders, new = (self.kraft.new(has_two=True) for _ in range(3))
        self.form(*founders)
        new.format("--no-initial-controllers")
        new.start()
        self.start_agent(new)
        self.muster.wait("kafka", f"node/{new.name}=up")
        self.request("add", new.name)
        self.until_it_votes(new)
        # A voter corrects its endpoints later, so the log has to show which ones were sent.
        log = self.kraft.tool("DumpLogSegments", "--cluster-metadata-decoder", "--files", new.data / LOG / f"{0:020}.log")
        lists = [json.loads(found)["voters"] for found in re.findall(r"KRaftVoters (\{.*\})", log)]
        sent = next(voter["endpoints"] for voters in lists for voter in voters if voter["voterId"] == new.number)
        self.assertEqual({each["name"]: f"{each['host']}:{each['port']}" for each in sent}, {"CONTROLLER": new.address, "ADMIN": new.admin})
        self.assertTrue(all(each.listens() for each in founders))


class LostDiskTests(ControllerCase):
    def setUp(self):
        super().setUp()
        self.form(*(self.kraft.new() for _ in range(3)))
        self.lost = self.follower()
        # A later start, which a new agent on the same directory id must not take for a newer process.
        self.stop_agent(self.lost)
        self.start_agent(self.lost)
        self.until("the second start is known", lambda: int(self.node(self.lost)["start"]) > 1)
        self.muster.wait("kafka", "group/controllers=healthy")

    def repaired(self, lose):
        """The old vote leaves before the new disk gets one."""
        store, before = self.node(self.lost)["store"], len(self.commands(self.lost))
        lose()
        self.until_it_votes(self.lost, instead_of=store)
        changes = [each for each in self.commands(self.lost)[before:] if each != "startMember"]
        self.assertEqual(list(dict.fromkeys(changes)), ["removeMember", "addMember", "promoteMember"])

    def format_with_the_old_id(self):
        self.lost.format(*self.kraft.initial())
        self.lost.start()

    def test_a_disk_is_lost_while_the_agent_runs(self):
        def empty_mount_point():
            self.lost.lose_disk()
            self.until("the old vote is removed", lambda: self.lost.name not in self.group()["voters"])
            self.until("the format is missed", lambda: "is not formatted" in self.status())
            self.format_with_the_old_id()

        def only_the_log():
            self.lost.kill()
            shutil.rmtree(self.lost.data / LOG)
            self.lost.start()

        def new_id():
            self.lost.lose_disk()
            self.lost.format("--no-initial-controllers")
            self.lost.start()

        for lose in (empty_mount_point, only_the_log, new_id):
            self.repaired(lose)

    def test_a_disk_is_lost_while_the_agent_is_stopped(self):
        def volume():
            self.lost.lose_disk()

        def only_the_files_of_kafka():
            self.lost.kill()
            shutil.rmtree(self.lost.data / LOG)
            for name in ("meta.properties", "bootstrap.checkpoint"):
                (self.lost.data / name).unlink()

        def unseen(lose):
            self.stop_agent(self.lost)
            lose()
            self.format_with_the_old_id()
            self.until("the log is fetched again", lambda: any(each.stat().st_size for each in (self.lost.data / LOG).glob("*.log")))
            self.start_agent(self.lost)

        for lose in (volume, only_the_files_of_kafka):
            self.repaired(lambda lose=lose: unseen(lose))

    def test_a_disk_that_leads_a_quorum_of_its_own_does_not_replace_the_voters(self):
        def term():
            state = self.lost.data / LOG / "quorum-state"
            return json.loads(state.read_text())["leaderEpoch"] if state.exists() else 0

        store, others = self.node(self.lost)["store"], [each for each in self.kraft.controllers if each is not self.lost]
        self.lost.lose_disk()
        self.until("the old vote is removed", lambda: self.lost.name not in self.group()["voters"])
        self.lost.format("--standalone")
        while term() <= int(self.group()["term"]):
            self.lost.kill()
            before = term()
            self.lost.start()
            self.until("it elects itself", lambda before=before: term() > before)
        self.until("it is named", lambda: re.search(f"{self.lost.name} leads a separate group.*?term {term()}", self.status()))
        advice = self.until("its repair is named", lambda: re.search(r"stop it, move only (\S+) out of its directory, and start it", self.status()))
        self.assertEqual(self.group()["voters"], [each.name for each in others])
        self.lost.kill()
        pathlib.Path(advice[1]).rename(self.kraft.folder / "stray-log")
        self.lost.start()
        self.until_it_votes(self.lost, instead_of=store)
        self.until("it is not named any more", lambda: not re.search("separate group|quorum of its own", self.status()))
        self.assertEqual([self.commands(each) for each in others], [[], []])

    def test_a_copied_disk_without_the_files_of_the_agent_is_not_lost(self):
        before = self.node(self.lost)
        self.stop_agent(self.lost)
        self.lost.kill()
        copy = shutil.copytree(self.lost.data / LOG, self.kraft.folder / "copy")
        shutil.rmtree(self.lost.data / LOG)
        copy.rename(self.lost.data / LOG)
        for name in ("muster-node", "muster-journal", "muster-lock"):
            (self.lost.data / name).unlink()
        self.lost.start()
        self.start_agent(self.lost)
        self.until("the next start is known", lambda: self.node(self.lost)["start"] != before["start"])
        self.until_it_votes(self.lost)
        self.assertEqual((self.node(self.lost)["store"], self.commands(self.lost)), (before["store"], []))


class ReturnTests(ControllerCase):
    def hooks(self, controller, formatting="--no-initial-controllers"):
        """The options for hooks that note their names. The test starts and stops the servers."""
        folder = self.kraft.folder / f"{controller.name}-hooks"
        folder.mkdir(mode=0o700)
        bodies = {"startMember": "", "stopMember": "", "prepareNode": shlex.join(controller.formatting(formatting))}
        for name, body in bodies.items():
            (folder / name).write_text(f"#!/bin/sh\necho {name} >>'{folder}/called'\n{body}\n")
            (folder / name).chmod(0o700)
        return "--hooks", folder

    def called(self, controller):
        path = self.kraft.folder / f"{controller.name}-hooks/called"
        return path.read_text().split() if path.exists() else []

    def removed(self, controller):
        """Removes it, and returns its store."""
        self.request("remove", controller.name)
        self.muster.wait("kafka", f"node/{controller.name}=removed", f"saga/{controller.name}=ended")
        return self.node(controller)["store"]

    def add_stopped(self, controller, wipes):
        store = self.removed(controller)
        controller.kill()
        # As if it had been a candidate in the last election. Kafka does not start with that after a removal.
        state = controller.data / LOG / "quorum-state"
        state.write_text(json.dumps({**json.loads(state.read_text()), "votedId": controller.number, "votedDirectoryId": controller.directory_id()}))
        self.until("the file is named", lambda: str(state) in json.dumps(self.node(controller)))
        before = self.called(controller).count("startMember")
        self.request("add", controller.name, *(["--wipe", store] if wipes else []))
        self.until("it is to start", lambda: self.called(controller).count("startMember") > before)
        if controller.is_broker:
            # A broker ends if its directory has a folder that is no partition.
            self.assertLessEqual({each.name for each in controller.data.iterdir() if each.is_dir()}, {LOG, "orders-0"})
        controller.start()
        self.until_it_votes(controller, instead_of=store)

    def test_a_combined_server_votes_again_with_its_partitions_untouched(self):
        self.votes_again(self.kraft.new(is_broker=True))

    def test_a_combined_server_with_a_directory_for_its_metadata_is_not_formatted(self):
        combined = self.kraft.new(is_broker=True)
        combined.partitions = combined.data.with_name("partitions")
        self.votes_again(combined)

    def votes_again(self, combined):
        def files():
            paths = [combined.data / "meta.properties", *(combined.partitions / "orders-0").glob("*.log")]
            return {path: (path.stat().st_ino, path.read_bytes()) for path in paths}

        self.form(combined, self.kraft.new(), self.kraft.new(),
                  options=lambda each: [*self.hooks(each), *(["--kafka-broker", each.broker] if each is combined else [])])
        topic = "--bootstrap-server", combined.broker, "--topic", "orders"
        self.kraft.tool("TopicCommand", "--create", *topic)
        self.kraft.tool("ConsoleProducer", "--sync", *topic, given="first\nsecond\n")
        before = files()
        store = self.removed(combined)
        self.request("add", combined.name)
        self.until_it_votes(combined, instead_of=store)
        self.add_stopped(combined, wipes=True)
        self.assertEqual(files(), before)
        self.assertEqual(set(self.called(combined)), {"startMember"})
        read = self.kraft.tool("consumer.ConsoleConsumer", *topic, "--partition", "0", "--offset", "0", "--max-messages", "2")
        self.assertLessEqual({"first", "second"}, set(read.split()))

    def test_a_disk_that_the_hook_formats_as_a_voter_is_started_only_after_the_advice(self):
        self.form(*(self.kraft.new() for _ in range(3)), options=lambda each: self.hooks(each, "--standalone"))
        controller = self.follower()
        store = self.removed(controller)
        controller.kill()
        self.request("add", controller.name)
        self.until("the agent has decided", lambda: "would vote without data" in self.status() or "startMember" in self.called(controller))
        self.assertNotIn("startMember", self.called(controller))
        (controller.data / LOG).rename(self.kraft.folder / "moved")
        self.until("it is to start", lambda: "startMember" in self.called(controller))
        controller.start()
        self.until_it_votes(controller, instead_of=store)

    def test_only_the_metadata_log_and_the_format_leave_a_controller(self):
        self.form(*(self.kraft.new() for _ in range(3)), options=self.hooks)
        controller = self.follower()
        for wipes in (False, True):
            old = controller.directory_id()
            self.add_stopped(controller, wipes)
            self.assertNotEqual(controller.directory_id(), old)
            self.until("nothing is kept aside", lambda: not (controller.data / "muster-aside").exists())


class ClientFileTests(unittest.TestCase):
    # The options of a login, as they are in the file.
    SPELLINGS = (
        "username='admin' password='se\"cret'", 'username = admin\tpassword = se-cr_et$1.2', '"username"="admin" \'password\'="a;b = c"',
        r'username="admin" password="a\\\\b\\"c\\td\\101\\7\\477\\q"', r'username="admin" /* password="no"; */ password="a/*b*/" // password="no"\n',
        'username=admin/* comment */password=first password=second', r'username="ad\u00e4min" password="\ud83d\ude00 \f "',
        'username="admin" password="\u00e4\u0105"', 'username="admin" \\\r\n   password="x\\\r\n  #y"', "username=\"o'neil\" other='password=\"no\"' password=yes")
    PARSER = """
        import java.util.*;
        import org.apache.kafka.common.config.types.Password;
        import org.apache.kafka.common.security.JaasContext;
        import org.apache.kafka.common.utils.Utils;

        public class Parser {
            public static void main(String[] paths) throws Exception {
                for (String path : paths) {
                    var module = new Password(Utils.loadProps(path).getProperty("sasl.jaas.config").trim());
                    var options = JaasContext.loadClientContext(Map.of("sasl.jaas.config", module)).configurationEntries().get(0).getOptions();
                    for (String name : List.of("username", "password")) {
                        System.out.println("value " + HexFormat.of().formatHex(options.get(name).toString().getBytes("UTF-8")));
                    }
                }
            }
        }"""

    def test_logins_are_read_as_by_the_parser_of_kafka(self):
        with Kraft() as kraft, KraftMuster() as muster:
            if "jdk.compiler" not in kraft.run(["java", "--list-modules"]):
                self.skipTest("this Java has no compiler")
            files = [kraft.folder / f"{place}.properties" for place in range(len(self.SPELLINGS))]
            for path, spelling in zip(files, self.SPELLINGS, strict=True):
                path.write_bytes(f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=a.Module required {spelling};\n".encode())
            (kraft.folder / "Parser.java").write_text(self.PARSER)
            read = [bytes.fromhex(each).decode() for each in re.findall(r"value (\w*)", kraft.run(kraft.java(kraft.folder / "Parser.java", *files)))]
            for path, spelling, name, password in zip(files, self.SPELLINGS, read[::2], read[1::2], strict=True):
                with self.subTest(spelling), StrangeKafka(1, DISKS[1], users={name: password}) as kafka:
                    said = muster.beside(f"c{path.stem}", 1, kafka.address, path.read_bytes())
                    wait_for("the agent logs in", lambda said=said, kafka=kafka: kafka.logins or "muster: " in said.read_text())
                    self.assertEqual(kafka.logins[:1], [(name, password)])
