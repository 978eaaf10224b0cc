"""The core's connections. Each begins with DESCRIBE, and carries requests only if the right cluster answers.

While a link is busy, a renewal takes the link's *bypass*: a second link to the same address. It
connects at its first use and closes with the main connection. If it can't be opened, the main connection takes its
renewals. A bypass takes no part in roll calls, and its failure says nothing about the node.

A hedge takes the *spare*, because both other connections may hang. It is a bypass that closes whenever it is idle.
"""

from __future__ import annotations

import itertools
from typing import TYPE_CHECKING, Dict, List, Optional

from . import wire
from .state import Call, Link, Transport

if TYPE_CHECKING:
    from .core import Core

#: How often the client looks whether an address answers that never did.
PROBE_SECONDS = 1.0
#: Multiplies the backoff after a refused login. The result stays below the default timeout.
REFUSED_BACKOFF_FACTOR = 8
#: Fewer refusals may come from a node that has not applied a new secret yet.
REFUSALS_OF_LOCKOUT = 6


class Links:
    def __init__(self, core: Core, seeds: List[str], transport: Transport) -> None:
        self._core = core
        self._timers = core.timers
        self._transport = transport
        self._by_address = {address: Link(address, is_seed=True) for address in seeds}
        self._by_connection: Dict[int, Link] = {}
        self._numbers = itertools.count(1)
        self._sequences = itertools.count(1)
        self.seeds: List[Link] = list(self._by_address.values())
        self.members: List[Link] = []

    def to(self, address: str) -> Link:
        return self._by_address.setdefault(address, Link(address))

    def all(self) -> List[Link]:
        return list(self._by_address.values())

    def is_seed(self, address: str) -> bool:
        return any(seed.address == address for seed in self.seeds)

    def next_seed(self) -> Link:
        """Each in turn."""
        self.seeds.append(self.seeds.pop(0))
        return self.seeds[-1]

    def nodes(self) -> List[Link]:
        """The seeds and members."""
        return [link for link in self._by_address.values() if link.is_seed or link in self.members]

    def lockout(self) -> Optional[str]:
        """The message of a node that keeps refusing the login, while no node is connected."""
        if any(link.connected for link in self.all()):
            return None
        known = (link for link in self.all() if link.has_answered)
        return next((link.refusal for link in known if link.refusals >= REFUSALS_OF_LOCKOUT), None)

    def connect_all(self) -> List[Link]:
        """Connects to seeds and members at once, so that silent ones are found out together. Returns them all."""
        nodes = self.nodes()
        for link in nodes:
            if link.is_usable(self._timers.now):
                self.connect(link)
        return nodes

    def coordinator(self, key: bytes, tries: int) -> Optional[Link]:
        """The node for a key of a quorum keyspace, and the next one with each try. Failed nodes are left out."""
        nodes = self.connect_all()
        first = wire.partition(key, len(nodes))
        sound = [link for link in nodes[first:] + nodes[:first] if not link.failures]
        return sound[tries % len(sound)] if sound else None

    # What the transport tells.

    def connected(self, connection: int) -> bool:
        """A connection is established; false if it was given up meanwhile. First it is asked who is there."""
        link = self._by_connection.get(connection)
        if link is None:
            return False
        greeting = Call(wire.DESCRIBE)
        greeting.own = True
        self._transmit(link, greeting)
        return True

    def disconnected(self, connection: int, reason: str) -> None:
        link = self._by_connection.get(connection)
        if link is not None:
            self._fail(link, reason)

    def progressed(self, connection: int) -> None:
        """A frame is on its way, and the oldest call may wait for it. So its attempt begins now."""
        link = self._by_connection.get(connection)
        if link is not None:
            link.progressed_at = self._timers.now
            link.restart_oldest(self._timers.now)

    def received(self, connection: int, answer: wire.Answer) -> None:
        link = self._by_connection.get(connection)
        if link is None:
            return
        if answer.code == wire.PROGRESS:
            self.progressed(connection)
            return
        link.failures = 0
        if answer.flags & wire.FLAG_FURTHER:
            link.extend_deadlines(len(answer.payload), self._timers.now)
        try:
            if answer.sequence in link.by_sequence:
                link.by_sequence[answer.sequence].answered(answer)
            elif answer.sequence in link.in_flight:
                self._answered(link, link.take_answered(answer.sequence, self._timers.now), answer)
        except wire.MalformedFrame as e:
            self.close(link, str(e))
        if link.main is not None and link is link.main.bypasses.get(True) and link.connected and not link.in_flight:
            self.close(link, "no hedge needs it")

    def _answered(self, link: Link, call: Call, answer: wire.Answer) -> None:
        call.link = None
        sent_at, call.sent_at = call.sent_at, None
        try:
            if link.main is not None and not link.connected:
                self._bypass_greeted(link, answer)
            elif not call.ended:
                self._core.answered(call, link.main or link, answer)
        except wire.MalformedFrame:
            call.sent_at = sent_at  # it is lost with its connection
            link.in_flight[answer.sequence] = call
            raise

    def _bypass_greeted(self, bypass: Link, answer: wire.Answer) -> None:
        if answer.code == wire.DESCRIPTION and self._core.roll_call.admits(answer.payload):
            self.open(bypass)
        else:
            self.close(bypass, "it is not known to be of this cluster")

    # What the core asks for.

    def send(self, link: Link, call: Call) -> None:
        if call.is_renewal and link.connected and link.main is None and (call.is_hedge or link.is_busy(self._timers.now)):
            bypass = link.bypasses.setdefault(call.is_hedge, Link(link.address, main=link))
            if bypass.is_usable(self._timers.now):
                link = bypass
        if link.connected:
            self._transmit(link, call)
        else:
            link.waiting.append(call)
            call.link = link
            self.connect(link)

    def connect(self, link: Link) -> None:
        if link.connection is None:
            link.connection = next(self._numbers)
            self._by_connection[link.connection] = link
            self._timers.set(link, self._timers.now + self._core.settings.attempt_timeout, self._silent)
            self._transport.connect(link.connection, link.address)

    def probe(self, link: Link) -> None:
        """Connects in the background, so that no request waits for an address that may be silent."""
        now = self._timers.now
        if not link.has_answered and link.is_usable(now) and now >= link.probed_at + PROBE_SECONDS:
            link.probed_at = now
            self.connect(link)

    def open(self, link: Link) -> None:
        """A node of the right cluster has answered: what waited for that is sent."""
        if not link.connected:
            link.connected = link.has_answered = True
            link.refusals = 0
            waiting, link.waiting = link.waiting, []
            for call in waiting:
                if not call.ended:
                    self.send(link, call)
            for stream in list(link.streams):
                stream.opened()

    def send_frame(self, link: Link, command: int, payload: bytes, flags: int = wire.FLAG_DIRECT) -> int:
        """Returns its sequence."""
        sequence = 0
        while sequence == 0 or sequence in link.by_sequence:  # a watch can outlive 2^32 requests
            sequence = next(self._sequences) & 0xFFFFFFFF
        assert link.connection is not None
        self._transport.send(link.connection, wire.frame(command, payload, sequence, flags))
        return sequence

    def close(self, link: Link, why: str) -> None:
        if link.connection is not None:
            self._transport.close_connection(link.connection)
            self._fail(link, why)

    def keep_only(self, seed: Link, why: str) -> None:
        """Closes all other connections, and forgets what waits for this one and the addresses that nodes told."""
        for link in self.all():
            if link is not seed:
                self.close(link, why)
        self._by_address = {link.address: link for link in self.seeds + [seed]}
        seed.waiting = []

    def _transmit(self, link: Link, call: Call) -> None:
        call.link = link
        call.sent_at = self._timers.now
        if call.first_sent_at is None:
            call.first_sent_at = call.sent_at
        is_forwarded = self._core.is_forwarded(call)
        waits_for_others = is_forwarded or call.quorum_key is not None  # its node does: for a leader, or for copies
        call.patience = self._core.settings.attempt_timeout * (2 if waits_for_others else 1)
        call.due = call.sent_at + call.patience
        if not link.in_flight:
            self._timers.set(link, call.due, self._silent)
        command = wire.COMMAND if call.session is not None else call.command
        flags = call.read_flag | (0 if is_forwarded else wire.FLAG_DIRECT)
        flags |= wire.FLAG_PROGRESS if len(call.parts) > wire.LONG_REQUEST_BYTES else 0
        link.in_flight[self.send_frame(link, command, call.payload(), flags)] = call

    def _silent(self, link: Link) -> None:
        """A connection's timer fired: it is closed if its oldest request is unanswered for too long."""
        if not link.connected:
            self.close(link, "it could not be connected in time")
        elif link.in_flight:
            due = next(iter(link.in_flight.values())).due
            if due <= self._timers.now:
                self.close(link, "it left a request unanswered for too long")
            else:
                self._timers.set(link, due, self._silent)

    def _fail(self, link: Link, reason: str) -> None:
        assert link.connection is not None
        del self._by_connection[link.connection]
        calls = link.waiting + list(link.in_flight.values())
        was_connected = link.connected
        self._timers.cancel(link)
        link.connection, link.connected = None, False
        link.waiting, link.in_flight = [], {}
        link.failures += 1
        if reason.startswith("REFUSED:"):
            link.refusal = reason
            link.refusals += 1
            link.rests_until = self._timers.after_pause(link.refusals, REFUSED_BACKOFF_FACTOR)
        else:
            link.refusals = 0
            link.rests_until = self._timers.after_pause(link.failures)
        why = "%s: %s" % (link.address, reason)
        if link.main is not None:
            if was_connected:
                link.rests_until = self._timers.now  # the retry of a renewal needs the bypass again
            elif link.main.connected:
                for call in calls:
                    if call.is_renewal and not call.ended:
                        self._transmit(link.main, call)
                return
        while link.bypasses:
            self.close(link.bypasses.popitem()[1], reason)
        self._core.lost(link, calls, why)
        for stream in list(link.streams):
            stream.leave()
        self._core.roll_call.down(link)
