"""Scans: pages of one group, and the keys of several groups in one order. docs/guides/scan.md tells what they see."""

from __future__ import annotations

import dataclasses
import heapq
import itertools
import struct
from concurrent.futures import Future
from typing import Callable, Iterator, List, NamedTuple, Optional

from . import arguments, wire
from .arguments import Text
from .errors import UNANSWERED, FailedError
from .state import Call

BACKWARDS, VALUES = 1, 2
MOST_PAGE_KEYS = 512

#: With many groups, first pages are short, because few of their keys may ever be wanted.
LEAST_PAGE_KEYS = 16

#: First pages that are asked for at once.
AT_ONCE = 32


class KeyValue(NamedTuple):
    """A key that a scan found. If it asked for keys only, the other fields are empty and 0."""

    key: bytes
    value: bytes = b""
    version: int = 0
    created: int = 0  # the version that the key had when it was created

    @property
    def key_text(self) -> str:
        """The key, read as UTF-8."""
        return self.key.decode("utf-8")

    @property
    def text(self) -> str:
        """The value, read as UTF-8."""
        return self.value.decode("utf-8")


@dataclasses.dataclass(frozen=True)
class Page:
    """The first keys of a scan in one group, as they all were at one moment."""

    items: List[KeyValue]  # there may be fewer than the limit, even none, though more keys follow
    index: int  # the page shows the state after this entry of the group's log
    rest: bytes  # where the scan goes on; empty if no keys follow


@dataclasses.dataclass(frozen=True)
class Scan:
    """Which keys to read, ordered as unsigned bytes. A prefix or bound has at most 4,096 bytes; empty excludes none."""

    prefix: Text = ""
    from_: Text = ""  # only this key and higher ones, in both directions
    to: Text = ""  # only lower keys, in both directions
    backwards: bool = False  # the highest first
    limit: Optional[int] = None  # at most so many keys; 1 or more
    keys_only: bool = False

    def __post_init__(self) -> None:
        for bound in self.prefix, self.from_, self.to:
            arguments.bound(bound)
        if self.limit is not None:
            arguments.number(self.limit, "limit")

    def after(self, page: Page) -> Optional[Scan]:
        """The scan for the keys that follow a page of this one; None if the page was the last."""
        if not page.rest:
            return None
        return dataclasses.replace(self, to=page.rest) if self.backwards else dataclasses.replace(self, from_=page.rest)


def call_of(group: int, scan: Scan) -> Call:
    return Call(wire.SCAN, parts_of(arguments.number(group, "group"), scan), result=page_of, named_group=group)


def parts_of(group: int, scan: Scan) -> bytes:
    options = (BACKWARDS if scan.backwards else 0) | (0 if scan.keys_only else VALUES)
    parts = struct.pack(">QBI", group, options, min(scan.limit or 0, MOST_PAGE_KEYS))
    return parts + b"".join(wire.string(arguments.bound(bound)) for bound in (scan.prefix, scan.from_, scan.to))


def page_of(answer: wire.Answer) -> Page:
    reader = wire.Reader(answer.payload)
    index, options, count = reader.fields("QBI")
    return Page([item_of(reader, options) for _ in range(count)], index, reader.string())


def item_of(reader: wire.Reader, options: int) -> KeyValue:
    key = reader.string()
    version, created = reader.fields("QQ") if options & VALUES else (0, 0)
    return KeyValue(key, reader.string() if options & VALUES else b"", version, created)


def merged(
    scan: Scan, groups: List[int], ask: Callable[[int, Scan], Future[Page]], wait: Callable[[Future[Page]], Page]
) -> Iterator[KeyValue]:
    """Holds one page of each group, and asks for the next one only when the next key depends on it."""
    most = min(scan.limit or MOST_PAGE_KEYS, MOST_PAGE_KEYS)
    first = dataclasses.replace(scan, limit=min(most, max(LEAST_PAGE_KEYS, MOST_PAGE_KEYS // len(groups))))

    def keys_of(group: int, page: Page) -> Iterator[KeyValue]:
        rest: Optional[Scan] = first
        while rest is not None:
            yield from page.items
            rest = dataclasses.replace(rest, limit=min(most, 2 * (rest.limit or most))).after(page)
            if rest is not None:
                page = wait(ask(group, rest))

    def first_page(group: int, page: Future[Page]) -> Page:
        """A page that timed out in flight may have queued behind the others, so it is asked alone."""
        try:
            return wait(page)
        except FailedError as error:
            if len(groups) == 1 or str(error) != UNANSWERED:
                raise
        return wait(ask(group, first))

    sources = []
    for at in range(0, len(groups), AT_ONCE):
        asked = [(group, ask(group, first)) for group in groups[at : at + AT_ONCE]]
        sources += [keys_of(group, first_page(group, page)) for group, page in asked]
    yield from itertools.islice(heapq.merge(*sources, key=lambda item: item.key, reverse=scan.backwards), scan.limit)
