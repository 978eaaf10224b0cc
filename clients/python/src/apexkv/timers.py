"""The core's clock, its timers, and the pauses between tries. Times are in seconds."""

from __future__ import annotations

import heapq
import itertools
import random
from typing import Any, Callable, List, Optional, Protocol, Tuple, TypeVar

from .state import NEVER

#: A node whose last connection failed rests about this long at most, and so does a request between tries.
LONGEST_PAUSE = 0.32
SHORTEST_PAUSE = 0.005


class Sleeper(Protocol):
    """Has one timer. To cancel it, set ``due`` to None."""

    due: Optional[float]


S = TypeVar("S", bound=Sleeper)


class Timers:
    def __init__(self, luck: random.Random) -> None:
        self.now = 0.0  # by a monotonic clock; the driver sets it before each input
        self._luck = luck
        self._heap: List[Tuple[float, int, Any, Callable[[Any], None]]] = []
        self._order = itertools.count()

    def set(self, sleeper: S, due: float, wake: Callable[[S], None]) -> None:
        sleeper.due = due
        if due < NEVER:
            heapq.heappush(self._heap, (due, next(self._order), sleeper, wake))

    def after_pause(self, tries: int) -> float:
        """When the pause after so many failed tries ends. It is about twice as long each time."""
        mean = min(SHORTEST_PAUSE * 2.0 ** min(tries - 1, 16), LONGEST_PAUSE)
        return self.now + mean * self._luck.uniform(0.5, 1.5)

    def next_deadline(self) -> Optional[float]:
        while self._heap and self._heap[0][2].due != self._heap[0][0]:
            heapq.heappop(self._heap)
        return self._heap[0][0] if self._heap else None

    def fire(self) -> None:
        """Wakes those whose time has come, in order."""
        while self._heap and self._heap[0][0] <= self.now:
            due, _, sleeper, wake = heapq.heappop(self._heap)
            if sleeper.due == due:  # else it was set anew
                sleeper.due = None
                wake(sleeper)
