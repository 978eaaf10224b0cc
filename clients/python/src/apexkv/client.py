"""The client that programs use."""

from __future__ import annotations

import copy
import enum
import math
import ssl
import struct
import time
from concurrent.futures import Future
from typing import Any, AnyStr, Callable, Dict, Iterator, List, NamedTuple, Optional, Sequence, TypeVar, Union

from . import arguments, lock, loopback, ranges, scan, transaction, watch, wire
from .arguments import Text
from .era import Era
from .keyspace import QuorumKeyspace
from .errors import FailedError
from .lease import Lease
from .lock import Lock
from .roll_call import Identity
from .runner import Runner
from .scan import KeyValue, Page, Scan
from .state import Call, Settings
from .transaction import OperationResult, Transaction, TransactionResult
from .watch import Watch

T = TypeVar("T")

#: The time to live of a key that does not expire, and the patience of one who waits as long as it takes.
FOREVER = math.inf


class ReadFrom(enum.Enum):
    """Who answers a read. Except for LEADER, the client sends reads to the addresses that it was given, in turn."""

    LEADER = 0  # linearizable; the default
    ANY_REPLICA = 4  # linearizable: the replica asks the leader how far the log is committed
    STALE = 8  # at once, also without a leader; the value may be of any age, and older than one that was read before


class Item(NamedTuple):
    """A value with its key's history. Versions are positions in the log, so they only grow."""

    value: bytes
    version: int  # each write of the key gives it a higher one
    created: int  # the version that the key had when it was created

    @property
    def text(self) -> str:
        """The value, read as UTF-8."""
        return self.value.decode("utf-8")


class ApexClient:
    """A client of an ApexKV cluster. Any number of threads may share one; their requests are pipelined.

    >>> with ApexClient("127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003") as client:
    ...     client.put("greeting", "hello")
    ...     client.get("greeting")
    'hello'

    One address is enough, but several let the client start while a node is down. Keys have 1 to 4,096 bytes, values at
    most 1 MiB; a ``str`` is sent as UTF-8. Times are in seconds. A write that is tried again is applied once. A request
    without a definite answer raises :class:`FailedError` (not applied) or :class:`UnknownOutcomeError` (perhaps
    applied).

    A method with ``_async`` returns a future at once; in asyncio, ``await asyncio.wrap_future(...)``. Callbacks of
    these futures run on the client's own thread, where the other methods raise ``RuntimeError``.

    After ``os.fork`` the child can use the client too: it gets connections of its own.

    :param addresses: "host:port,host:port", or a host, if ``port`` is given
    :param timeout: seconds that a request may take, with all its tries
    :param attempt_timeout: seconds after which the client closes a connection that leaves a request unanswered, and
        tries again. Raise it, and ``timeout``, if a large value needs longer on a slow link.
    :param tls: connects with TLS only, for example ``ssl.create_default_context(cafile="ca.pem")``. A node's
        certificate must be for the host that was dialled.
    :param token: logs in with it. Without ``tls``, the client then connects only to loopback addresses.
    :param password: logs in as ``user`` instead. A node needs about a second to check it for the first time.
    :param allow_plain_text: sends the secret without TLS also beyond loopback, as to a proxy that adds TLS
    """

    def __init__(
        self,
        addresses: str = "127.0.0.1",
        port: Optional[int] = None,
        *,
        timeout: float = 5.0,
        attempt_timeout: float = 1.5,
        tls: Optional[ssl.SSLContext] = None,
        token: Optional[str] = None,
        user: str = "",
        password: Optional[str] = None,
        allow_plain_text: bool = False,
    ) -> None:
        if tls is not None and not isinstance(tls, ssl.SSLContext):
            raise TypeError("tls is a context like ssl.create_default_context(), not %r" % (tls,))
        for seconds in timeout, attempt_timeout:
            if not seconds > 0:
                raise ValueError("a timeout is a positive number of seconds, not %r" % seconds)
        seeds = [arguments.address(each, port) for each in addresses.split(",")]
        self._timeout = timeout
        login = arguments.login(token, user, password)
        is_loopback_only = bool(login) and tls is None and allow_plain_text is not True
        if is_loopback_only:
            loopback.require_any(seeds)
        settings = Settings(
            timeout, min(attempt_timeout, timeout), tls=tls, login=lambda: login, is_loopback_only=is_loopback_only
        )
        self._runner = Runner(seeds, settings)
        self._read_from = ReadFrom.LEADER
        self._fences: List[Transaction] = []

    def __enter__(self) -> ApexClient:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def close(self) -> None:
        """Ends what is pending, and all watches, and closes the connections. Leases and locks then expire."""
        if not self._fences:
            self._runner.loop().close()

    def reading(self, read_from: ReadFrom) -> ApexClient:
        """This client with another source for ``get`` and ``get_item``. Closing one closes the other."""
        view = copy.copy(self)
        view._read_from = ReadFrom(read_from)
        return view

    def fenced(self, lock: Text, token: int) -> ApexClient:
        """This client with a fencing token on all its writes and transactions. Closing the result does nothing.

        They raise :class:`FencedError` unless the token holds the lock when they are applied. The lock and their keys
        must be in one group, unless the cluster allows cross-partition transactions.
        """
        return self._fenced(lock, token, self._era())

    def _fenced(self, lock: Text, token: int, era: Era) -> ApexClient:
        view = copy.copy(self)
        view._fences = self._fences + [Transaction().while_holding(lock, token)._within(era)]
        return view

    def _era(self) -> Era:
        return self._runner.loop().era

    def keyspace(self, name: str) -> QuorumKeyspace:
        """A quorum keyspace. It uses this client's connections, and asks nothing before its first request."""
        if self._fences:
            raise ValueError("a quorum keyspace can't check a fencing token; use the client that is not fenced")
        return QuorumKeyspace(self, name)

    def _unfenced(self) -> ApexClient:
        view = copy.copy(self)
        view._fences = []
        return view

    # Reads.

    def get(self, key: Text) -> Optional[str]:
        """The value of a key as text, or None if the key is absent. For other values: :meth:`get_bytes`."""
        value = self.get_bytes(key)
        return None if value is None else value.decode("utf-8")

    def get_bytes(self, key: Text) -> Optional[bytes]:
        """The value of a key, or None if the key is absent."""
        return self._wait(self.get_async, key)

    def get_async(self, key: Text) -> Future[Optional[bytes]]:
        """See :meth:`get_bytes`."""
        return self._read(wire.GET, key, wire.Reader.string)

    def get_item(self, key: Text) -> Optional[Item]:
        """The value of a key with its version, or None if the key is absent."""
        return self._wait(self.get_item_async, key)

    def get_item_async(self, key: Text) -> Future[Optional[Item]]:
        """See :meth:`get_item`."""
        return self._read(wire.GET_ITEM, key, _item)

    # Writes.

    def put(self, key: Text, value: Text, time_to_live: Optional[float] = None) -> None:
        """Sets a key to a value. It expires after ``time_to_live``, up to 100 years. Default: never."""
        self._wait(self.put_async, key, value, time_to_live)

    def put_async(self, key: Text, value: Text, time_to_live: Optional[float] = None) -> Future[bool]:
        """See :meth:`put`; its result is True."""
        if self._fences or time_to_live is not None:
            return self._changes(Transaction().put(key, value, time_to_live))
        return self._write(wire.PUT, key, _value(value))

    def delete(self, key: Text) -> bool:
        """Removes a key; False if there was nothing to remove."""
        return self._wait(self.delete_async, key)

    def delete_async(self, key: Text) -> Future[bool]:
        """See :meth:`delete`."""
        return self._changes(Transaction().delete(key)) if self._fences else self._write(wire.DEL, key, b"")

    def delete_prefix(self, prefix: Text) -> int:
        """Removes the keys that begin with a prefix, which must not be empty. Returns how many this call removed.

        Every key that exists throughout the call is removed, with its watch event. The deletion is not atomic, and a
        key that is written meanwhile may stay.

        :raises UnknownOutcomeError: if only some keys may be removed; call it again to remove the rest
        """
        return ranges.delete(self, Scan(arguments.key(prefix), keys_only=True))

    def delete_range(self, from_: Text, to: Text) -> int:
        """As :meth:`delete_prefix`, for the keys that are at least ``from_`` and below ``to``. Neither may be empty."""
        return ranges.delete(self, Scan(from_=arguments.key(from_), to=arguments.key(to), keys_only=True))

    def compare_and_set(self, key: Text, expected: Optional[Text], value: Text) -> bool:
        """Sets a key if it holds ``expected``, or if it is absent and ``expected`` is None; False if not."""
        return self._wait(self.compare_and_set_async, key, expected, value)

    def compare_and_set_async(self, key: Text, expected: Optional[Text], value: Text) -> Future[bool]:
        """See :meth:`compare_and_set`."""
        if self._fences:
            check = Transaction().if_absent(key) if expected is None else Transaction().if_value(key, expected)
            return self._changes(check.put(key, value))
        return self._write(wire.CAS, key, (b"\0" if expected is None else b"\1" + _value(expected)) + _value(value))

    def compare_and_set_version(self, key: Text, version: int, value: Text) -> bool:
        """Sets a key if nobody has set it since :meth:`get_item` told this version; False if somebody has.

        Unlike a comparison of values, it notices a value that changed and changed back.
        """
        return self._wait(self.compare_and_set_version_async, key, version, value)

    def compare_and_set_version_async(self, key: Text, version: int, value: Text) -> Future[bool]:
        """See :meth:`compare_and_set_version`."""
        if self._fences:
            return self._changes(Transaction().if_version(key, version).put(key, value))
        return self._write(wire.CAS, key, struct.pack(">BQ", 2, arguments.number(version, "version")) + _value(value))

    # Transactions, and their short forms.

    def transact(self, request: Transaction) -> TransactionResult:
        """Runs a transaction, atomically and at most once.

        :raises FailedError: also if it spans groups but may not, or if an increment fails
        """
        return self._wait(self.transact_async, request)

    def transact_async(self, request: Transaction) -> Future[TransactionResult]:
        """See :meth:`transact`."""
        return self._submit(transaction.call_of(*self._fences, request))

    def increment(self, key: Text, delta: int = 1) -> int:
        """Adds to the decimal number in a key, and returns the sum. An absent key counts as 0."""
        return self._first(Transaction().increment(key, delta)).number

    def append(self, key: Text, value: Text) -> int:
        """Adds to the end of a value, and returns its length in bytes. An absent key counts as empty."""
        return self._first(Transaction().append(key, value)).number

    def get_and_set(self, key: Text, value: AnyStr) -> Optional[AnyStr]:
        """Sets a key, and returns the value that it had, of the same type as the new one; None if it was absent.

        Bytes that are no UTF-8 come as surrogates (``surrogateescape``). An error would hide that the key was set.
        """
        before = self._first(Transaction().get(key).put(key, value)).value
        return before.decode("utf-8", "surrogateescape") if before is not None and isinstance(value, str) else before

    def compare_and_delete(self, key: Text, expected: Text) -> bool:
        """Removes a key if it holds ``expected``; False if it does not."""
        return self.transact(Transaction().if_value(key, expected).delete(key)).succeeded

    def compare_and_delete_version(self, key: Text, version: int) -> bool:
        """Removes a key if it has this version; False if it has not."""
        return self.transact(Transaction().if_version(key, version).delete(key)).succeeded

    def expire(self, key: Text, time_to_live: float) -> bool:
        """Lets a key expire after this time from now, up to 100 years; False if it is absent."""
        return self._first(Transaction().expire(key, time_to_live)).found

    def persist(self, key: Text) -> bool:
        """Lets a key never expire; False if it is absent."""
        return self._first(Transaction().persist(key)).found

    def time_to_live(self, key: Text) -> Optional[float]:
        """How long a key still lives: FOREVER if it does not expire, None if it is absent."""
        left = self._first(Transaction().time_to_live(key))
        return None if not left.found else FOREVER if left.number < 0 else left.number / 1000

    # Scans.

    def scan(
        self,
        prefix: Text = "",
        *,
        from_: Text = "",
        to: Text = "",
        backwards: bool = False,
        limit: Optional[int] = None,
    ) -> Iterator[KeyValue]:
        """The keys of all groups with their values, in one order. :class:`Scan` explains the arguments.

        The iterator reads pages as it needs them, and raises :class:`FailedError` if it can't. Each page is
        linearizable, but the whole is no snapshot: it has each key at most once, and every key that exists all the
        time.
        """
        return self._merged(Scan(prefix, from_, to, backwards, limit))

    def keys(
        self, prefix: AnyStr, *, from_: Text = "", to: Text = "", backwards: bool = False, limit: Optional[int] = None
    ) -> Iterator[AnyStr]:
        """As :meth:`scan`, but only the keys, of the same type as the prefix. The prefix may be empty."""
        items = self._merged(Scan(prefix, from_, to, backwards, limit, keys_only=True))
        return (item.key_text if isinstance(prefix, str) else item.key for item in items)

    def scan_atomic(
        self,
        prefix: Text = "",
        *,
        from_: Text = "",
        to: Text = "",
        backwards: bool = False,
        limit: Optional[int] = None,
        keys_only: bool = False,
    ) -> List[KeyValue]:
        """As :meth:`scan`, but the keys of all groups as they were at one moment during this call.

        It reads the whole range into memory, even with a limit. A key that expires during the call may be included.

        :raises FailedError: also if writers outpace the scan, or while the cluster is held at level 4
        """
        request = Scan(prefix, from_, to, backwards, limit, keys_only)
        return ranges.scan_atomic(request, self.groups(request)[0], lambda call: self._wait(self._submit, call))

    def groups(self, request: Scan) -> List[int]:
        """The groups that may have keys of a scan, for :meth:`scan_page`."""
        return wire.groups_of_prefix(arguments.bound(request.prefix), self.describe().placement)

    def scan_page(self, group: int, request: Scan) -> Page:
        """The first keys of a scan in one group, as they all were at one moment. :meth:`Scan.after` goes on."""
        return self._wait(self.scan_page_async, group, request)

    def scan_page_async(self, group: int, request: Scan) -> Future[Page]:
        """See :meth:`scan_page`."""
        return self._submit(scan.call_of(group, request))

    # Watches, leases and locks.

    def watch(
        self,
        key: Text,
        *,
        prefix: bool = False,
        with_previous: bool = False,
        after: Union[int, str, None] = None,
        window_bytes: int = 256 << 10,
    ) -> Watch:
        """Begins a watch, and returns when all its groups have taken it. Close it, or use ``with``.

        A watch from now sees every write that begins after this returns, and none that was acknowledged before this
        call. So to follow keys, watch first and then read them.

        :param prefix: watches all keys that begin with ``key``, which may then be empty
        :param with_previous: each event also has the value that the key had before
        :param after: begins behind this version, or this :meth:`Watch.position`. Default: now.
        :param window_bytes: bytes of changes that each group may send ahead of the reader, 64 to 16 MiB
        :raises HistoryGoneError: if ``after`` is too old
        """
        data = arguments.bound(key) if prefix else arguments.key(key)
        arguments.number(window_bytes, "window", 64, 16 << 20)
        cluster, placement = self._cluster_for(after)
        groups = wire.groups_of_prefix(data, placement) if prefix else [wire.group_of(data, placement)]
        options = (watch.PREFIX if prefix else 0) | (watch.PREVIOUS if with_previous else 0)
        inbox = watch.Inbox(data, options, window_bytes, cluster, groups)
        return Watch(self._runner, inbox, after)

    def _watch_ticket(self, lock: Text, token: int) -> Watch:
        key = arguments.key(lock)
        cluster, placement = self._cluster_for(None)
        inbox = watch.Inbox(key, 0, 256 << 10, cluster, [wire.group_of(key, placement)])
        inbox.token = token
        return Watch(self._runner, inbox, None)

    def lease(self, name: Text, time_to_live: float) -> Lease:
        """Begins a lease, and renews it until it is closed. An earlier lease with this name can't be renewed any more.

        :param name: a key
        :param time_to_live: how long its keys outlive the last renewal, 0.1 seconds to a day
        :raises FailedError: also if a key with this name is no lease
        """
        return Lease(self, name, time_to_live)

    def lock(self, name: Text, time_to_live: float = 10.0) -> Lock:
        """Waits for a lock as long as it takes; see :meth:`try_lock`."""
        held = self.try_lock(name, time_to_live, FOREVER)
        assert held is not None
        return held

    def try_lock(self, name: Text, time_to_live: float = 10.0, patience: float = 0.0) -> Optional[Lock]:
        """Waits for a lock; None if earlier clients take too long. Clients get it in the order of their requests.

        :param name: a key that nothing else uses
        :param time_to_live: how long the lock outlives the last renewal, 0.1 seconds to a day
        :param patience: how long to wait for earlier clients. A cluster that does not answer can add the time of five
            requests.
        :raises ApexError: if the cluster does not take the request, or if 256 clients want the lock already. The caller
            then does not hold the lock.
        """
        return lock.acquire(self, name, time_to_live, patience)

    # One node: the one at "host:port", or by default any. A node of another cluster counts as not reachable.

    def ping(self, address: Optional[str] = None) -> None:
        """Returns when the node has answered."""
        self._ask_node(wire.PING, address, lambda payload: None)

    def metrics(self, address: Optional[str] = None) -> Dict[str, int]:
        """What the node counted since it was started: ``gets``, ``puts``, ``p99_get_us``, ``p99_put_us``."""
        return self._ask_node(wire.METRICS, address, wire.metrics)

    def describe(self, address: Optional[str] = None) -> wire.ClusterDescription:
        """What the node knows of the cluster's servers, groups and leaders."""
        return self._ask_node(wire.DESCRIBE, address, wire.description)

    def _cluster_for(self, after: Union[int, str, None]) -> tuple[Identity, Sequence[int]]:
        """Waits until it is known whether a position is of this cluster. A node that starts does not know that."""
        deadline = time.monotonic() + self._timeout
        while True:
            row = self._ask_node(wire.DESCRIBE, None, bytes)
            told = wire.description(row)
            cluster = Identity.of(told, wire.incarnation(row))
            if cluster.is_sure or watch.fits(after, cluster):
                return cluster, told.placement
            if time.monotonic() >= deadline:
                raise FailedError("TIMEOUT: no node knows yet which cluster it belongs to")
            time.sleep(0.05)

    # How requests are made.

    def _ask_node(self, command: int, address: Optional[str], decode: Callable[[bytes], T]) -> T:
        call = Call(command, result=lambda answer: decode(answer.payload))
        call.address = None if address is None else arguments.address(address)
        result: T = self._wait(self._submit, call)
        return result

    def _read(self, command: int, key: Text, decode: Callable[[wire.Reader], T]) -> Future[Optional[T]]:
        def result(answer: wire.Answer) -> Optional[T]:
            return None if answer.code == wire.NOT_FOUND else decode(wire.Reader(answer.payload))

        data = arguments.key(key)
        return self._submit(Call(command, wire.string(data), data, result, read_flag=self._read_from.value))

    def _write(self, command: int, key: Text, rest: bytes) -> Future[bool]:
        data = arguments.key(key)
        return self._submit(Call(command, wire.string(data) + rest, data, _is_ok, is_write=True))

    def _changes(self, request: Transaction) -> Future[bool]:
        """A write as a transaction, with the answer of its short form."""
        call = transaction.call_of(*self._fences, request)
        decode = call.result
        call.result = lambda answer: any(result.found for result in decode(answer).results)
        return self._submit(call)

    def _first(self, request: Transaction) -> OperationResult:
        return self.transact(request).results[0]

    def _merged(self, request: Scan) -> Iterator[KeyValue]:
        return scan.merged(request, self.groups(request), self.scan_page_async, lambda page: self._wait(lambda: page))

    def _submit(self, call: Call) -> Future[Any]:
        size = wire.COMMAND_HEAD.size + len(call.parts)
        if size > wire.MAX_PAYLOAD_BYTES:
            raise ValueError("a request has at most 2 MiB, not %d bytes" % size)
        self._runner.loop().tell(lambda core: core.submit(call))
        return call.future

    def _wait(self, begin: Callable[..., Future[T]], *parts: object) -> T:
        self._runner.loop().require_other_thread()
        return begin(*parts).result()


def _value(value: Text) -> bytes:
    return wire.string(arguments.value(value))


def _item(reader: wire.Reader) -> Item:
    version, created = reader.fields("QQ")
    return Item(reader.string(), version, created)


def _is_ok(answer: wire.Answer) -> bool:
    return answer.code == wire.OK
