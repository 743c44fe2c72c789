"""What reading costs when a list, its neighbours or its past are large. See wide_figures."""
import itertools
import json
import pathlib
import statistics

from benchmarks.measured_log import MeasuredLog, joins, visits

SMALL_QUESTIONS = (("status",), ("why", "n2"), ("follow", "--once"))


def median_milliseconds(log: MeasuredLog, *words: str) -> float:
    return 1000 * statistics.median(log.run(*words, "--cluster", "small").seconds for _ in range(3))


def row(figure: str, value: float, baseline: float) -> str:
    return f"| {figure} | {value:.0f} ms | {baseline:.0f} ms | {value / baseline:.1f} |"


def compare_small_list(log: MeasuredLog, baselines: list[float], situation: str) -> list[str]:
    return [row(f"{situation}: `{' '.join(words)}`", median_milliseconds(log, *words), baseline)
            for words, baseline in zip(SMALL_QUESTIONS, baselines, strict=True)]


def measure_large_list(log: MeasuredLog, members: int) -> list[str]:
    log.grow(joins("large", range(1, members + 1)))
    rows = []
    for command in "status", "members", "verify":
        cost = log.run(command, "--cluster", "large")
        rows.append(f"`{command}` | {cost.seconds:.2f} s | {cost.megabytes} MB |")
    counted = json.loads(log.run("clusters", "--cluster", "large", "-o", "json").output)["clusters"][0]["members"]
    if counted != members:
        raise RuntimeError(f"the list has {counted} members instead of {members}")
    return rows


def measure(program: pathlib.Path, brokers: dict[str, str | None], divisor: int) -> None:
    members, visitors = 100_000 // divisor, 50_000 // divisor
    of_large, of_small = [], []
    for backend, broker in brokers.items():
        with MeasuredLog(program, broker) as log:
            log.grow(joins("small", range(1, 4)))
            new = [median_milliseconds(log, *words) for words in SMALL_QUESTIONS]
            of_large += [f"| {backend}: {each}" for each in measure_large_list(log, members)]
            log.grow(itertools.chain.from_iterable(joins(f"other{number}", range(1, members + 1)) for number in range(4)))
            of_small += compare_small_list(log, new, f"{backend}, {10 * members} decisions of other lists after its own")
            log.grow(joins("small", range(4, 5)))
            of_small += compare_small_list(log, new, f"{backend}, the same between its own")
    with MeasuredLog(program, None) as log:
        log.grow(joins("small", range(1, 4)))
        baseline = median_milliseconds(log, "status")
        log.grow(visits("small", range(4, 4 + visitors)))
        of_small.append(row(f"SQLite, {visitors} nodes have come and gone: `status`", median_milliseconds(log, "status"), baseline))
    print(f"| a list of {members} | time | peak memory |", "|---|---|---|", *of_large, "", sep="\n")
    print("| a small list | value | in a new log | ratio |", "|---|---|---|---|", *of_small, "", sep="\n")
