"""The core's clock, its timers, and the pauses between tries. Times are in seconds."""

from __future__ import annotations

import heapq
import itertools
import random
from typing import Any, Callable, Dict, List, Optional, Tuple, TypeVar

from .state import NEVER

#: A node whose last connection failed rests about this long at most, and so does a request between tries.
LONGEST_PAUSE = 0.32
SHORTEST_PAUSE = 0.005

S = TypeVar("S")


class Timers:
    """Any object can have one timer. A timer that is cancelled does not keep its object in memory."""

    def __init__(self, luck: random.Random) -> None:
        self.now = 0.0  # by a monotonic clock; the driver sets it before each input
        self._luck = luck
        self._heap: List[Tuple[float, int]] = []  # when, and the timer's number; of cancelled ones too
        self._by_number: Dict[int, Tuple[Any, Callable[[Any], None]]] = {}
        self._number_of: Dict[object, int] = {}
        self._numbers = itertools.count()

    def set(self, sleeper: S, due: float, wake: Callable[[S], None]) -> None:
        """Replaces the timer that it had."""
        self.cancel(sleeper)
        if due < NEVER:
            number = self._number_of[sleeper] = next(self._numbers)
            self._by_number[number] = sleeper, wake
            heapq.heappush(self._heap, (due, number))
            if len(self._heap) > 2 * len(self._by_number) + 64:
                self._heap = sorted(entry for entry in self._heap if entry[1] in self._by_number)

    def cancel(self, sleeper: object) -> None:
        if sleeper in self._number_of:
            del self._by_number[self._number_of.pop(sleeper)]

    def after_pause(self, tries: int, factor: int = 1) -> float:
        """When the pause after so many failed tries ends. It is about twice as long each time."""
        mean = min(SHORTEST_PAUSE * 2.0 ** min(tries - 1, 16), LONGEST_PAUSE)
        return self.now + factor * mean * self._luck.uniform(0.5, 1.5)

    def next_deadline(self) -> Optional[float]:
        while self._heap and self._heap[0][1] not in self._by_number:
            heapq.heappop(self._heap)
        return self._heap[0][0] if self._heap else None

    def fire(self) -> None:
        """Wakes those whose time has come, in order."""
        while self._heap and self._heap[0][0] <= self.now:
            _, number = heapq.heappop(self._heap)
            if number in self._by_number:
                sleeper, wake = self._by_number[number]
                self.cancel(sleeper)
                wake(sleeper)
