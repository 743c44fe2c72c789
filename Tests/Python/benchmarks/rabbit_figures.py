"""Measures agents beside real brokers of RabbitMQ, for docs/BENCHMARKS.md.

  scripts/python -m benchmarks.rabbit_figures repair [QUEUES] [MOVES]     how long queues wait for a new replica after the death of a broker
  scripts/python -m benchmarks.rabbit_figures rest [QUEUES] [BROKERS]     the processor time of an agent when nothing happens
"""
import datetime
import os
import pathlib
import sys
import time

from fixtures.patience import STORY_LIMIT, wait_for
from rabbitmq.rabbit_cluster import RabbitCluster
from rabbitmq.harness import RabbitMuster, children

SECONDS = 60


def declare(broker, count):
    # A request for all of them would exceed the time limit of the management API.
    for first in range(0, count, 200):
        broker.declare([f"q{number}" for number in range(first, min(first + 200, count))])


def repair(count=200, moves=10):
    """All queues have a replica on the broker that dies, and a fourth broker is empty. Agents have their default intervals."""
    with RabbitCluster(3) as cluster, RabbitMuster() as muster:
        muster.intervals = []
        declare(cluster.brokers[0], count)
        fourth = cluster.new_broker()
        fourth.start()
        fourth.until_started()
        fourth.join(cluster.brokers[0])
        for broker in cluster.brokers:
            muster.beside(broker)
        muster.wait("mq", *(f"node/{broker.name}=up" for broker in cluster.brokers))
        wait_for("the queues are known", lambda: len(muster.voters()) == count, every=5)
        # On a busy machine, commands may wait.
        muster.run("configure", "--cluster", "mq", "--removal-delay", "30s", "--change-limit", "1m", "--replicas", "3",
                   "--moves-max", str(moves), "--moves-per-node-max", str(moves), "--placement", "observe")
        muster.run("add", fourth.name, "--cluster", "mq")
        victim = cluster.brokers[2]
        victim.kill()
        muster.agents[victim.name].kill()
        muster.wait("mq", f"node/{victim.name}=down")
        muster.run("configure", "--cluster", "mq", "--placement", "act")
        rest = {broker.name for broker in cluster.brokers if broker != victim}
        wait_for("every queue has a new replica", lambda: all({*voters} == rest for voters in muster.voters().values()),
                 seconds=STORY_LIMIT, every=10)

        def repaired():
            """The end of the first move of all queues. Leaders move afterwards, which is no part of the repair."""
            ends = {event["group"]: event["time"] for event in reversed(muster.events("moveEnded")) if "is done" in event["sentence"]}
            return len(ends) == count and max(map(datetime.datetime.fromisoformat, ends.values()))

        end = wait_for("all moves have ended", repaired, every=10)
        begin = datetime.datetime.fromisoformat(muster.events("sagaStarted")[-1]["time"])
        print(f"{count} queues, {moves} at a time: {(end - begin).total_seconds():.1f} s")


def family(process):
    """A process and all its descendants."""
    return [process, *(each for child in children(process) for each in family(child))]


def used(processes):
    """The processor time of these processes and of their children that have ended, in seconds."""
    ticks = 0
    for process in processes:
        fields = pathlib.Path(f"/proc/{process}/stat").read_text().rsplit(")", 1)[1].split()
        ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


def shares(processes):
    """The used part of a core, in percent, of each group of processes."""
    before = {name: used(each) for name, each in processes.items()}
    time.sleep(SECONDS)
    return {name: 100 * (used(each) - before[name]) / SECONDS for name, each in processes.items()}


def rest(count=2000, size=3):
    """The first broker leads all queues. Agents have their default intervals."""
    with RabbitCluster(size) as cluster, RabbitMuster() as muster:
        declare(cluster.brokers[0], count)
        brokers = {f"broker {broker.name}": family(broker.process.pid) for broker in cluster.brokers}
        # What follows the declaration is over.
        time.sleep(SECONDS)
        alone = shares(brokers)
        muster.intervals = []
        for broker in cluster.brokers:
            muster.beside(broker)
        muster.wait("mq", *(f"node/{broker.name}=up" for broker in cluster.brokers))
        wait_for("the queues are known", lambda: len(muster.voters()) == count)
        # What the agents publish at first is over.
        time.sleep(SECONDS)
        agents = {f"agent {name}": family(agent.pid) for name, agent in muster.agents.items()}
        agents["manager"] = family(muster.processes[0].pid)
        for name, share in shares({**agents, **brokers}).items():
            print(f"{count} queues, {name}: {share:.1f} % of a core" + (f", {alone[name]:.1f} % without agents" if name in alone else ""))
        # Agents that wait for a core observe less often, and so need less time.
        print(f"load: {os.getloadavg()[0]:.1f} on {os.cpu_count()} cores")


if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1] not in ("repair", "rest"):
        sys.exit(__doc__)
    {"repair": repair, "rest": rest}[sys.argv[1]](*map(int, sys.argv[2:]))
