"""What the core is given, and what it remembers: requests, sessions, groups, connections. Times are in seconds."""

from __future__ import annotations

import ssl
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, Callable, Dict, List, NamedTuple, Optional, Protocol

from . import wire

if TYPE_CHECKING:
    from .era import Era
    from .streams import Stream

NEVER = float("inf")

#: A link is busy with this many calls in flight, or with an older call than this.
BUSY_CALLS = 8
BUSY_SECONDS = 0.1
#: Watch frames that arrive more slowly do not keep an unanswered call's connection open.
MIN_BYTES_PER_SECOND = 64 << 10
#: The smallest congestion window of a session.
MIN_LIMIT = 64
#: The quota of cached results has space for this much in every session.
SHORT_RESULTS_BYTES = 2048


class Settings(NamedTuple):
    """How a client behaves. Times are in seconds."""

    timeout: float = 5.0  # a request with all its tries
    attempt_timeout: float = 1.5  # a connection that leaves a request unanswered for so long is closed
    window: int = 1024  # writes of one group that may be unanswered at a time
    pending: int = 16_384  # requests submitted and not ended; beyond it they fail with BUSY
    pending_bytes: int = 64 << 20  # of their payloads; likewise
    tls: Optional[ssl.SSLContext] = None
    login: Callable[[], bytes] = bytes  # what each connection begins with; no repr shows its secret
    is_loopback_only: bool = False  # no other machine may see the login


class Transport(Protocol):
    """Connections, by number. What becomes of them comes back through :class:`Core`."""

    def connect(self, connection: int, address: str) -> None: ...

    def send(self, connection: int, data: bytes) -> None: ...

    def close_connection(self, connection: int) -> None: ...


class Call:
    """A request on its way."""

    def __init__(
        self,
        command: int,
        parts: bytes = b"",
        key: Optional[bytes] = None,
        result: Callable[[wire.Answer], Any] = lambda answer: None,
        *,
        is_write: bool = False,
        named_group: int = 0,
        read_flag: int = 0,
    ) -> None:
        self.command = command
        self.answered_as = command  # the command whose answers fit
        self.parts = parts  # the payload without a session
        self.key = key  # decides its group
        self.result = result  # raises FailedError if the answer says that nothing was changed
        self.is_write = is_write
        self.is_renewal = False  # of a lease or lock; the limits of pending requests do not apply
        self.is_hedge = False  # a copy of a late renewal, which is sent on a new connection
        self.named_group = named_group  # of a request that is for a group, not for a key
        self.read_flag = read_flag  # lets a node answer that does not lead
        self.address: Optional[str] = None  # of the one node that shall answer
        self.quorum_key: Optional[bytes] = None  # of a request in a quorum keyspace; decides its node
        self.eras: List[Era] = []  # of the tokens and lease ids that it carries
        self.future: Future[Any] = Future()
        self.own = False  # whether the client asks for itself
        self.deadline = NEVER
        self.group = 0
        self.session: Optional[Session] = None
        self.number = 0
        self.link: Optional[Link] = None  # where it waits for an answer or a connection
        self.sent_at: Optional[float] = None  # the sending under way
        self.patience = 0.0  # how long its answer may take
        self.due = NEVER  # when that time is over
        self.first_sent_at: Optional[float] = None
        self.doubt = False  # an earlier sending ended without saying whether it was applied
        self.tries = 0
        self.redirects = 0
        self.trouble = ""
        self.ended = False

    @property
    def is_outdated(self) -> bool:
        return any(era.is_over for era in self.eras)

    @property
    def may_be_applied(self) -> bool:
        return self.is_write and (self.doubt or self.sent_at is not None)

    @property
    def may_be_repeated(self) -> bool:
        """A write in a quorum keyspace has no session. Sent again, it would get a new stamp."""
        return self.quorum_key is None or not self.may_be_applied

    def payload(self) -> bytes:
        session = self.session
        if session is None:
            return self.parts
        head = wire.COMMAND_HEAD.pack(self.group, session.id, self.number, session.lowest, self.command)
        return head + self.parts


class Session:
    """Numbers the writes of one group. A write keeps its number however often it is sent."""

    def __init__(self, identity: int, window: int, time_to_live: float, opened_at: float) -> None:
        self.id = identity
        self.window = window
        self.limit = window  # the congestion window: how much of the window it uses now
        self.time_to_live = time_to_live
        self.used_at = opened_at  # no later than the last use that the group noticed
        self.calls: Dict[int, Call] = {}
        self.lowest = 1  # no answer below it is waited for
        self.next = 1
        self.cached_bytes = 0  # at least those of the received results that the group still caches

    def add(self, call: Call) -> None:
        if not self.calls:
            self.cached_bytes = 0  # it confirms all earlier results
        call.session, call.number = self, self.next
        self.calls[self.next] = call
        self.next += 1

    def settle(self, call: Call) -> None:
        self.calls.pop(call.number, None)
        while self.lowest < self.next and self.lowest not in self.calls:
            self.lowest += 1

    def adapt_limit(self, was_slow: bool) -> None:
        """Slow writes are not replaced. So a backlog waits in the client, and not in the socket ahead of renewals."""
        wanted = min(self.limit, self.next - self.lowest) if was_slow else self.limit + 1
        self.limit = min(self.window, max(MIN_LIMIT, wanted))

    @property
    def has_room(self) -> bool:
        return self.next - self.lowest < self.limit

    @property
    def pins_results(self) -> bool:
        """Whether the group caches long results that no pending write will confirm."""
        return not self.calls and self.cached_bytes > SHORT_RESULTS_BYTES

    def is_stale(self, now: float) -> bool:
        """Unused for so long that the group may have ended it."""
        return not self.calls and now - self.used_at >= self.time_to_live / 2


class Group:
    """The leader of a group as far as it is known, its session, and the writes that wait for one."""

    def __init__(self) -> None:
        self.leader: Optional[Link] = None
        self.forward_until = -NEVER  # the leader's address cannot be reached: ``leader`` forwards to it
        self.session: Optional[Session] = None
        self.opening: Optional[Call] = None
        self.queued: Dict[Call, None] = {}  # in order


class Link:
    """One node's address, and the connection to it if there is one."""

    def __init__(self, address: str, is_seed: bool = False, main: Optional[Link] = None) -> None:
        self.address = address
        self.main = main  # set if this link is a bypass
        self.bypasses: Dict[bool, Link] = {}  # by whether it is the spare
        self.is_seed = is_seed  # the user gave it; the others are what nodes call each other
        self.connection: Optional[int] = None
        self.connected = False  # and a node of the right cluster answered
        self.has_answered = False  # whether such a node ever has
        self.failures = 0
        self.refusals = 0  # consecutive connections that the node closed with REFUSED
        self.refusal = ""  # its last message
        self.rests_until = -NEVER
        self.probed_at = -NEVER
        self.backlog_seconds = 0.0  # the transfer time of all watch frames so far; a stream times its own requests
        self.watch_frame_at = -NEVER  # when the last watch frame came
        self.progressed_at = -NEVER  # when a frame was last seen on its way, in either direction
        self.waiting: List[Call] = []  # until it is connected
        self.in_flight: Dict[int, Call] = {}  # by sequence, the oldest first; ended ones too
        self.streams: Dict[Stream, None] = {}  # that use it, or wait until it is connected
        self.by_sequence: Dict[int, Stream] = {}  # of each WATCH and unanswered WATCH_MORE

    @property
    def is_out_of_reach(self) -> bool:
        """Nodes may call each other by addresses that a client can't reach: in containers, behind a forwarded port."""
        return not self.has_answered and self.failures > 0

    def take_answered(self, sequence: int, now: float) -> Call:
        """The next call may only have waited behind the oldest, so its attempt begins now."""
        was_oldest = sequence == next(iter(self.in_flight))
        answered = self.in_flight.pop(sequence)
        if was_oldest:
            self.restart_oldest(now)
        return answered

    def restart_oldest(self, now: float) -> None:
        """One that has ended gets no more time: a queue of those would grow for ever."""
        oldest = next(iter(self.in_flight.values()), None)
        if oldest is not None and not oldest.ended:
            oldest.due = now + oldest.patience

    def extend_deadlines(self, payload_bytes: int, now: float) -> None:
        """The oldest call's answer may be queued behind a watch frame, so it gets more time, even if it has ended."""
        transfer_seconds = payload_bytes / MIN_BYTES_PER_SECOND
        self.backlog_seconds += transfer_seconds
        self.watch_frame_at = now
        oldest = next(iter(self.in_flight.values()), None)
        if oldest is not None:
            oldest.due = min(oldest.due + transfer_seconds, now + oldest.patience)

    def is_busy(self, now: float) -> bool:
        """Whether a renewal could queue here: behind many calls, a slow call, or a watch backlog."""
        sent_at = next((call.sent_at for call in self.in_flight.values()), None)
        is_slow = sent_at is not None and now - sent_at > BUSY_SECONDS
        return len(self.in_flight) >= BUSY_CALLS or is_slow or bool(self.streams)

    def is_usable(self, now: float) -> bool:
        return self.connection is not None or self.rests_until <= now
