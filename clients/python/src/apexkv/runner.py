"""Starts a client's thread when it is first needed, and again in the child of a fork. It ends with the client."""

from __future__ import annotations

import threading
import weakref
from typing import List, Optional

from . import forks
from .loop import Loop
from .state import Settings


class Runner:
    def __init__(self, seeds: List[str], settings: Settings) -> None:
        self.settings = settings
        self._seeds = seeds
        self._loop: Optional[Loop] = None
        self._making = threading.RLock()  # a signal handler may interrupt its holder
        forks.register(self)

    def loop(self) -> Loop:
        loop = self._loop
        if loop is None:
            with self._making:
                started = self._loop or self._start()
                loop = self._loop = self._loop or started  # such a handler may have made one, and closed it
        return loop

    def _start(self) -> Loop:
        loop = Loop(self._seeds, self.settings)
        weakref.finalize(self, loop.drop).atexit = False  # exit handlers may still use the client
        return loop

    def after_fork(self) -> None:
        """In the child: the thread and the connections stay with the parent, and perhaps somebody held the lock."""
        self._making = threading.RLock()
        loop = self._loop
        if loop is not None and loop.is_running:
            self._loop = None
            loop.forget()
