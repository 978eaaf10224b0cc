"""One watch on one connection of the small cluster."""

import struct

from store import TICKET
from wire import string

PREFIX, PREVIOUS, FROM_NOW, WAITER = 1, 2, 4, 8
MOST_CREDIT = 16 << 20


class Watcher:
    def __init__(self, request, store):
        self.group, self.read, credit, self.options = request.numbers("QQIB")
        self.key = request.string()
        self.token = request.number("Q") if self.options & WAITER else None
        if self.options & FROM_NOW:
            self.read = max(self.read, store.indexes[self.group])
        self.unsent = []  # version and bytes of the changes up to ``read``
        self.credit = 0
        self.add_credit(credit)

    def add_credit(self, more):
        assert more <= MOST_CREDIT, "a credit of %d bytes" % more
        self.credit += more

    def catch_up(self, store):
        for change in store.history:
            matches = change.key.startswith(self.key) if self.options & PREFIX else change.key == self.key
            if matches and change.group == self.group and change.version > self.read and self.wakes(change.value):
                self.unsent.append((change.version, self.row(change)))
        self.read = max(self.read, store.indexes[self.group])

    def wakes(self, value):
        """False if the watch is a lock waiter's, and an earlier ticket lives until that waiter's next renewal."""
        end = 0
        for token, time_to_live, expiry in TICKET.iter_unpack(value[4:] if self.token else b""):
            if token == self.token:
                return expiry - end > time_to_live * 2 // 3
            end = max(end, expiry)
        return True

    def row(self, change):
        row = struct.pack(">QB", change.version, change.kind) + string(change.key) + string(change.value)
        if self.options & PREVIOUS:
            value, version = change.previous[:2] if change.previous else (b"", 0)
            row += struct.pack(">Q", version) + string(value)
        return row

    def take(self, most_bytes):
        """The next bytes of changes, as far as the credit allows."""
        data, room = b"", min(most_bytes, self.credit)
        while self.unsent and len(data) < room:
            version, row = self.unsent.pop(0)
            part, rest = row[: room - len(data)], row[room - len(data) :]
            data += part
            if rest:
                self.unsent.insert(0, (version, rest))
        self.credit -= len(data)
        return data

    def head(self, last):
        """What CHANGES and HISTORY_GONE begin with; ``last`` is their applied index, or their floor."""
        complete = self.unsent[0][0] - 1 if self.unsent else self.read
        return struct.pack(">QQQ", self.group, complete, last)
