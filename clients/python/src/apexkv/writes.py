"""Writes go under a *session* of their group: it remembers the answers, so a write sent again is applied once."""

from __future__ import annotations

import functools
import struct
from typing import TYPE_CHECKING, List

from . import wire
from .errors import UnknownOutcomeError
from .state import Call, Session

if TYPE_CHECKING:
    from .core import Core

#: Cached results count against the caller's quota. A session that pins long ones is closed if no write follows.
PINNING_SECONDS = 1.0


class Writes:
    def __init__(self, core: Core) -> None:
        self._core = core

    def add(self, call: Call) -> None:
        self._core.groups[call.group].queued[call] = None
        self._pump(call.group)

    def withdraw(self, call: Call) -> None:
        """It has ended, or goes to another group. So its session has room for the next write."""
        if call.is_write and call.group:
            self._core.groups[call.group].queued.pop(call, None)
            if call.session is not None:
                took = 0 if call.first_sent_at is None else self._core.timers.now - call.first_sent_at
                call.session.settle(call)
                call.session.adapt_limit(call.may_be_applied or took > self._core.settings.attempt_timeout / 2)
                self._pump(call.group)
                if call.session.pins_results:
                    close = functools.partial(self._close_if_pinning, call.group)
                    self._core.timers.set(call.session, self._core.timers.now + PINNING_SECONDS, close)

    def _close_if_pinning(self, number: int, session: Session) -> None:
        group = self._core.groups.get(number)
        if group is not None and group.session is session and session.pins_results:
            group.session = None
            call = Call(wire.CLOSE_SESSION, struct.pack(">QQ", number, session.id), named_group=number)
            call.eras = [self._core.era]
            self._core.submit(call)

    def opened(self, opening: Call, answer: wire.Answer) -> None:
        identity, window, time_to_live = wire.session(answer.payload)
        group = self._core.groups[opening.group]
        if group.opening is opening:
            group.opening = None
            window = min(window, self._core.settings.window)
            group.session = Session(identity, window, time_to_live, opening.first_sent_at or self._core.timers.now)
            self._pump(opening.group)

    def abandon(self, opening: Call) -> List[Call]:
        """No session comes of this request. Returns the writes that waited for it."""
        group = self._core.groups[opening.group]
        group.opening = None
        waiting, group.queued = group.queued, {}
        return list(waiting)

    def expired(self, call: Call, message: str) -> None:
        """It goes under a new session, unless it may be applied. Other writes of its session get their own answers."""
        group = self._core.groups[call.group]
        if group.session is call.session:
            group.session = None
        if call.may_be_applied:
            self._core.end(call, UnknownOutcomeError(message))
        else:
            self.withdraw(call)
            call.session = None
            self.add(call)

    def close(self) -> None:
        """Says farewell to the sessions, and waits for no answer."""
        for number, group in self._core.groups.items():
            leader, session = group.leader, group.session
            if session is not None and leader is not None and leader.connected:
                self._core.links.send_frame(leader, wire.CLOSE_SESSION, struct.pack(">QQ", number, session.id), 0)
            group.session = None

    def _pump(self, number: int) -> None:
        """Gives waiting writes their numbers as far as the session has room; opens one if there is none."""
        core, group = self._core, self._core.groups[number]
        while group.queued and not core.is_closed:
            session = group.session
            if session is None or session.is_stale(core.timers.now):
                group.session = None
                if group.opening is None:
                    group.opening = call = Call(wire.OPEN_SESSION, struct.pack(">QII", number, core.settings.window, 0))
                    call.own, call.group = True, number
                    core.dispatch(call)
                return
            if not session.has_room:
                return
            call = next(iter(group.queued))
            del group.queued[call]
            session.add(call)
            core.dispatch(call)
