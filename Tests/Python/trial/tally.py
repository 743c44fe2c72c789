"""Counts the cases of a trial, so that a pass shows how much was checked."""
import collections
import threading

SUBJECTS = ("permits", "stops by hooks", "changes of voters", "acknowledged writes", "attempts to write", "stores at the end", "consumers")


class Tally:
    def __init__(self):
        self.judged: collections.Counter[str] = collections.Counter()
        # For each subject, the number of cases with each excuse.
        self.excused = {subject: collections.Counter() for subject in SUBJECTS}
        self.lock = threading.Lock()

    def count(self, subject: str, excuse: str | None = None, cases: int = 1) -> None:
        """A case without an excuse is judged, whether it passes or fails."""
        with self.lock:
            if excuse is None:
                self.judged[subject] += cases
            elif cases:
                self.excused[subject][excuse] += cases

    def line(self, subject: str) -> str:
        excused = self.excused[subject]
        totals = f"{subject}: {self.judged[subject]} judged, {excused.total()} excused"
        reasons = ", ".join(f"{excuse}: {cases}" for excuse, cases in excused.most_common())
        return f"{totals} ({reasons})" if reasons else totals

    def __str__(self) -> str:
        with self.lock:
            return "\n".join(self.line(subject) for subject in SUBJECTS)
