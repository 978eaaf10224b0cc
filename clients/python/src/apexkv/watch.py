"""A watch as its reader sees it: events, and its position. docs/guides/watches.md tells what it promises."""

from __future__ import annotations

import collections
import enum
import re
import threading
from typing import TYPE_CHECKING, Deque, Dict, Iterator, List, NamedTuple, Optional, Set, Tuple, Union

from . import arguments, wire
from .errors import ApexError, FailedError, HistoryGoneError, word_of

if TYPE_CHECKING:
    from .roll_call import Identity
    from .runner import Runner

# Options of WATCH.
PREFIX, PREVIOUS, FROM_NOW, TICKET = 1, 2, 4, 8

CUT_OFF = "NO_LEADER: the leader of a watched group does not answer, so changes may be missing; the watch goes on"


class EventKind(enum.Enum):
    """What happened to a key."""

    PUT = 1  # it got a value, by any command
    DELETED = 2
    EXPIRED = 3


class WatchEvent(NamedTuple):
    """One change of a watched key."""

    kind: EventKind
    group: int  # each group counts its own versions
    version: int  # all changes of one transaction in a group have the same
    key: bytes
    value: bytes  # empty unless the kind is PUT
    previous_version: int = 0  # 0 if the key was absent, or if the watch did not ask for previous values
    previous: Optional[bytes] = None  # None if ``previous_version`` is 0

    @property
    def key_text(self) -> str:
        """The key, read as UTF-8."""
        return self.key.decode("utf-8")

    @property
    def text(self) -> str:
        """The new value, read as UTF-8."""
        return self.value.decode("utf-8")

    @property
    def previous_text(self) -> Optional[str]:
        """The previous value, read as UTF-8."""
        return None if self.previous is None else self.previous.decode("utf-8")


class Place(NamedTuple):
    """How far a watch is in one group."""

    version: int  # all changes up to this one were seen
    seen: int = 0  # and so many changes of the next version

    def behind(self, changed: int) -> Place:
        """The place behind the next change, which has this version."""
        return Place(changed - 1, self.seen + 1 if changed - 1 == self.version else 1)


class Inbox:
    """What a watch asks for, and its events between the client's thread and the reader.

    It holds at most a window and one event for each group.
    """

    def __init__(self, key: bytes, options: int, window: int, cluster: Identity, groups: List[int]) -> None:
        self.key, self.options, self.window, self.cluster, self.groups = key, options, window, cluster, groups
        self.token = 0  # of a lock waiter, for which nodes omit the changes that do not concern it
        self.news = threading.Condition()  # guards all of the following
        self.unbegun = len(groups)
        self.end: Optional[ApexError] = None
        self.cut_off: Set[int] = set()  # the groups whose leader has left the last question unanswered
        self.waiting: Deque[Tuple[WatchEvent, Place, int]] = collections.deque()  # with the place behind, and bytes
        self.waiting_bytes = dict.fromkeys(groups, 0)
        self.received: Dict[int, Place] = {}
        self.taken: Dict[int, Place] = {}  # where the reader is, while events of the group wait

    def add(self, event: WatchEvent, behind: Place, size: int) -> None:
        with self.news:
            if not self.waiting_bytes[event.group]:
                self.taken[event.group] = self.received[event.group]
            self.received[event.group] = behind
            self.waiting_bytes[event.group] += size
            self.waiting.append((event, behind, size))
            self.news.notify_all()

    def reach(self, group: int, place: Place) -> None:
        """A group has no further changes up to a place."""
        with self.news:
            self.received[group] = place

    def checked(self, group: int, is_answered: bool) -> None:
        with self.news:
            if is_answered:
                self.cut_off.discard(group)
            else:
                self.cut_off.add(group)

    def room(self, group: int) -> int:
        with self.news:
            return max(0, self.window - self.waiting_bytes[group])

    def group_began(self) -> None:
        with self.news:
            self.unbegun -= 1
            self.news.notify_all()

    def finish(self, why: ApexError) -> None:
        with self.news:
            self.end = self.end or why
            self.news.notify_all()


class Watch:
    """The changes of a key or prefix; see :meth:`ApexClient.watch`. To iterate waits for them, until it is closed.

    Each change comes once, and those of one group come in the order of their versions. After a lost connection the
    watch goes on at another node. While no node can serve it, no events come: see :meth:`is_cut_off`. Any thread may
    close it.
    """

    def __init__(self, runner: Runner, inbox: Inbox, after: Union[int, str, None]) -> None:
        self._runner = runner  # its thread runs as long as somebody has it
        self._loop = runner.loop()
        self._inbox = inbox
        self._freed_bytes = 0
        self._is_closed = False
        starts = _starts(inbox, after)
        self._loop.tell(lambda core: core.streams.open(inbox, starts))
        seconds = min(runner.settings.timeout, threading.TIMEOUT_MAX)
        try:
            with inbox.news:
                inbox.news.wait_for(lambda: not inbox.unbegun or inbox.end, seconds)
                if inbox.unbegun:
                    raise inbox.end or FailedError("TIMEOUT: no node took the watch in time")
        except BaseException:
            self.close()
            raise

    def __enter__(self) -> Watch:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[WatchEvent]:
        while True:
            try:
                event = self.next()
            except FailedError as error:
                if self._is_closed or word_of(error) == "CLOSED":
                    return
                raise
            if event is not None:
                yield event

    def next(self, timeout: Optional[float] = None) -> Optional[WatchEvent]:
        """The next event; None if none comes within ``timeout`` seconds. Default: it waits for ever.

        :raises HistoryGoneError: after all events before the gap
        :raises FailedError: if the watch or its client is closed, or with REFUSED if its permission or login was
            revoked. Also with NO_LEADER, if it has waited for twice the client's timeout and :meth:`is_cut_off`; then
            the watch goes on
        """
        self._loop.require_other_thread()
        inbox = self._inbox
        with inbox.news:
            seconds = None if timeout is None else min(timeout, threading.TIMEOUT_MAX)
            inbox.news.wait_for(lambda: inbox.waiting or inbox.end, seconds)
            if inbox.end is not None and (self._is_closed or not inbox.waiting):
                raise inbox.end
            if not inbox.waiting:
                if inbox.cut_off and (timeout or 0) >= 2 * self._runner.settings.timeout:
                    raise FailedError(CUT_OFF)
                return None
            event, behind, size = inbox.waiting.popleft()
            inbox.taken[event.group] = behind
            inbox.waiting_bytes[event.group] -= size
            self._freed_bytes += size
            if self._freed_bytes < inbox.window // 4:
                return event
            self._freed_bytes = 0
        self._loop.tell(lambda core: core.streams.renew_credit(inbox))
        return event

    def is_cut_off(self) -> bool:
        """Whether the leader of a watched group has not answered within the client's timeout.

        Then no events come, although keys may change. It is false again when the leader answers.
        """
        with self._inbox.news:
            return bool(self._inbox.cut_off)

    def position(self) -> str:
        """Where the watch is: behind the last event that was taken. It also works after :meth:`close`.

        A new watch with this text as ``after`` begins with the next event, also in another process or language.
        """
        inbox = self._inbox
        with inbox.news:
            places = [(g, inbox.taken[g] if inbox.waiting_bytes[g] else inbox.received[g]) for g in inbox.groups]
        parts = ["%d:%d%s" % (group, version, "+%d" % seen if seen else "") for group, (version, seen) in places]
        return "%s@%08x" % (",".join(parts), inbox.cluster.digest())

    def close(self) -> None:
        """Ends the watch without waiting, and frees it on its nodes. Closing again does nothing."""
        closed = FailedError("CLOSED: this watch was closed")
        with self._inbox.news:
            self._is_closed, self._inbox.end = True, closed
            self._inbox.news.notify_all()
        self._loop.tell(lambda core: core.streams.end(self._inbox, closed))


def _starts(inbox: Inbox, after: Union[int, str, None]) -> Dict[int, Place]:
    """Where a watch begins in each group; empty if it begins now."""
    if after is None:
        return {}
    if not isinstance(after, str):
        if inbox.options & PREFIX and wire.hashed(inbox.key) == inbox.key:
            raise ValueError(
                "each group counts its own versions, so a prefix without a part in braces needs a position"
            )
        return {inbox.groups[0]: Place(arguments.number(after, "version", 0))}
    place = r"(\d{1,18}):(\d{1,18})(?:\+(\d{1,9}))?"
    if not re.fullmatch("%s(,%s)*(@[0-9a-fA-F]{8})?" % (place, place), after):
        raise ValueError("a position has a version for each group, such as 1:57,2:13, but got %r" % after)
    if not fits(after, inbox.cluster):
        raise history_gone("the position is of another cluster, or from before a restore", inbox.groups[0], 0)
    starts = {int(group): Place(int(version), int(seen or 0)) for group, version, seen in re.findall(place, after)}
    for group in inbox.groups:
        if group not in starts:
            raise FailedError("MALFORMED: the position lacks group %d; it is of another watch" % group)
    return starts


def history_gone(why: str, group: int, floor: int) -> HistoryGoneError:
    return HistoryGoneError("HISTORY_GONE: %s; begin a new watch, and then read the keys again" % why, group, floor)


def fits(after: Union[int, str, None], cluster: Identity) -> bool:
    """False for a position of another cluster. One that an older client has made names only the id."""
    named = re.search(r"@([0-9a-fA-F]{8})$", after) if isinstance(after, str) else None
    return not named or int(named[1], 16) in (0, cluster.digest(), cluster._replace(incarnation=0).digest())
