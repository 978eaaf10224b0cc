"""The core's side of watches. A *stream* has the changes of one group for one watch.

They come from one node at a time, and after any trouble from the next one, exactly from where they ended. A *round*
asks each node once, the leader first, until one serves the watch. If none does and one has said that the history is
gone, the watch ends. Otherwise another round follows.
"""

from __future__ import annotations

import struct
from typing import TYPE_CHECKING, Callable, Dict, Iterator, List, Optional, Tuple

from . import wire
from .errors import ApexError, FailedError
from .state import Call, Link
from .timers import LONGEST_PAUSE
from .watch import FROM_NOW, PREVIOUS, TICKET, EventKind, Inbox, Place, WatchEvent, history_gone

if TYPE_CHECKING:
    from .core import Core

HEAD = struct.Struct(">QQQ")  # of CHANGES and HISTORY_GONE: group, complete, and applied or floor

#: How long a node may stay behind the leader before its streams leave it.
LAG_SECONDS = 0.5

#: How often the leader of a watched group is asked how far it is: if the group changes, and if it does not.
CHECK_SECONDS, IDLE_CHECK_SECONDS = 0.25, 1.0

ANEW = "the cluster was created anew"


class Streams:
    """All streams of a client."""

    def __init__(self, core: Core) -> None:
        self._core = core
        self._by_inbox: Dict[Inbox, List[Stream]] = {}
        self._checks: Dict[int, LagCheck] = {}  # by group

    def open(self, inbox: Inbox, starts: Dict[int, Place]) -> None:
        if self._core.is_closed:
            inbox.finish(FailedError("CLOSED: this client was closed"))
        elif inbox.cluster.cluster != self._core.cluster:
            inbox.finish(history_gone(ANEW, inbox.groups[0], 0))
        else:
            self._by_inbox[inbox] = [Stream(self._core, inbox, group, starts.get(group)) for group in inbox.groups]
            for stream in self._by_inbox[inbox]:
                if stream.group not in self._checks:
                    self._checks[stream.group] = LagCheck(self._core, stream.group)
                self._checks[stream.group].streams[stream] = None

    def renew_credit(self, inbox: Inbox) -> None:
        for stream in self._by_inbox.get(inbox, ()):
            stream.renew_credit()

    def end(self, inbox: Inbox, why: ApexError) -> None:
        """Ends a watch in all its groups, unless it has ended."""
        for stream in self._by_inbox.pop(inbox, ()):
            stream.end()
            check = self._checks[stream.group]
            del check.streams[stream]
            if not check.streams:
                self._core.timers.cancel(check)
                del self._checks[stream.group]
        inbox.finish(why)

    def end_all(self, why: Callable[[int], ApexError]) -> None:
        for inbox in list(self._by_inbox):
            self.end(inbox, why(inbox.groups[0]))

    def cluster_is_gone(self) -> None:
        self.end_all(lambda group: history_gone(ANEW, group, 0))


def read_index(core: Core, group: int, then: Callable[[Optional[int]], None]) -> None:
    """Asks a group's leader how far it is; None if it did not tell. ``then`` runs later, as an input of its own."""
    call = Call(wire.READ_INDEX, struct.pack(">Q", group), named_group=group)
    call.result = lambda answer: wire.Reader(answer.payload).number("Q")

    def tell(ended: Call) -> None:
        then(None if ended.future.exception() else ended.future.result())

    call.future.add_done_callback(lambda _: core.timers.set(call, core.timers.now, tell))
    core.submit(call)


class LagCheck:
    """Asks a group's leader now and then how far the group is, for all streams of that group.

    A node that is cut off does not know what it misses. So only this tells silence from a quiet key.
    """

    def __init__(self, core: Core, group: int) -> None:
        self.streams: Dict[Stream, None] = {}
        self._core = core
        self._group = group
        self._last_index: Optional[int] = None
        self._pause(CHECK_SECONDS)

    def _pause(self, seconds: float) -> None:
        self._core.timers.set(self, self._core.timers.now + seconds, LagCheck._ask)

    def _ask(self) -> None:
        versions = {stream: stream.place.version for stream in self.streams if stream.place is not None}
        read_index(self._core, self._group, lambda index: self._told(index, versions))

    def _told(self, index: Optional[int], versions: Dict[Stream, int]) -> None:
        are_current = [stream.check(index, version) for stream, version in versions.items() if stream in self.streams]
        if self.streams:
            self._pause(IDLE_CHECK_SECONDS if index == self._last_index and all(are_current) else CHECK_SECONDS)
        self._last_index = index


class Visit:
    """What a stream has on one connection."""

    def __init__(self, link: Link) -> None:
        self.link = link
        self.sequence = 0  # of the WATCH; 0 until the link is connected
        self.asked = 0  # the sequence of the one request that has no answer yet, or 0
        self.is_taken = False
        self.due = 0.0  # the deadline of the unanswered request
        self.backlog_seconds = 0.0  # the link's, as far as ``due`` includes them
        self.credit = 0  # bytes
        self.repeats = 0  # changes of the first version that came from an earlier node
        self.unread = bytearray()  # the beginning of a change
        self.applied = 0  # how far the node is
        self.owed_index, self.owed_since = 0, 0.0  # how far it must be soon


class Stream:
    def __init__(self, core: Core, inbox: Inbox, group: int, start: Optional[Place]) -> None:
        self.group = group
        self.place = start  # behind the last change that came; from now: None until the leader has told its index
        self._core = core
        self._inbox = inbox
        self._from_now = FROM_NOW if start is None else 0  # until it has begun
        self._has_begun = self._has_ended = False
        self._visit: Optional[Visit] = None  # None between two nodes
        self._tried: List[Link] = []  # in this round
        self._floors: List[int] = []  # of the nodes that lack the history
        self._rounds = 0
        self._wake_at(core.timers.now)

    def _wake_at(self, due: float) -> None:
        if not self._has_ended:
            self._core.timers.set(self, due, Stream._wake)

    def _wake(self) -> None:
        """A pause is over, or the patience with a node."""
        if self._visit is not None:
            self._extend_or_close(self._visit)
        elif self.place is None:
            read_index(self._core, self.group, self._told_now)
        else:
            self._try_next_node()

    def _extend_or_close(self, at: Visit) -> None:
        """The answer may be queued behind other frames, like a call's: see ``Link``."""
        limit = at.link.watch_frame_at + self._core.settings.attempt_timeout
        due = min(at.due + (at.link.backlog_seconds - at.backlog_seconds), limit)
        due = max(due, at.link.progressed_at + self._core.settings.attempt_timeout)
        if due > self._core.timers.now:
            self._await_answer(at, due)
        else:
            self._core.links.close(at.link, "it left a request unanswered for too long")

    def _await_answer(self, at: Visit, due: float) -> None:
        at.due, at.backlog_seconds = due, at.link.backlog_seconds
        self._wake_at(due)

    def _told_now(self, index: Optional[int]) -> None:
        if index is None:
            self._pause()
        else:
            self.place = Place(index)
            self._wake_at(self._core.timers.now)

    def _pause(self) -> None:
        self._rounds += 1
        self._wake_at(self._core.timers.after_pause(self._rounds))

    def _try_next_node(self) -> None:
        core, now = self._core, self._core.timers.now
        leader = core.groups[self.group].leader

        def ready_at(link: Link) -> float:
            return now if link.is_usable(now) else link.rests_until

        links = [link for link in core.links.all() if link not in self._tried]
        link = min(links, key=lambda link: (ready_at(link), link is not leader, not link.connected), default=None)
        if link is None or ready_at(link) > now + 2 * LONGEST_PAUSE:
            self._end_vain_round()
        elif not link.is_usable(now):
            self._wake_at(link.rests_until)
        else:
            self._tried.append(link)
            self._visit = Visit(link)
            link.streams[self] = None
            core.links.connect(link)
            if link.connected:
                self.opened()

    def _end_vain_round(self) -> None:
        lockout = self._core.links.lockout()
        if lockout is not None:
            self._core.streams.end(self._inbox, FailedError(lockout))
        elif self._floors:
            floor = min(self._floors)
            self._gone("nodes keep only recent changes; those of group %d begin after %d" % (self.group, floor), floor)
        else:
            self._tried = []
            self._pause()
            self._core.describe()

    def _end_round(self) -> None:
        """A node has proved to be of use. To take the watch is not enough: it may be cut off."""
        self._tried, self._floors, self._rounds = [], [], 0

    def _gone(self, why: str, floor: int) -> None:
        self._core.streams.end(self._inbox, history_gone(why, self.group, floor))

    # Requests to its node.

    def opened(self) -> None:
        """Its link is connected."""
        at, inbox = self._visit, self._inbox
        assert at is not None and self.place is not None
        at.credit, at.repeats = inbox.room(self.group), self.place.seen
        ticket, token = (TICKET, struct.pack(">Q", inbox.token)) if inbox.token else (0, b"")
        head = struct.pack(">QQIB", self.group, self.place.version, at.credit, inbox.options | self._from_now | ticket)
        self._ask(at, wire.WATCH, head + wire.string(inbox.key) + token)
        at.sequence = at.asked

    def _ask(self, at: Visit, command: int, payload: bytes) -> None:
        at.asked = self._core.links.send_frame(at.link, command, payload)
        at.link.by_sequence[at.asked] = self
        self._await_answer(at, self._core.timers.now + self._core.settings.attempt_timeout)

    def renew_credit(self) -> None:
        """Gives its node more credit, if half of the window is free."""
        at = self._visit
        if at is not None and self._inbox.room(self.group) - at.credit >= self._inbox.window // 2:
            self._ask_for_more(at)

    def _ask_for_more(self, at: Visit) -> None:
        if at.is_taken and not at.asked:
            more = max(0, self._inbox.room(self.group) - at.credit)
            at.credit += more
            self._ask(at, wire.WATCH_MORE, struct.pack(">II", at.sequence, more))

    def check(self, index: Optional[int], version_before: int) -> bool:
        """The leader has told its index, or not. Returns whether the stream is up to date.

        A stream that is behind asks its node. So its place stays within the history, also while its keys are quiet.
        """
        at = self._visit
        assert self.place is not None
        self._inbox.checked(self.group, index is not None)
        if index is not None and index < version_before:
            self._gone(
                "version %d is not of this cluster: group %d is at %d" % (version_before, self.group, index), index
            )
        elif at is not None and (index is None or self.place.version < index):
            if not self._owes(at):
                at.owed_index, at.owed_since = index or 0, self._core.timers.now
            self._ask_for_more(at)
            return False
        elif at is not None and at.is_taken:
            self._end_round()
        return True

    def _owes(self, at: Visit) -> bool:
        assert self.place is not None
        return max(at.applied, self.place.version) < at.owed_index

    # Answers.

    def answered(self, answer: wire.Answer) -> None:
        """A frame with the sequence of its WATCH or WATCH_MORE."""
        at = self._visit
        assert at is not None
        if answer.code == wire.ERROR:
            message = wire.text(answer.payload)
            if message.startswith("REFUSED: not allowed"):
                self._core.streams.end(self._inbox, FailedError(message))
            else:
                self.leave()
            return
        is_further = answer.flags & wire.FLAG_FURTHER
        group, complete, last = wire.Reader(answer.payload).fields("QQQ")
        if answer.code not in (wire.CHANGES, wire.HISTORY_GONE) or group != self.group or is_further > at.is_taken:
            raise wire.MalformedFrame("it gave an answer that does not fit a watch")
        if answer.code == wire.HISTORY_GONE:
            self._floors.append(last)
            self._shun(at)
            return
        at.applied = last
        self._receive(at, answer.payload[HEAD.size :], complete)
        if not is_further and answer.sequence == at.asked:
            self._settle(at)
        self.renew_credit()

    def _receive(self, at: Visit, changes: bytes, complete: int) -> None:
        assert self.place is not None
        if len(changes) > (at.credit if at.is_taken else 0):
            raise wire.MalformedFrame("it sent more changes than it was asked for")
        at.credit -= len(changes)
        at.unread += changes
        for event, size in _take_events(at.unread, self.group, bool(self._inbox.options & PREVIOUS)):
            if event.version <= self.place.version:
                raise wire.MalformedFrame("it sent changes out of order")
            if at.repeats and event.version == self.place.version + 1:
                at.repeats -= 1
            else:
                self._move(at, self.place.behind(event.version))
                self._inbox.add(event, self.place, size)
        if complete > self.place.version:
            self._move(at, Place(complete))
        self._inbox.reach(self.group, self.place)

    def _move(self, at: Visit, place: Place) -> None:
        at.repeats, self.place = 0, place
        self._end_round()

    def _settle(self, at: Visit) -> None:
        """The node has answered WATCH or WATCH_MORE."""
        if at.asked != at.sequence:
            del at.link.by_sequence[at.asked]
        at.asked = 0
        self._core.timers.cancel(self)
        if not self._has_begun:
            self._has_begun, self._from_now = True, 0
            self._inbox.group_began()
        if at.is_taken and self._owes(at) and self._core.timers.now - at.owed_since > LAG_SECONDS:
            self._unwatch(at)
            self._shun(at)
        at.is_taken = True

    # The end of a visit.

    def leave(self) -> None:
        """Forgets a node, and a change that it has sent in part. If it took the watch, it may again."""
        at, self._visit = self._visit, None
        assert at is not None
        del at.link.streams[self]
        for sequence in at.sequence, at.asked:
            at.link.by_sequence.pop(sequence, None)
        if at.is_taken and at.link in self._tried:
            self._tried.remove(at.link)
        self._wake_at(self._core.timers.now)

    def _shun(self, at: Visit) -> None:
        """Leaves a node for the rest of the round."""
        self.leave()
        self._tried.append(at.link)

    def _unwatch(self, at: Visit) -> None:
        if at.sequence:
            self._core.links.send_frame(at.link, wire.UNWATCH, struct.pack(">I", at.sequence))

    def end(self) -> None:
        self._has_ended = True
        self._core.timers.cancel(self)
        if self._visit is not None:
            self._unwatch(self._visit)
            self.leave()


def _take_events(data: bytearray, group: int, has_previous: bool) -> Iterator[Tuple[WatchEvent, int]]:
    """Cuts the whole changes off the data; each comes with its length on the wire."""
    while True:
        size = 0
        for bytes_before_string in (9, 0, 8) if has_previous else (9, 0):  # key, value, previous value
            size += bytes_before_string + 4
            length = int.from_bytes(data[size - 4 : size], "big")
            if length > wire.MAX_VALUE_BYTES:
                raise wire.MalformedFrame("it sent a change that is too long")
            size += length
        if size > len(data):
            return
        reader = wire.Reader(bytes(data[:size]))
        del data[:size]
        version, kind = reader.fields("QB")
        if not 1 <= kind <= len(EventKind):
            raise wire.MalformedFrame("a change of kind %d is not understood" % kind)
        key, value = reader.string(), reader.string()
        before = reader.number("Q") if has_previous else 0
        yield WatchEvent(EventKind(kind), group, version, key, value, before, reader.string() if before else None), size
