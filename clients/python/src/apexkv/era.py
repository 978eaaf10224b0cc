"""The time that a client spends with one cluster."""

import threading

#: The error of a request whose era is over.
OVER = "FENCED: the lock or lease is of a cluster that has been replaced"


class Era:
    """Another cluster may give out the same tokens and lease ids. So a request with one is sent only within its era.

    Any thread may use it.
    """

    def __init__(self) -> None:
        self.is_over = False
        self._events: dict[threading.Event, None] = {}

    def set_when_over(self, event: threading.Event) -> None:
        self._events[event] = None
        if self.is_over:
            event.set()

    def forget(self, event: threading.Event) -> None:
        self._events.pop(event, None)

    def end(self) -> None:
        self.is_over = True
        for event in self._events.copy():
            event.set()
