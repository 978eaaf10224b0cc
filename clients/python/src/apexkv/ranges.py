"""Operations on a whole range of keys: its deletion, and its scan at one moment. See docs/guides/scan.md."""

from __future__ import annotations

import functools
import itertools
import struct
from collections.abc import Callable
from typing import TYPE_CHECKING

from . import arguments, wire
from .errors import ApexError, UnknownOutcomeError
from .scan import VALUES, KeyValue, Scan, item_of
from .state import Call
from .transaction import Transaction

if TYPE_CHECKING:
    from .client import ApexClient

#: Leaves clauses for fencing tokens.
KEYS_PER_TRANSACTION = 60

ATOMIC, RESTART = 4, 8

#: In place of a row's time to live.
REMOVED = -2


def delete(client: ApexClient, keys: Scan) -> int:
    """Each transaction deletes keys of one group, so it needs no cross-partition transactions."""
    count = 0
    try:
        for group in client.groups(keys):
            rest: Scan | None = keys
            while rest is not None:
                page = client.scan_page(group, rest)
                for batch in itertools.batched(page.items, KEYS_PER_TRANSACTION, strict=False):
                    deletions = functools.reduce(Transaction.delete, (item.key for item in batch), Transaction())
                    count += sum(result.found for result in client.transact(deletions).results)
                rest = rest.after(page)
    except ApexError as error:
        if count == 0:
            raise
        raise UnknownOutcomeError(f"{error}; at least {count} keys of the range are deleted") from error
    return count


type AtomicPage = tuple[bool, list[tuple[KeyValue, int]], bytes]


def scan_atomic(scan: Scan, group: int, ask: Callable[[Call], AtomicPage]) -> list[KeyValue]:
    """Applies the rows of all pages to a map. Each page's continuation begins with the next request's group."""
    options = ATOMIC | (0 if scan.keys_only else VALUES)
    bounds = b"".join(wire.string(arguments.bound(bound)) for bound in (scan.prefix, scan.from_, scan.to))
    items: dict[bytes, KeyValue] = {}
    continuation = b""
    while True:
        parts = struct.pack(">QBI", group, options, 0) + bounds + wire.string(continuation)
        restarts, rows, continuation = ask(Call(wire.SCAN, parts, result=_atomic_page, named_group=group))
        if restarts:
            items.clear()
        for item, time_to_live in rows:
            if time_to_live == REMOVED:
                items.pop(item.key, None)
            else:
                items[item.key] = item
        if not continuation:
            return sorted(items.values(), reverse=scan.backwards)[: scan.limit]
        group = int.from_bytes(continuation[:8])


def _atomic_page(answer: wire.Answer) -> AtomicPage:
    reader = wire.Reader(answer.payload)
    _, options, count = reader.fields("QBI")
    rows = [(item_of(reader, options), reader.fields("q")[0]) for _ in range(count)]
    return bool(options & RESTART), rows, reader.string()
