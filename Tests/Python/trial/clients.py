"""The clients of the engine. They write all the time, and remember what was acknowledged."""
import contextlib
import dataclasses
import http.client
import itertools
import math
import random
import threading
import time
from collections.abc import Callable

from trial.installation import Installation
from trial.machines import Disk, Machine

# What an adapter raises if a server does not serve.
NO_ANSWER = (OSError, http.client.HTTPException, KeyError, ValueError)


@dataclasses.dataclass
class Store:
    name: str
    # For a single copy: the machine and its disk.
    home: tuple[Machine, Disk] | None = None
    # When each key was acknowledged.
    keys: dict[str, float] = dataclasses.field(default_factory=dict)
    is_given_up: bool = False
    # A person has accepted the loss of the writes up to this time. It is infinite while that request may still be at work.
    risked_until: float | None = None
    # The position of each consumer. Consumers read only once, because further reading would hide that one has begun again.
    positions: dict[str, int] | None = None
    is_consumed: bool = False
    are_consumers_given_up: bool = False

    @property
    def owed_keys(self) -> set[str]:
        """The acknowledged keys that nobody has given up."""
        if self.is_given_up:
            return set()
        return {key for key, at in list(self.keys.items()) if self.risked_until is None or at > self.risked_until}

    @property
    def is_excused(self) -> bool:
        """Whether a fault has taken its only disk, or a person has given it up."""
        return self.is_given_up or (self.home is not None and self.home[0].disk is not self.home[1])

    @property
    def excuse_for_absence(self) -> str | None:
        """Why the engine need not have this store; None if it must."""
        if self.is_excused:
            return "transient or given up" if self.is_given_up else "only disk lost"
        if not self.keys:
            return "never written"
        return None if self.owed_keys else "risk accepted"

    @property
    def excuse_for_consumers(self) -> str | None:
        is_risked = self.are_consumers_given_up or self.risked_until is not None
        return self.excuse_for_absence or ("risk accepted" if is_risked else None)

    def harms_to_consumers(self, present: dict[str, int]) -> list[str]:
        """A sentence for each consumer that is missing from the present positions, or has moved."""
        harms = []
        for name, position in (self.positions or {}).items():
            if name not in present:
                harms.append(f"the consumer {name} of {self.name} is gone")
            elif present[name] != position:
                harms.append(f"the consumer {name} of {self.name} has moved from message {position} to {present[name]}")
        return harms


class Clients:
    def __init__(self, installation: Installation, chance: random.Random):
        self.installation, self.engine, self.chance = installation, installation.engine, chance
        self.stores: list[Store] = []
        # The stores whose deletion is not confirmed yet.
        self.deletions: list[str] = []
        self.numbers = itertools.count(1)
        self.serving: list[Machine] = []
        self.looked = 0.0
        # The kinds of the stores that are never deleted. They are the first in `stores`.
        self.lasting = ["replicated", *["single"] * chance.choice((0, 1, 2) if "single" in self.engine.kinds else (0,))]

    def server(self) -> Machine:
        """A machine whose server was there a moment ago."""
        machines = self.installation.machines
        if time.monotonic() - self.looked > 2:
            self.serving, self.looked = [each for each in machines if each.processes(self.engine.program)], time.monotonic()
        return self.chance.choice(self.serving or machines)

    def create(self, kind: str) -> Store:
        name, disks = f"{kind}{next(self.numbers)}", {each: each.disk for each in self.installation.machines}
        home = self.installation.machine(self.engine.create(self.server(), name, kind) or "")
        self.stores.append(Store(name, home and (home, disks[home]), is_given_up=kind == "transient"))
        if len(self.engine.kinds) > 1:
            self.installation.timeline.note("client", f"creates {name}" + (f" on {home}" if home else ""))
        return self.stores[-1]

    def write(self, store: Store, size: int = 0) -> None:
        key = f"k{next(self.numbers)}"
        self.engine.write(self.server(), store.name, key, "x" * size)
        store.keys[key] = time.monotonic()

    def fill(self) -> bool:
        """Works towards so much data that a copy over a slow link takes a minute. Returns whether it is there."""
        with contextlib.suppress(*NO_ANSWER):
            for kind in self.lasting[len(self.stores):]:
                self.create(kind)
            while len(self.stores[0].keys) < 40:
                self.write(self.stores[0], 250_000)
            return True
        return False

    def end_risks(self) -> None:
        """No request is at work any more, so later writes have to stay."""
        for store in list(self.stores):
            if store.risked_until == math.inf:
                store.risked_until = time.monotonic()

    def keep_writing(self, is_over: threading.Event, note_attempt: Callable[[Store, Exception | None], None]) -> None:
        failures = 0
        while not is_over.wait(0.2):
            store = self.stores[0] if self.chance.random() < 0.6 else self.chance.choice(self.stores)
            try:
                self.write(store)
            except NO_ANSWER as error:
                note_attempt(store, error)
                failures += 1
                if failures == 8:
                    self.installation.timeline.note("client", f"eight writes in a row have failed: {error}")
            else:
                note_attempt(store, None)
                failures = 0

    def consume(self) -> None:
        """A position is noted one round after the acknowledgement, because NATS confirms that before it has replicated it."""
        for store in list(self.stores):
            with contextlib.suppress(*NO_ANSWER):
                if store.is_consumed and store.positions is None:
                    store.positions = self.engine.positions(self.server(), store.name)
                elif not store.is_consumed and not store.excuse_for_consumers:
                    self.engine.consume(self.server(), store.name)
                    store.is_consumed = True

    def shows_loss(self, store: Store) -> bool:
        if (owed := store.owed_keys) and owed - self.engine.read(self.server(), store.name):
            return True
        if not store.positions or store.excuse_for_consumers:
            return False
        return bool(store.harms_to_consumers(self.engine.positions(self.server(), store.name)))

    def keep_consuming(self, is_over: threading.Event) -> None:
        while not is_over.wait(5):
            self.consume()

    def come_and_go(self, is_over: threading.Event) -> None:
        while len(self.engine.kinds) > 1 and not is_over.wait(self.chance.uniform(5, 25)):
            self.repeat_deletions()
            with contextlib.suppress(*NO_ANSWER):
                if len(self.stores) < len(self.lasting) + 2 or self.chance.random() < 0.5:
                    self.write(self.create(self.chance.choice(self.engine.kinds)))
                    continue
                store = self.chance.choice(self.stores[len(self.lasting):])
                # The deletion would hide a loss, so such a store stays for the judge.
                if self.shows_loss(store):
                    continue
                self.stores.remove(store)
                self.installation.timeline.note("client", f"deletes {store.name}")
                self.installation.deleted.add(store.name)
                self.deletions.append(store.name)
                self.repeat_deletions()

    def repeat_deletions(self) -> None:
        for name in list(self.deletions):
            with contextlib.suppress(*NO_ANSWER):
                self.engine.delete(self.server(), name)
                self.deletions.remove(name)
