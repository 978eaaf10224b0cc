"""Quorum keyspaces: see ``docs/guides/keyspaces.md``."""

from __future__ import annotations

from concurrent.futures import Future
from typing import TYPE_CHECKING, AnyStr, Iterator, NamedTuple, Optional

from . import arguments, wire
from .arguments import Text
from .scan import KeyValue, Page, Scan, merged, page_of, parts_of
from .state import Call

if TYPE_CHECKING:
    from .client import ApexClient

FOUND, SLOPPY = 1, 2  # flags of STAMPED


class WriteStamp(NamedTuple):
    """Of two writes of a key, the one with the higher stamp wins."""

    time: int  # Unix milliseconds * 65,536 + a count
    origin: int  # decides between equal times


class Stamped(NamedTuple):
    """An answer of a quorum keyspace."""

    stamp: WriteStamp  # of this write, or of the one that this read has found
    sloppy: bool  # there was no quorum of copies, so the keyspace's promises do not hold
    value: Optional[bytes]  # None unless a read has found one

    @property
    def text(self) -> Optional[str]:
        """The value, read as UTF-8."""
        return None if self.value is None else self.value.decode("utf-8")


class QuorumKeyspace:
    """A quorum keyspace, from :meth:`ApexClient.keyspace`. It is not linearizable. Keys have 1 to 4,090 bytes.

    A write that may have been applied is never sent again: it raises :class:`UnknownOutcomeError`.
    """

    def __init__(self, client: ApexClient, name: str) -> None:
        self._client = client
        self._name = wire.string(arguments.keyspace(name))

    def get(self, key: Text) -> Optional[str]:
        """The value of a key as text, or None if the key is absent. For other values: :meth:`get_stamped`."""
        return self.get_stamped(key).text

    def get_stamped(self, key: Text) -> Stamped:
        """The value of a key, if it has one, with its stamp."""
        return self._client._wait(self.get_stamped_async, key)

    def get_stamped_async(self, key: Text) -> Future[Stamped]:
        """See :meth:`get_stamped`."""
        return self._submit(wire.GET, key)

    def put(self, key: Text, value: Text) -> Stamped:
        """Sets a key to a value, unless it has a write with a higher stamp."""
        return self._client._wait(self.put_async, key, value)

    def put_async(self, key: Text, value: Text) -> Future[Stamped]:
        """See :meth:`put`."""
        return self._submit(wire.PUT, key, wire.string(arguments.value(value)))

    def delete(self, key: Text) -> Stamped:
        """Removes a key, unless it has a write with a higher stamp. It does not tell whether the key had a value."""
        return self._client._wait(self.delete_async, key)

    def delete_async(self, key: Text) -> Future[Stamped]:
        """See :meth:`delete`."""
        return self._submit(wire.DEL, key)

    def scan(
        self,
        prefix: Text = "",
        *,
        from_: Text = "",
        to: Text = "",
        backwards: bool = False,
        limit: Optional[int] = None,
    ) -> Iterator[KeyValue]:
        """The keys with their values, in their order. :class:`Scan` explains the arguments.

        Each key is read as :meth:`get` reads it, but never sloppily. Its ``version`` and ``created`` are the time and
        the origin of its stamp. The iterator raises :class:`FailedError` if a partition has too few copies.
        """
        return self._items(Scan(prefix, from_, to, backwards, limit))

    def keys(
        self, prefix: AnyStr, *, from_: Text = "", to: Text = "", backwards: bool = False, limit: Optional[int] = None
    ) -> Iterator[AnyStr]:
        """As :meth:`scan`, but only the keys, of the same type as the prefix. The prefix may be empty."""
        items = self._items(Scan(prefix, from_, to, backwards, limit, keys_only=True))
        return (item.key_text if isinstance(prefix, str) else item.key for item in items)

    def scan_page(self, request: Scan) -> Page:
        """The first keys of a scan. :meth:`Scan.after` goes on."""
        return self._client._wait(self.scan_page_async, request)

    def scan_page_async(self, request: Scan) -> Future[Page]:
        """See :meth:`scan_page`."""
        call = Call(wire.IN_KEYSPACE, self._name + bytes([wire.SCAN]) + parts_of(0, request), result=page_of)
        call.quorum_key = self._name  # all pages go to one node
        call.answered_as = wire.SCAN
        return self._client._submit(call)

    def _items(self, request: Scan) -> Iterator[KeyValue]:
        wait = self._client._wait
        return merged(request, [0], lambda _, rest: self.scan_page_async(rest), lambda page: wait(lambda: page))

    def _submit(self, operation: int, key: Text, rest: bytes = b"") -> Future[Stamped]:
        data = arguments.key(key, wire.MAX_QUORUM_KEY_BYTES)
        parts = self._name + bytes([operation]) + wire.string(data) + rest
        call = Call(wire.IN_KEYSPACE, parts, result=_stamped, is_write=operation != wire.GET)
        call.quorum_key = data
        return self._client._submit(call)


def _stamped(answer: wire.Answer) -> Stamped:
    reader = wire.Reader(answer.payload)
    time, origin, flags = reader.fields("QIB")
    value = reader.string()
    return Stamped(WriteStamp(time, origin), bool(flags & SLOPPY), value if flags & FOUND else None)
