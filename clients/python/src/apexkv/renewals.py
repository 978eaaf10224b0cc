"""Keeps a lease, or the ticket of a lock, alive."""

from __future__ import annotations

import copy
import threading
import time
from concurrent import futures
from typing import TYPE_CHECKING

from . import forks
from .errors import ApexError, FencedError, word_of
from .transaction import Transaction, TransactionResult

if TYPE_CHECKING:
    from .client import ApexClient

#: A shorter time to live would not outlast an election.
LEAST_SECONDS, MOST_SECONDS = 0.1, 86_400

RELEASE_PAUSE_SECONDS = 1.0


class Renewals:
    """A thread renews the thing after each third of its time to live.

    The server lets it live for at least 10/11 of that time after a renewal was sent. So it counts as lost 9/10 of that
    time after the sending of the last renewal that was confirmed.
    """

    def __init__(self, client: ApexClient, time_to_live: float) -> None:
        """Make it just before the first request is sent."""
        if not LEAST_SECONDS <= time_to_live <= MOST_SECONDS:
            raise ValueError("the time to live of a lease or lock is 0.1 seconds to a day, not %r" % time_to_live)
        self.lost = threading.Event()
        self.era = client._era()  # of the cluster that answers the first request
        self._client = client
        self._time_to_live = time_to_live
        self._confirmed_at = time.monotonic()  # when that request was sent
        self._stopped = threading.Event()
        forks.register(self)

    def begin(self, renewal: Transaction) -> None:
        """The first request was answered. The first result of a renewal tells whether the thing was found."""
        self.era = self._client._era()
        self.era.set_when_over(self.lost)
        renewal._within(self.era)._is_renewal = True
        threading.Thread(target=self._run, args=(renewal,), name="apexkv-renewals", daemon=True).start()

    def is_alive(self) -> bool:
        """Unlike ``lost``, it does not depend on when the thread runs."""
        return self._seconds_left() > 0 and not self.lost.is_set()

    def release(self, ending: Transaction) -> None:
        """Stops, and sends the request that ends the thing. If that has no answer, a thread goes on trying."""
        if not self._stopped.is_set():
            self._stopped.set()
            self.era.forget(self.lost)
            if not self._ends(ending._within(self.era)):
                threading.Thread(target=self._insist, args=(ending,), name="apexkv-release", daemon=True).start()

    def after_fork(self) -> None:
        """In the child: the thing stays with the parent. So it is lost here, and ``release`` does nothing."""
        if not self._stopped.is_set():
            for event in self._stopped, self.lost:
                threading.Event.__init__(event)  # a thread of the parent may have held its lock
                event.set()

    def _seconds_left(self) -> float:
        return self._confirmed_at + 0.9 * self._time_to_live - time.monotonic()

    def _run(self, renewal: Transaction) -> None:
        try:
            self._renew_until_end(renewal)
        finally:
            self.era.forget(self.lost)
            if not self._stopped.is_set():
                self.lost.set()

    def _renew_until_end(self, renewal: Transaction) -> None:
        pause = self._confirmed_at + self._time_to_live / 3 - time.monotonic()
        while not self._stopped.wait(min(pause, self._seconds_left())) and self._seconds_left() > 0:
            sent_at = time.monotonic()
            try:
                if not self._hedged(renewal).results[0].found:
                    return
                self._confirmed_at = sent_at
                pause = sent_at + self._time_to_live / 3 - time.monotonic()
            except (ApexError, TimeoutError) as error:
                if _is_final(error):
                    return
                pause = self._time_to_live / 20

    def _hedged(self, renewal: Transaction) -> TransactionResult:
        """A connection may hang for longer than the thing lives. So a late renewal is also sent on a new one."""
        pending = [self._client.transact_async(renewal)]
        if not futures.wait(pending, min(self._time_to_live / 6, self._seconds_left())).done:
            hedge = copy.copy(renewal)
            hedge._is_hedge = True
            pending.append(self._client.transact_async(hedge))
        return next(futures.as_completed(pending, self._seconds_left())).result()

    def _insist(self, ending: Transaction) -> None:
        give_up_at = time.monotonic() + self._time_to_live  # then it has expired anyway
        while time.monotonic() + RELEASE_PAUSE_SECONDS < give_up_at:
            time.sleep(RELEASE_PAUSE_SECONDS)
            if self._ends(ending):
                return

    def _ends(self, ending: Transaction) -> bool:
        """False if another try may help."""
        try:
            self._client._unfenced().transact(ending)  # it must also end if an outer lock has ended before it
            return True
        except ApexError as error:
            return _is_final(error)


def _is_final(error: Exception) -> bool:
    return isinstance(error, FencedError) or word_of(error) == "CLOSED"
