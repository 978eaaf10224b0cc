"""Quorum keyspaces: see ``docs/keyspaces.md``."""

from __future__ import annotations

from concurrent.futures import Future
from typing import TYPE_CHECKING, NamedTuple, Optional

from . import arguments, wire
from .arguments import Text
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
