"""Locks, and the wait for one. docs/guides/locks.md tells what they promise."""

from __future__ import annotations

import struct
import time
from typing import TYPE_CHECKING, Optional

from . import arguments
from .arguments import Text
from .errors import ApexError, HistoryGoneError, word_of
from .renewals import Renewals
from .transaction import Transaction
from .watch import Watch

if TYPE_CHECKING:
    from .client import ApexClient

#: A lock's value is a magic number and tickets: token, time to live, when it expires.
MAGIC_BYTES, TICKET = 4, struct.Struct(">QQQ")


class Lock:
    """A lock that this client holds; see :meth:`ApexClient.lock`. The client renews it until it is closed.

    A process can stand still for longer than the lock's time to live, and then another one gets the lock. No check in
    the process can prevent that. So write through :meth:`fenced`: the server refuses these writes when the lock is
    lost. The lock belongs to no thread, and is not reentrant.

    :ivar name: the key in which the server keeps the lock's queue
    :ivar token: higher than that of each earlier holder. Give it to other systems, and let them refuse a lower one
        than they have seen.
    :ivar lost: a ``threading.Event``. It is set when the lock is gone without :meth:`close`, or may be because no
        renewal was confirmed in time. It is then not renewed any more.
    """

    def __init__(self, client: ApexClient, name: Text, token: int, renewals: Renewals) -> None:
        """A ticket, which may still wait."""
        self.name, self.token, self.lost = name, token, renewals.lost
        self._client = client
        self._renewals = renewals
        self._renewal = Transaction().renew_ticket(name, token)
        renewals.begin(self._renewal)

    def __enter__(self) -> Lock:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def fenced(self) -> ApexClient:
        """A client whose writes are applied only while this lock is held."""
        return self._client._fenced(self.name, self.token, self._renewals.era)

    def close(self) -> None:
        """Gives the lock to the next in line. If the cluster does not answer, the client goes on trying."""
        self._renewals.release(Transaction().drop_ticket(self.name, self.token))

    def _await_turn(self, time_to_live: float, give_up_at: float) -> bool:
        """False if the ticket is lost, or if the time is over first."""
        while True:
            try:
                with self._client._watch_ticket(self.name, self.token) as watch:
                    return self._follow(watch, time_to_live, give_up_at)
            except HistoryGoneError:
                pass  # the next watch begins with the present queue

    def _follow(self, watch: Watch, time_to_live: float, give_up_at: float) -> bool:
        """The watch shows when an earlier ticket leaves. If it expires instead, nothing changes. So this asks then."""
        ask_at = time.monotonic()  # the holder may have left before the watch began
        asked_end = None
        while self._renewals.is_alive() and time.monotonic() < give_up_at:
            if time.monotonic() >= ask_at:
                try:
                    ticket = self._client.transact(self._renewal).results[0]
                    if not ticket.found or not ticket.number:
                        return ticket.found
                    ask_at = time.monotonic() + ticket.number / 1000
                except ApexError as error:
                    if self._renewals.era.is_over:
                        return False
                    if word_of(error) in ("CLOSED", "FENCED", "NOT_A_LOCK"):
                        raise
                    ask_at = time.monotonic() + min(1, time_to_live / 20)
            try:
                event = watch.next(min(min(ask_at, give_up_at) - time.monotonic(), time_to_live / 3))
            except ApexError as error:
                if word_of(error) != "NO_LEADER":
                    raise
                continue
            if event is not None:
                end = _others_end(event.value, self.token)
                if end == 0:
                    return True
                if end not in (None, asked_end):  # asking is a write
                    asked_end, ask_at = end, time.monotonic()
        return False


def _others_end(queue: bytes, token: int) -> Optional[int]:
    """The log time at which the earlier tickets expire; None if that is after this ticket's next renewal.

    It is 0 for the first ticket, and -1 if the ticket is gone.
    """
    end = 0
    if queue.startswith(b"lock") and len(queue) % TICKET.size == MAGIC_BYTES:
        for each, time_to_live, expiry in TICKET.iter_unpack(queue[MAGIC_BYTES:]):
            if each == token:
                return end if expiry - end > time_to_live * 2 // 3 else None
            end = max(end, expiry)
    return -1


def acquire(client: ApexClient, name: Text, time_to_live: float, patience: float) -> Optional[Lock]:
    """A ticket that is lost while it waits is replaced by a new one, at the end of the queue."""
    give_up_at = time.monotonic() + patience
    while True:
        renewals = Renewals(client, time_to_live)
        # One who does not wait takes a ticket only for a free lock: it would be in the way of others.
        request = Transaction() if patience > 0 else Transaction().if_absent(name)
        request.take_ticket(name, time_to_live)
        request.otherwise().renew_ticket(name, arguments.MOST_NUMBER)  # finds nothing, but fails if it is no lock
        succeeded, (ticket,) = client.transact(request)
        if not succeeded:
            return None
        lock, holds = Lock(client, name, ticket.version, renewals), False
        try:
            holds = (not ticket.number or lock._await_turn(time_to_live, give_up_at)) and renewals.is_alive()
        finally:
            if not holds:
                lock.close()
        if holds:
            return lock
        if time.monotonic() >= give_up_at:
            return None
