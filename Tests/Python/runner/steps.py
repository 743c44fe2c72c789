"""The steps of `scripts/test`, by level. Within a level, the longest steps come first."""
import itertools
import re
from typing import Optional

import reach
import released
import versions
from scenes import SCENES, WITH_KAFKA
from step import PYTHON, ROOT, Level, Step, ran_tests

STORY = "DevStoryTests"
ORDINARY_STORES = PYTHON + "agent/test_ordinary_stores.py {muster}"
ORDINARY_STOPS = PYTHON + "agent/test_ordinary_stops.py {muster}"
NATS_COPIES = PYTHON + "agent/test_nats_copies.py {muster}"
NATS_SETUPS = PYTHON + "agent/test_nats_setups.py {muster}"
ETCD_STORIES = PYTHON + "etcd/test_etcd_stories.py {muster}"
IN_KUBERNETES = PYTHON + "in_kubernetes/"
# The release build of the step `image`, which contains the Swift runtime.
RELEASE_BUILD = ".build/image/static/release/muster"
KAFKA = ("kafka",)
WITH_RELEASES = ("build-tests", "released-programs")
# The suites that go through all scripts or all released logs once more, or run the simulator.
SWEEPS = ("'MusterScenarioTests[.](PrintedAdvice|ScriptJournal|ContinuedChanges)Tests|ReleasedTests[.]BacktestTests"
          "|CommandTests[.](Simulating|SimulatedLog|Dev)Tests'")
# The suites that take longest, in this order. Each of the others takes seconds.
LONG_SUITES = ("CommandTests", "MusterScenarioTests", "ReleasedTests", "MusterManagerTests", "MusterWireTests")
# Schedules of `simulate --stops` that have found faults.
STOP_SEEDS = "329,533,859,1156,850000020,850000372,850001130,850001906,850006960,851019963"
LIAR_SEEDS = "903000497,880000113,880000172,880000202,880000229,880000299,880000495,880000511,880000773,880000819,901000023,902000149,902000610,902000693,910000086,910000154,910000184"
COPY_SEEDS = "292,405,87001271,87001555,87001700,902000026"
ONLY_OBSERVING = PYTHON + "agent/test_only_observing.py {muster}"
DISK_SEEDS = "860000090,87000191,87000199,87000357,87000371,902000129,902000185,904000248"
# More schedules that have shown a fault, most of them with several modes.
MIXED_SEEDS = ("--placed --disks --seed 905000010", "--stops --liars --seed 905000021", "--copies --disks --stops --seed 904000013",
               "--rough --bad-nodes --weak --kept 906000048,906000278 --seed 906000310 --jobs 2",
               "--rough --placed --weak --seed 907000254", "--rough --bad-nodes --seed 907000171", "--seed 909000032",
               "--rough --weak --seed 908000117", "--placed --weak --kept 930100406 --seed 930100512 --jobs 2",
               "--rough --placed --kept 930301087 --seed 930301112 --jobs 2", "--rough --bad-nodes --seed 930400234",
               "--rough --placed --weak --seed 930501584", "--bad-nodes --weak --seed 930202005", "--rough --bad-nodes --weak --seed 930602739",
               "--rough --bad-nodes --seed 970500032", "--rough --bad-nodes --weak --seed 970700563", "--rough --weak --seed 970300835",
               "--bad-nodes --weak --seed 970201312", "--rough --weak --seed 971301402", "--rough --bad-nodes --seed 981100896",
               "--bad-nodes --weak --kept 981401024 --seed 981401523 --jobs 2", "--rough --weak --seed 982200362",
               "--rough --bad-nodes --kept 984022610 --seed 984023280 --jobs 2", "--rough --bad-nodes --weak --seed 984043273",
               "--placed --weak --seed 993061167", "--rough --weak --kept 993021783 --seed 993022987 --jobs 2", "--bad-nodes --weak --seed 993034050")
# The engines of the random trial, and what each needs.
TRIED = {"etcd": (), "kafka": ("KAFKA_HOME",), "nats": (), "rabbitmq": (), "zookeeper": ()}
# The guides with which the four parts of the manual begin.
FIRST_TASKS = ("connecting", "existing-etcd", "auditing", "publishing")
SIMULATED = "MusterSimulationTests"


def quick(name: str, command: str, limit: int = 3600, **more) -> Step:
    """A step of every run."""
    return Step(name, command, limit, level=Level.TEST, **more)


def early(name: str, command: str, **more) -> Step:
    """A step that needs only the programs `muster`, `muster-demo` and `muster-simulate`. It runs while the tests are built."""
    return quick(name, command, after=("build",), **more)


def claim(name: str, command: str, **more) -> Step:
    """A step that proves a claim of the README."""
    return Step(name, command, level=Level.CI, **more)


def search(name: str, command: str, limit: int, **more) -> Step:
    """A long search. A random one has a new seed in each run."""
    return Step(name, command, limit, level=Level.SEARCH, **more)


def guide(name: str, level: Level) -> Step:
    """Runs the commands of a guide, and compares their output."""
    return Step(f"guide-{name}", f"{PYTHON}guides/test_transcripts.py {{muster}} {name}", level=level,
                needs=("KAFKA_HOME",) if name in WITH_KAFKA else ())


def printed_figures(output: str) -> Optional[str]:
    """The figures of a small run mean nothing. Each benchmark checks its own work."""
    return None if re.search(r"\| at (least|most) ", output) else "it printed no figure"


def told_placement(output: str) -> Optional[str]:
    missing = [text for text in ("gets a replica", "a replica moves from n2", "n2: is removed", "a replica moves from n1") if text not in output]
    return f"the story lacks: {'; '.join(missing)}" if missing else None


def suite(name: str, level: Level = Level.TEST) -> Step:
    """The tests of one test target.

    Tests that start many programs run a few at a time. The demo runs in real time, so it is a separate step:
    simulations would leave it no processor time.
    """
    option = " --experimental-maximum-parallelization-width 4" if name == "CommandTests" else ""
    has_long_form = any("MUSTER_LONG" in path.read_text() for path in (ROOT / "Tests" / name).rglob("*.swift"))
    command = f"{{swift_test}}{option} --skip {STORY} --skip {SWEEPS} --filter ^{name}[.]"
    return Step(name, command, level=level, judge=ran_tests, has_long_form=has_long_form)


def simulation(count: int, rough: bool = False) -> str:
    kept = (ROOT / f"Tests/simulated{'-rough' if rough else ''}-seeds.txt").read_text().split()
    return f"{{muster}} simulate {'--rough ' if rough else ''}--kept {','.join(kept)} --seed {{seed}} --schedules {count} --jobs 2"


def trial(engine: str, seed: str, minutes: int) -> str:
    return f"{PYTHON}trial/trial.py {{muster}} {engine} --seed {seed} --minutes {minutes}"


def of_every_run() -> list[Step]:
    suites = sorted(path.name for path in (ROOT / "Tests").glob("*Tests") if path.is_dir())
    return [
        quick("build", "sh -c 'for name in muster muster-demo muster-simulate; do swift build {flags} --product $name || exit; done'", after=()),
        quick("build-tests", "swift build {flags} --build-tests", after=("build",)),
        # The checks of the sources run during the build.
        quick("shell-scripts", "shellcheck {shell_scripts}", after=()),
        quick("swift-format", "swift format lint --strict {swift_files}", after=()),
        quick("python-checks", PYTHON + "runner/check_python.py", after=()),
        quick("rules", PYTHON + "project/test_rules.py", after=()),
        quick("sentences", PYTHON + "project/test_sentences.py", after=()),
        quick("setup", PYTHON + "installing/test_setup.py", after=()),
        quick("rabbitmq-unit", PYTHON + "rabbitmq/test_rabbit_unit.py", after=()),
        quick("nats-hook", PYTHON + "agent/test_nats_hook.py", after=()),
        quick("zookeeper-hidden-server", PYTHON + "agent/test_zookeeper_hidden_server.py", after=()),
        quick("zookeeper-links", PYTHON + "agent/test_zookeeper_links.py", after=()),
        quick("trial-judge", PYTHON + "trial/test_judge.py", after=()),
        quick("runner", PYTHON + "runner/test_runner.py", after=()),
        # Tests with real servers.
        early("etcd-two-of-five", ETCD_STORIES + " two_of_five_are_lost"),
        early("etcd-neighbours", PYTHON + "etcd/test_etcd_disks.py {muster} -k keeps_everything_beside"),
        early("tls-trust", PYTHON + "agent/test_trust.py {muster}"),
        early("kafka-takeover", PYTHON + "kafka_log/test_sharing.py {muster} -k killed", needs=KAFKA),
        # Tests of the server, the packages and the documentation.
        early("start-check", PYTHON + "agent/test_start_check.py {muster}"),
        early("https", PYTHON + "serving/test_served_log.py {muster}"),
        early("access", PYTHON + "serving/test_access.py {muster}"),
        early("released-files", PYTHON + "manager/test_released_files.py {muster}"),
        early("schemas", "sh -c '{muster} dev --folder {work}/dev && exec " + PYTHON + "project/validate.py --log {work}/dev/muster.db {specs}'"),
        early("placed-story", "{muster} dev --replicas 3 --folder {work}/placed", judge=told_placement),
        early("guides", PYTHON + "project/test_guides.py {muster}"),
        early("readme", PYTHON + "project/test_readme.py {muster}"),
        early("docker-files", PYTHON + "installing/test_docker.py {muster}"),
        # CommandTests starts thousands of programs, so it runs beside steps that mostly wait. With a broker,
        # MusterLogTests also runs the contract tests of the log on Kafka.
        *map(suite, LONG_SUITES),
        quick("story", f"{{swift_test}} --filter {STORY}", judge=ran_tests),
        *(suite(name) for name in suites if name not in (*LONG_SUITES, SIMULATED)),
    ]


def of_claims() -> list[Step]:
    return [
        claim("rabbitmq", PYTHON + "rabbitmq/test_rabbitmq.py {muster} ReleaseTests AdviceTests OptionTests"),
        claim("trial-etcd", trial("etcd", "1", minutes=1)),
        claim("demo-etcd", PYTHON + "etcd/test_demo.py {muster}"),
        claim("own-store", PYTHON + "agent/test_own_store.py {muster}", without="each_of_ten_mistakes|three_founders"),
        *(guide(name, Level.CI) for name in FIRST_TASKS),
        claim("nats-start", ORDINARY_STORES + " NatsTests -k adds_a_voter"),
        claim("etcd-agents", PYTHON + "etcd/test_agents.py {muster}"),
        claim("etcd-kept", PYTHON + "etcd/test_kept_etcd.py {muster}"),
        claim("etcd-keeper", PYTHON + "etcd/test_keeper.py {muster}"),
        claim("etcd-permits", PYTHON + "etcd/test_permits.py {muster}"),
        claim("kafka-publishing", PYTHON + "kafka_log/test_publishing.py {muster}", needs=KAFKA),
        claim("simulation", simulation(150)),
        claim("simulation-copies", f"{{muster}} simulate --copies --kept {COPY_SEEDS} --seed {{seed}} --schedules 16 --jobs 2"),
        claim("simulation-stops", f"{{muster}} simulate --stops --kept {STOP_SEEDS} --seed {{seed}} --schedules 40 --jobs 2"),
        claim("simulation-liars", f"{{muster}} simulate --liars --kept {LIAR_SEEDS} --seed {{seed}} --schedules 16 --jobs 2"),
        claim("simulation-placed-seeds", "sh -c '{muster} simulate --bad-nodes --seed 907886067 && "
              "exec {muster} simulate --placed --rough --kept 900405608,900405615 --seed 900405750 --jobs 2'"),
        claim("simulation-disks", f"{{muster}} simulate --disks --kept {DISK_SEEDS} --seed {{seed}} --schedules 16 --jobs 2"),
        claim("simulation-mixed-seeds", "sh -c '" + " && ".join(f"{{muster}} simulate {each}" for each in MIXED_SEEDS) + "'"),
        suite(SIMULATED, Level.CI),
        claim("sweeps", f"{{swift_test}} --experimental-maximum-parallelization-width 4 --filter {SWEEPS}", judge=ran_tests, has_long_form=True),
        claim("console", PYTHON + "serving/test_console.py {muster}"),
        claim("https-front", PYTHON + "serving/test_served_front.py {muster}"),
        claim("https-repairs", PYTHON + "serving/test_served_repairs.py {muster}"),
        claim("kafka-controllers", PYTHON + "kafka_controllers/test_kraft.py {muster}"),
        claim("kafka-protocol-story", PYTHON + "kafka_log/test_protocol.py {muster} Story", needs=KAFKA),
        claim("kafka-clients", PYTHON + "kafka_log/test_kafka.py {muster} ClientTests", needs=KAFKA),
        claim("serving", PYTHON + "serving/test_serve.py {muster}"),
        claim("gate-requests", PYTHON + "serving/test_gate_requests.py {muster}"),
        claim("https-agents", PYTHON + "serving/test_served_agents.py {muster} {build}/ClientService SQLiteTests"),
        claim("packaging", PYTHON + "installing/test_packaging.py {muster}"),
        claim("monitoring", PYTHON + "serving/test_monitoring.py {muster}"),
        claim("setup-command", PYTHON + "etcd/test_setup_command.py {muster}"),
        claim("benchmarks", "{build}/muster-benchmarks --divide 200", judge=printed_figures),
        claim("benchmarks-kafka", "{build}/muster-benchmarks --divide 2000 --long --brokers {kafka}", needs=KAFKA, judge=printed_figures),
        # It starts four Java processes at once, and its broker may not start on a busy machine.
        claim("demo-kafka", PYTHON + "kafka_controllers/test_kraft_demo.py {muster}", needs=KAFKA, lanes=4),
    ]


def of_stories() -> list[Step]:
    """Three clusters run at a time, and their evidence is valid for seconds. So these steps run before the others."""
    return [Step("etcd-stories", ETCD_STORIES, lanes=4), *(step for step in versions.own_steps("etcd") if step.lanes > 1)]


def of_installations() -> list[Step]:
    """Steps that build Muster again. If the tools cannot be installed, the step `image` says which are missing."""
    return [
        Step("image", f"sh -c 'scripts/setup --for test-package; exec {PYTHON}installing/test_image.py .build/image'", 7200),
        Step("released-programs", PYTHON + "fixtures/released.py", 7200),
        Step("kubernetes-etcd", IN_KUBERNETES + "test_etcd_chart.py .build/image/roots", after=("image",), lanes=2),
        Step("guide-kubernetes", IN_KUBERNETES + "test_chart_guide.py .build/image/roots", after=("image",), lanes=2),
        Step("kubernetes-gate", IN_KUBERNETES + "test_etcd_repairs.py .build/image/roots GateTests", after=("image",), lanes=2),
        Step("kubernetes-machines", IN_KUBERNETES + "test_etcd_repairs.py .build/image/roots MachineTests", after=("image",), lanes=2),
        Step("kubernetes-recovery", IN_KUBERNETES + "test_etcd_recovery.py .build/image/roots", after=("image",), lanes=2),
        Step("kubernetes-rendering", IN_KUBERNETES + "test_etcd_secrets.py .build/image/roots RenderingTests", after=("image",), lanes=2),
        Step("kubernetes-upgrade", IN_KUBERNETES + "test_etcd_secrets.py .build/image/roots UpgradeTests", after=("image", "released-programs"), lanes=2),
        Step("kubernetes-rabbitmq", IN_KUBERNETES + "test_rabbitmq_chart.py .build/image/roots", after=("image",), lanes=2),
        Step("debian-package", PYTHON + f"installing/test_deb.py {RELEASE_BUILD}", after=("image",)),
        Step("large-clusters", PYTHON + f"manager/test_large_clusters.py {RELEASE_BUILD}", after=("image",)),
    ]


def of_etcd() -> list[Step]:
    return [
        Step("etcd-systemd", PYTHON + "etcd/test_systemd_etcd.py {muster}"),
        Step("etcd-keeper-systemd", PYTHON + "etcd/test_systemd_keeper.py {muster}", after=WITH_RELEASES),
        Step("etcd-reboots", PYTHON + "etcd/test_systemd_reboots.py {muster}"),
        Step("https-etcd", PYTHON + "etcd/test_served_etcd.py {muster}"),
        Step("etcd-servers", PYTHON + "etcd/test_etcd_servers.py {muster}"),
        Step("etcd-operations", PYTHON + "etcd/test_operations.py {muster}"),
        Step("etcd-disks", PYTHON + "etcd/test_etcd_disks.py {muster}", without="keeps_everything_beside"),
        Step("etcd-returning-disks", PYTHON + "etcd/test_returning_disks.py {muster}"),
        Step("etcd-blame", PYTHON + "etcd/test_blame.py {muster}"),
        Step("etcd-watch", PYTHON + "etcd/test_etcd.py {muster}"),
        Step("etcd-health", PYTHON + "etcd/test_health.py {muster}"),
        *(step for step in versions.own_steps("etcd") if step.lanes == 1),
    ]


def of_kafka() -> list[Step]:
    return [
        Step("kafka-real-stops", PYTHON + "kafka_controllers/test_kraft_stops.py {muster}", needs=KAFKA, lanes=2),
        Step("kafka-real-controllers", PYTHON + "kafka_controllers/test_kraft_controllers.py {muster}", needs=KAFKA, lanes=2),
        Step("kafka-brokers-killed", PYTHON + "kafka_log/test_brokers.py {muster}", needs=KAFKA, has_long_form=True),
        Step("kafka-installations", PYTHON + "kafka_log/test_installation.py {muster}", needs=KAFKA),
        Step("kafka-protocol", PYTHON + "kafka_log/test_protocol.py {muster}", needs=KAFKA, without="Story"),
        Step("kafka-judgement", PYTHON + "kafka_log/test_judgement.py {muster}", needs=KAFKA),
        Step("kafka-services", PYTHON + "kafka_log/test_kafka_services.py {muster}", needs=KAFKA),
        Step("kafka-commands", "{swift_test} --experimental-maximum-parallelization-width 4 --filter "
             r"'^CommandTests[.](Health|History|HoldingBack|JoinStory|Keeping|Looking|Request|Sentence)Tests'",
             needs=KAFKA, environment={"MUSTER_TEST_LOG": "kafka"}, judge=ran_tests),
        Step("kafka-moving", PYTHON + "kafka_log/test_moving.py {muster}", needs=KAFKA),
        Step("kafka-neighbours", PYTHON + "kafka_log/test_neighbours.py {muster}", needs=KAFKA),
        Step("kafka-serving", PYTHON + "kafka_log/test_serve_kafka.py {muster}", needs=KAFKA),
        Step("https-kafka", PYTHON + "serving/test_served_agents.py {muster} {build}/ClientService KafkaTests", needs=KAFKA),
        Step("kafka-topics", PYTHON + "kafka_log/test_kafka.py {muster} TopicTests", needs=KAFKA),
        Step("kafka-sharing", PYTHON + "kafka_log/test_sharing.py {muster}", needs=KAFKA, without="killed"),
        Step("kafka-etcd-story", ETCD_STORIES + " two_of_five_are_lost", needs=KAFKA, environment={"MUSTER_TEST_STORY_LOG": "kafka://{kafka}"}),
        Step("kafka-stopped-for-ages", ETCD_STORIES + " the_broker_is_stopped_for_ages", needs=KAFKA),
        Step("kafka-own-store", PYTHON + "agent/test_own_agent.py {muster}", needs=KAFKA),
        Step("kafka-bad-batches", PYTHON + "kafka_log/test_bad_batches.py {muster}", needs=KAFKA),
        Step("kafka-packed", PYTHON + "kafka_log/test_distribution.py {kafka_home}/libs", needs=KAFKA),
        *versions.own_steps("kafka"),
    ]


def of_rabbitmq() -> list[Step]:
    return [
        Step("rabbitmq-story", PYTHON + "rabbitmq/test_rabbitmq.py {muster} BrokerTests"),
        Step("rabbitmq-identity", PYTHON + "rabbitmq/test_rabbit_identity.py {muster}", lanes=2, after=WITH_RELEASES),
        Step("demo-rabbitmq", PYTHON + "rabbitmq/test_rabbit_demo.py {muster}", lanes=2),
        Step("rabbitmq-upgrade", versions.launcher("on_conda_rabbitmq.py", "4.1.3 4.2.5", PYTHON + "rabbitmq/test_rabbit_upgrade.py {muster}")),
        Step("rabbitmq-stops", versions.launcher("on_conda_rabbitmq.py", "4.2.5", PYTHON + "rabbitmq/test_rabbit_stops.py {muster}"), lanes=2),
        Step("rabbitmq-copies", versions.launcher("on_conda_rabbitmq.py", "4.2.5", PYTHON + "rabbitmq/test_rabbit_copies.py {muster}"), lanes=2),
        Step("rabbitmq-copies-mnesia", PYTHON + "rabbitmq/test_rabbit_copies.py {muster}", lanes=2),
        Step("rabbitmq-partitions", PYTHON + "rabbitmq/test_rabbit_partitions.py {muster}", lanes=2),
        Step("rabbitmq-slow-link", versions.launcher("on_conda_rabbitmq.py", "4.2.5", PYTHON + "rabbitmq/test_rabbit_slow_link.py {muster}")),
        *versions.own_steps("rabbitmq"),
    ]


def of_installed_hooks() -> list[Step]:
    return [
        Step("nats-acceptance", NATS_COPIES + " AcceptanceTests"),
        Step("nats-copies", NATS_COPIES + " SlowLinkTests VolumeTests CountTests"),
        Step("nats-replaced-volume", NATS_COPIES + " ReplacedVolumeTests"),
        Step("nats-unreported", NATS_COPIES + " UnreportedStreamTests"),
        Step("nats-leftover", NATS_COPIES + " LeftoverTests"),
        Step("nats-setups", NATS_SETUPS + " SettingsTests RemovedServerTests"),
        Step("nats-consumers", NATS_SETUPS + " ManyConsumersTests", lanes=2),
        Step("nats-stops", ORDINARY_STOPS + " NatsTests"),
        Step("nats", ORDINARY_STORES + " NatsTests"),
        Step("nats-systemd", PYTHON + "agent/test_systemd_nats.py {muster}"),
        Step("zookeeper-setups", PYTHON + "agent/test_zookeeper_setups.py {muster}"),
        Step("zookeeper-catching-up", PYTHON + "agent/test_zookeeper_catching_up.py {muster}"),
        Step("zookeeper-stops", ORDINARY_STOPS + " ZooKeeperTests"),
        Step("zookeeper", ORDINARY_STORES + " ZooKeeperTests"),
        *versions.own_steps("nats"),
        *versions.own_steps("zookeeper"),
    ]


def of_muster() -> list[Step]:
    return [
        *(Step(f"rolling-upgrade-{number}", PYTHON + f"manager/test_released.py {{muster}} {number}", lanes=2, after=WITH_RELEASES)
          for number in released.RELEASES),
        Step("external-package", PYTHON + "installing/test_external_package.py {muster}", lanes=2),
        *(guide(name, Level.ALL) for name in SCENES if name not in FIRST_TASKS),
        Step("only-observing", ONLY_OBSERVING + " EtcdTests RabbitTests NatsTests ZooKeeperTests"),
        Step("only-observing-kafka", ONLY_OBSERVING + " KafkaTests", needs=KAFKA),
        Step("agents", PYTHON + "agent/test_agent_input.py {muster}"),
        Step("hook-mistakes", PYTHON + "agent/test_own_store.py {muster} -k each_of_ten_mistakes -k three_founders"),
        Step("managers-killed", PYTHON + "manager/test_managers.py {muster} {build}/EmbeddedManager", has_long_form=True),
        Step("managers-killed-in-steps", PYTHON + "manager/test_steps.py {muster}"),
    ]


def of_trials() -> list[Step]:
    return [
        *(Step(f"trial-{engine}", trial(engine, "1", minutes=3), needs=needs, lanes=2) for engine, needs in TRIED.items() if engine != "etcd"),
        *(Step(f"cut-link-{engine}", f"{PYTHON}trial/test_cut_link.py {{muster}} {engine}", needs=needs) for engine, needs in TRIED.items()),
    ]


def combined_modes() -> list[tuple[tuple[str, ...], int]]:
    """Combinations of the simulator's modes, each with a number of schedules.

    Four modes describe the world, and run in every combination. The others add one kind of actor, and run beside each other mode.
    """
    placements, actors = ("placed", "bad-nodes"), ("stops", "copies", "disks", "liars")
    worlds = [tuple(filter(None, each)) for each in itertools.product(("", "rough"), ("", *placements), ("", "weak"))]
    pairs = [*itertools.product(("rough", *placements, "weak"), actors), *itertools.combinations(actors, 2)]
    return [(modes, 5000) for modes in worlds if len(modes) > 1] + [(modes, 1000) for modes in pairs]


def of_searches() -> list[Step]:
    return [
        *(search(f"trial-long-{engine}", trial(engine, "{seed}", minutes=12), 1800, needs=needs) for engine, needs in TRIED.items()),
        search("trial-known-faults", PYTHON + "trial/known_faults.py", 7200),
        search("simulation-long", simulation(100_000), 7200, judge=reach.ordinary),
        search("simulation-placed", f"{simulation(10_000)} --placed", 3600),
        search("simulation-bad-nodes", f"{simulation(10_000)} --bad-nodes", 3600),
        search("simulation-weak", f"{simulation(10_000)} --weak", 3600),
        search("simulation-many-copies", "{muster} simulate --copies --seed {seed} --schedules 5000 --jobs 2", 3600),
        search("simulation-many-stops", "{muster} simulate --stops --seed {seed} --schedules 20000 --jobs 2", 7200),
        search("simulation-many-liars", "{muster} simulate --liars --seed {seed} --schedules 5000 --jobs 2", 3600),
        search("simulation-many-disks", "{muster} simulate --disks --seed {seed} --schedules 5000 --jobs 2", 3600),
        *(search(f"simulation-{'-'.join(modes)}", f"{{muster}} simulate --{' --'.join(modes)} --seed {{seed}} --schedules {count} --jobs 2", 3600)
          for modes, count in combined_modes()),
        search("simulation-rough", simulation(10_000, rough=True), 3600, judge=reach.rough),
        search("deliberate-bugs", PYTHON + "manager/test_deliberate_bugs.py {work}/bugs", 1800),
        search("generated-documents", PYTHON + "project/generate.py --seed {seed} {work}/generated {swift_test} "
               "--filter ^MusterWireTests[.]GeneratedDocument", 900, judge=ran_tests),
        search("damaged-logs", PYTHON + "manager/test_damage.py {muster} --variants 1000 --seed {seed}", 900),
        search("specification", PYTHON + "manager/test_specification.py {tla_home}/tlc", 1800, needs=("TLA_HOME",)),
        search("fuzz", "{build}/muster-fuzz --inputs 1000000 --jobs 2 --seed {seed}", 900),
        search("fuzz-coverage", "scripts/fuzz --runs 1000000 --seed {seed}", 1800),
    ]


def steps() -> list[Step]:
    # The steps of etcd and of Muster itself mostly wait, so they run beside the long builds. Kafka has the shortest steps, which fill the end.
    long = [*of_stories(), *of_installations(), *of_etcd(), *of_muster(), *of_installed_hooks(), *of_rabbitmq(), *of_trials(), *of_kafka()]
    return [versions.checked(step) for step in (*of_every_run(), *of_claims(), *long, *of_searches())]
