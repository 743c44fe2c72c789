"""Tells a lasting failure of writes from an election, or from a client's bad luck."""
SECONDS_MIN = 60
# A client also tries servers that are no members, so a few failures in a row mean nothing.
FAILURES_MIN = 20


class Outage:
    """An unbroken series of failed writes."""

    def __init__(self):
        self.failures: list[float] = []

    def note_failure(self, at: float) -> None:
        self.failures.append(at)

    def end(self) -> None:
        self.failures.clear()

    @property
    def seconds(self) -> float:
        return self.failures[-1] - self.failures[0] if self.failures else 0

    @property
    def is_lasting(self) -> bool:
        return len(self.failures) >= FAILURES_MIN and self.seconds >= SECONDS_MIN
