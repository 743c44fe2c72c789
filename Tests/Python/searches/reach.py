"""Checks the tables of `scripts/simulate`: whether its schedules reached the expected situations.

A simulation without errors proves little if the faults no longer occur in critical situations.
"""
import pathlib
import re
from typing import Optional

TESTS = pathlib.Path(__file__).resolve().parents[2]
# The situations are columns in the table of faults. Ordinary schedules reach only the common ones.
COMMON, ALL = (1, 2, 3, 4, 5, 6, 11), tuple(range(1, 12))


def missed(output: str, columns: tuple[int, ...]) -> Optional[str]:
    """The faults that never occurred in one of these situations."""
    table = re.search(r"(?ms)^faults by situation.*?(?=^failures|\Z)", output)
    rows = [line.split() for line in table.group().splitlines()] if table else []
    rows = [row for row in rows if len(row) == 12 and row[1] != "what"]
    if len(rows) < 23:
        return f"the table of faults has {len(rows)} rows, not one for each kind of fault"
    names = [row[0] for row in rows if any(row[column] == "0" for column in columns)]
    return f"these faults met too few situations: {', '.join(names)}" if names else None


def unreached(*outputs: str) -> Optional[str]:
    """The listed events, refusals and branches that no schedule reached."""
    wanted = set((TESTS / "simulated-reached.txt").read_text().splitlines())
    counted = re.findall(r"(?m)^(.*\S) +([1-9]\d*)(?: +-)?$", "\n".join(outputs))
    left = sorted(wanted - {name for name, _ in counted})
    return f"no schedule reached: {', '.join(left)}" if left else None
