"""The client without sockets, threads and clocks: what it does follows from its inputs alone.

It sends each request to the leader of the key's group and tries again after redirects, lost connections, silence
and refusals, until the request's time is over. A request ends with its answer, or as one of two errors:

``FailedError``           it was not applied and never will be
``UnknownOutcomeError``   it may have been applied

All times are in seconds, by a monotonic clock.
"""

from __future__ import annotations

import random
from typing import Any, Dict, List, Optional

from . import era, wire
from .errors import UNANSWERED, FailedError, FencedError, UnknownOutcomeError, word_of
from .links import Links
from .roll_call import Identity, RollCall
from .state import Call, Group, Link, Settings, Transport
from .streams import Streams
from .timers import Timers
from .writes import Writes

#: Redirects followed without a pause; two nodes may name each other for a moment.
MOST_REDIRECTS = 4

#: How long a node forwards for a client before the client tries the leader's own address again.
FORWARD_SECONDS = 10.0

#: How often a client that is in use asks for the servers. It talks only to leaders, so it would not notice a new one.
REFRESH_SECONDS = 5.0

CLOSED = "CLOSED: this client was closed"


class Core:
    """Its inputs are :meth:`submit`, :meth:`close`, and those of ``links``, ``streams`` and ``timers``."""

    def __init__(self, seeds: List[str], settings: Settings, transport: Transport, seed: Optional[int] = None) -> None:
        self._random = random.Random(seed)
        self.settings = settings
        self.timers = Timers(self._random)
        self.links = Links(self, seeds, transport)
        self.streams = Streams(self)
        self.roll_call = RollCall(self)
        self.era = era.Era()
        self.groups: Dict[int, Group] = {}
        self.cluster = b""  # the id of the client's cluster, once that is known
        self.is_closed = False
        self._writes = Writes(self)
        self._placement: List[int] = []  # the group of each partition; empty while it is not known
        self._open: Dict[Call, None] = {}
        self._open_bytes = 0
        self._unrouted: Dict[Call, None] = {}
        self._describing: Optional[Call] = None
        self._trouble = "no node has answered"

    @property
    def is_idle(self) -> bool:
        return not self._open

    def submit(self, call: Call) -> None:
        if not call.future.set_running_or_notify_cancel():
            return  # cancelled before it was begun; from here on it cannot be
        is_too_much = self._open_bytes + len(call.parts) > self.settings.pending_bytes
        if self.is_closed:
            self.end(call, FailedError(CLOSED))
        elif call.is_outdated:
            self.end(call, FencedError(era.OVER))
        elif (len(self._open) >= self.settings.pending or is_too_much) and not call.is_renewal:
            self.end(call, FailedError("BUSY: %d requests of this client are pending" % len(self._open)))
        else:
            self._open[call] = None
            self._open_bytes += len(call.parts)
            if not self.cluster:
                self.links.connect_all()
            call.deadline = self.timers.now + self.settings.timeout
            self._resume(call)

    def close(self) -> None:
        """Ends every pending request and every watch."""
        self.is_closed = True
        self.streams.end_all(lambda group: FailedError(CLOSED))
        for call in list(self._open):
            self._give_up(call, CLOSED)
        self._writes.close()

    # Where requests go.

    def _route(self, call: Call) -> None:
        is_for_group = not call.group and (call.key is not None or call.named_group != 0)
        may_meet_stranger = call.address is not None and not self.links.is_seed(call.address)
        if call.quorum_key is not None and not self.cluster:
            self.links.connect_all()
            self._unrouted[call] = None  # its node is chosen among the members
            self.describe()
        elif (is_for_group and not self._placement) or (may_meet_stranger and not self.cluster):
            self._unrouted[call] = None  # only a seed can tell which cluster is the right one
            self.describe()
        elif not is_for_group:
            self.dispatch(call)
        elif call.key is None and call.named_group not in self._placement:
            self.end(call, FailedError("WRONG_GROUP: the cluster has no group %d" % call.named_group))
        else:
            call.group = call.named_group if call.key is None else wire.group_of(call.key, self._placement)
            if call.is_write:
                self._writes.add(call)
            else:
                self.dispatch(call)

    def dispatch(self, call: Call) -> None:
        link = self._choose(call)
        if link is None:
            self._pause(call, self._trouble)
        else:
            self.links.send(link, call)

    def _choose(self, call: Call) -> Optional[Link]:
        """The leader of the call's group if it can be had, else a node that answers, else any that may."""
        now = self.timers.now
        if call.quorum_key is not None:
            return self.links.coordinator(call.quorum_key, call.tries)
        if call.address is not None:
            link = self.links.to(call.address)
            return link if link.is_usable(now) else None
        seed = self.links.next_seed() if call.read_flag and not call.tries and not call.redirects else None
        for wanted in seed, self.groups[call.group].leader if call.group else None:
            if wanted is not None and wanted.is_out_of_reach:
                self.links.probe(wanted)
            elif wanted is not None and wanted.is_usable(now):
                return wanted
        usable = [link for link in self.links.all() if link.is_usable(now)]
        preferred = [link for link in usable if link.connected]
        if call.tries % 4 == 3:  # the nodes that answer may be cut off, or have left the cluster unawares
            preferred = [link for link in usable if link.has_answered and not link.connected] or preferred
            for link in usable:
                self.links.probe(link)
        among = preferred or [link for link in usable if not link.is_out_of_reach] or usable
        return self._random.choice(among) if among else None

    def is_forwarded(self, call: Call) -> bool:
        return bool(call.group) and self.timers.now < self.groups[call.group].forward_until

    def describe(self) -> None:
        """Asks some node for the groups and servers."""
        if self._describing is None and not self.is_closed:
            self._describing = call = Call(wire.DESCRIBE)
            call.own = True
            self.dispatch(call)

    def _refresh(self) -> None:
        self.timers.set(self, self.timers.now + REFRESH_SECONDS, Core._refresh)
        self.describe()

    def welcome(self, link: Link, description: wire.ClusterDescription) -> None:
        """A node of the right cluster said what it knows."""
        if description.cluster != self.cluster:
            self.cluster = description.cluster
            self.timers.set(self, self.timers.now + REFRESH_SECONDS, Core._refresh)
        self._placement = description.placement
        for number in description.placement:
            self.groups.setdefault(number, Group())
        if self._describing is not None:
            self._describing.ended = True
            self._describing = None
        links = {node: self.links.to(address) for node, address in description.members.items()}
        self.links.members = list(links.values())
        for number, group in self.groups.items():
            group.leader = group.leader or links.get(description.leaders.get(number, 0))
        self.links.open(link)
        unrouted, self._unrouted = self._unrouted, {}
        for call in unrouted:
            self._route(call)

    def refuse_all(self, message: str) -> None:
        for call in list(self._open):
            self._give_up(call, message)

    def begin_anew(self, seed: Link) -> None:
        """Forgets the cluster that was known: a seed answers for another one, which has other sessions."""
        message = "SESSION_EXPIRED: %s is of another cluster now" % seed.address
        before, self.era = self.era, era.Era()
        before.end()
        self.streams.cluster_is_gone()
        self.links.keep_only(seed, message)
        for group in self.groups.values():
            if group.opening is not None:
                group.opening.ended = True
        self.groups = {}
        for call in list(self._open):
            call.session, call.group = None, 0
            if call.may_be_applied:
                self.end(call, UnknownOutcomeError(message))
            elif call.is_outdated:
                self.end(call, FencedError(era.OVER))
            else:
                self._await_deadline(call)
                self._unrouted[call] = None

    # Answers.

    def answered(self, call: Call, link: Link, answer: wire.Answer) -> None:
        """Raises MalformedFrame, before it changes the call, if the answer can't be understood."""
        if call.command == wire.DESCRIBE and answer.code == wire.DESCRIPTION:
            description, was_open = wire.description(answer.payload), link.connected
            self.roll_call.described(link, description, Identity.of(description, wire.incarnation(answer.payload)))
            if was_open and not link.connected:
                self._pause(call, "%s: its cluster was refounded" % link.address)
            elif not call.own:
                self.end(call, None, call.result(answer))
        elif not link.connected:
            raise wire.MalformedFrame("it did not say of which cluster it is")
        elif answer.code == wire.ERROR:
            self._refused(call, link, wire.text(answer.payload))
        elif answer.code == wire.REDIRECT:
            self._redirected(call, link, wire.text(answer.payload))
        elif call.command == wire.OPEN_SESSION and answer.code == wire.SESSION:
            self._leads(call, link)
            self._writes.opened(call, answer)
        elif answer.code in wire.FITTING.get(call.answered_as, ()):
            try:
                error, result = None, call.result(answer)
            except FailedError as aborted:
                error, result = aborted, None
            self._leads(call, link)
            if call.session is not None and call.first_sent_at is not None:
                call.session.used_at = max(call.session.used_at, call.first_sent_at)
                call.session.cached_bytes += len(answer.payload)
            self.end(call, error, result)
        else:
            raise wire.MalformedFrame("it gave an answer that does not fit: 0x%x" % answer.code)

    def _leads(self, call: Call, link: Link) -> None:
        if call.group and not call.read_flag:
            self.groups[call.group].leader = link

    def _leads_not(self, call: Call, link: Link) -> None:
        if call.group and self.groups[call.group].leader is link:
            self.groups[call.group].leader = None
            self.describe()

    def _redirected(self, call: Call, link: Link, address: str) -> None:
        if call.key is not None and call.session is None and self._placement:
            call.group = wire.group_of(call.key, self._placement)  # a read's key may have moved meanwhile
        named = self.links.to(address) if ":" in address else None
        call.redirects += 1
        if not call.group or named is None or call.redirects > MOST_REDIRECTS:
            self._leads_not(call, link)
            self._pause(call, "NO_LEADER: %s redirects to '%s'" % (link.address, address))
        elif named.is_usable(self.timers.now) and not named.is_out_of_reach:
            self.groups[call.group].leader = named
            self.dispatch(call)
        else:  # behind a forwarded port, or in a container: the node that answers can forward
            group = self.groups[call.group]
            group.leader, group.forward_until = link, self.timers.now + FORWARD_SECONDS
            self.links.probe(named)
            self.dispatch(call)

    def _refused(self, call: Call, link: Link, message: str) -> None:
        """What follows from an error, by its word (docs/reference/wire-protocol.md, Errors)."""
        word = word_of(message)
        if word in ("NO_LEADER", "NO_QUORUM", "RECOVERING", "STOPPING", "UNKNOWN"):
            call.doubt |= word == "UNKNOWN"
            self._leads_not(call, link)
            self._pause(call, message)
        elif word == "BUSY" or (word == "LOG_FULL" and call.may_be_applied):
            self._pause(call, message)
        elif word == "SESSION_EXPIRED" and call.session is not None:
            self._writes.expired(call, message)
        elif word == "WRONG_GROUP":
            self._placement = []  # requests wait for a description
            self.describe()
            self._misplaced(call, message)
        else:
            call.doubt |= word not in ("LOG_FULL", "MALFORMED", "TOO_LARGE", "UNSUPPORTED", "REFUSED")
            self._conclude(call, message)

    def _misplaced(self, call: Call, message: str) -> None:
        """The group has not got the call's key. Another one gets it, unless this one may have applied it before."""
        if call.command == wire.OPEN_SESSION:
            for write in self._writes.abandon(call):
                self._misplaced(write, message)
        elif call.key is None or call.may_be_applied:
            self._conclude(call, message)
        else:
            self._writes.withdraw(call)
            call.group, call.session = 0, None
            self._pause(call, message)

    def _conclude(self, call: Call, message: str) -> None:
        """Ends a request that no further try would help."""
        if call is self._describing:
            self._pause(call, message)  # another node may know
        elif call.command == wire.OPEN_SESSION:
            for write in self._writes.abandon(call):
                self.end(write, FailedError(message))
        else:
            self._give_up(call, message)

    # Tries, and how they end.

    def lost(self, link: Link, calls: List[Call], why: str) -> None:
        """A connection ended before these calls had their answers."""
        for group in self.groups.values():
            if group.leader is link:
                group.leader = None
        for call in calls:
            if not call.ended:
                call.doubt |= call.may_be_applied
                call.sent_at = call.link = None
                self._pause(call, why if call.may_be_repeated else "UNKNOWN: no answer came (%s)" % why)

    def _pause(self, call: Call, why: str) -> None:
        """Tries again after a while, longer each time; or ends a write that must not be repeated."""
        if not call.may_be_repeated:
            self._give_up(call, why)
            return
        if call.own and not self._is_wanted(call):
            return
        self._trouble = call.trouble = why
        call.redirects = 0
        call.tries += 1
        self.timers.set(call, min(self.timers.after_pause(call.tries), call.deadline), self._resume)

    def _is_wanted(self, call: Call) -> bool:
        """Whether anybody still waits for what the client asks for itself."""
        if call is self._describing:
            if self._unrouted:
                return True
            self._describing = None
        elif call.command == wire.OPEN_SESSION:
            if self.groups[call.group].queued:
                return True
            self._writes.abandon(call)
        return False

    def _await_deadline(self, call: Call) -> None:
        """Its pause, if it has one, is cancelled."""
        self.timers.set(call, call.deadline, self._resume)

    def _resume(self, call: Call) -> None:
        """It begins, its pause is over, or its time is."""
        if call.ended:
            return
        if self.timers.now < call.deadline:
            self._await_deadline(call)
            self._route(call)
        elif call.sent_at is not None:
            self._give_up(call, UNANSWERED)
        else:
            self._give_up(call, "TIMEOUT: it could not be done in time (%s)" % (call.trouble or self._trouble))

    def _give_up(self, call: Call, message: str) -> None:
        self.end(call, UnknownOutcomeError(message) if call.may_be_applied else FailedError(message))

    def end(self, call: Call, error: Optional[Exception], result: Any = None) -> None:
        if call.ended:
            return
        call.ended = True
        self.timers.cancel(call)
        if call in self._open:
            del self._open[call]
            self._open_bytes -= len(call.parts)
        self._unrouted.pop(call, None)
        self._writes.withdraw(call)
        if error is None:
            call.future.set_result(result)
        else:
            call.future.set_exception(error)
