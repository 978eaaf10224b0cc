"""The keys of the small cluster, with transactions, expiry, leases, locks and a history for watches.

So that dialogues can name versions and times, a group's index grows only when a key changes, and the clock stands still
until a dialogue moves it. Limits are not checked.
"""

import collections
import re
import struct

from wire import COMPARISONS, ELSE, IF, THEN, string

Clause = collections.namedtuple("Clause", "section kind key number value", defaults=(0, b""))
Item = collections.namedtuple("Item", "value version created expires lease")
Change = collections.namedtuple("Change", "group version kind key value previous")

PUT, DELETED, EXPIRED = 1, 2, 3
NOT_A_NUMBER, OVERFLOW, FENCED, LEASE_ENDED, NOT_A_LOCK, NAME_TAKEN = 2, 3, 4, 5, 7, 9
ABSENT, DONE = b"\0", b"\1"
TICKET = struct.Struct(">QQQ")  # token, time to live, when it expires


class Abort(Exception):
    """The transaction changes nothing. The argument is its status."""


class Store:
    def __init__(self, placement):
        self.placement = placement
        self.items = {}
        self.indexes = collections.Counter()  # by group
        self.history = []
        self.now = 0  # in ms

    def transact(self, clauses):
        """The payload of RESULTS. The keys are in one group."""
        group = self.placement.group_of(clauses[0].key)
        work = Transaction(self, self.indexes[group] + 1)
        branch, results = THEN, b""
        for place, clause in enumerate(clauses):
            assert (clause.section == IF) == (clause.kind in COMPARISONS), "%s is in the wrong section" % clause.kind
            try:
                if clause.section == IF and not work.holds(clause):
                    branch = ELSE
                elif clause.section == branch:
                    results += work.run(clause)
            except Abort as abort:
                return bytes([abort.args[0], place])
        for key in work.written:
            self.record(key, work.items.get(key), work.version, DELETED)
        self.items = work.items
        return bytes([branch == THEN]) + results

    def record(self, key, item, version, kind_if_absent):
        group = self.placement.group_of(key)
        kind, value = (PUT, item.value) if item else (kind_if_absent, b"")
        self.history.append(Change(group, version, kind, key, value, self.items.get(key)))
        self.indexes[group] = version

    def let_pass(self, millis):
        self.now += millis
        for key, item in list(self.items.items()):
            if 0 < item.expires <= self.now:
                self.record(key, None, self.indexes[self.placement.group_of(key)] + 1, EXPIRED)
                del self.items[key]

    def page(self, group, options, limit, prefix, low, high):
        """The payload of PAGE."""
        backwards, with_values = options & 1, options & 2
        keys = [k for k in self.items if k.startswith(prefix) and low <= k and (not high or k < high)]
        keys = sorted((k for k in keys if self.placement.group_of(k) == group), reverse=bool(backwards))
        rows = [string(k) + (item_fields(self.items[k]) if with_values else b"") for k in keys[:limit]]
        rest = keys[limit] + b"\0" * backwards if len(keys) > limit else b""
        return struct.pack(">QBI", self.indexes[group], options, len(rows)) + b"".join(rows) + string(rest)

    def atomic_page(self, group, options, limit, bounds, continuation, restarts):
        """The payload of an atomic scan's PAGE: the keys of each group in turn, then the changes since its first page."""
        assert not options & 1, "an atomic scan goes backwards"
        prefix, low, high = bounds
        groups = sorted(set(self.placement.groups))
        named, since = struct.unpack(">QQ", continuation[:16]) if continuation else (group, len(self.history))
        assert named == group, "the request goes to another group than its continuation names"
        after = continuation[16:]
        if restarts:
            group, since, after = groups[0], len(self.history), b""

        def wanted(key):
            return key.startswith(prefix) and low <= key and (not high or key < high)

        keys = sorted(k for k in self.items if wanted(k) and k > after and self.placement.group_of(k) == group)
        if len(keys) > limit:
            keys = keys[:limit]
            rest = struct.pack(">QQ", group, since) + (keys[-1] if keys else after)
        elif group != groups[-1]:
            rest = struct.pack(">QQ", groups[groups.index(group) + 1], since)
        else:
            keys, rest = keys + [change.key for change in self.history[since:] if wanted(change.key)], b""
        rows = b""
        for key in keys:
            item = self.items.get(key)
            fields = item_fields(item) if item else bytes(20)
            rows += string(key) + (fields if options & 2 else b"") + struct.pack(">q", -1 if item else -2)
        return struct.pack(">QBI", 0, options | 16 | 8 * restarts, len(keys)) + rows + string(rest)


class Transaction:
    """Works on a copy of the items, because a later clause may abort it."""

    def __init__(self, store, version):
        self.items = dict(store.items)
        self.now = store.now
        self.version = version
        self.written = {}  # keys, in order
        self.guard = None  # the item of its lease

    def holds(self, clause):
        item = self.items.get(clause.key)
        if clause.kind == "fence":
            tickets = self.tickets(clause.key)
            if not tickets or tickets[0][0] != clause.number:
                raise Abort(FENCED)
        elif clause.kind == "lease":
            if not (item and item.lease and clause.number in (0, item.lease)):
                raise Abort(LEASE_ENDED)
            self.guard = item
        elif clause.kind == "value":
            return bool(item) and item.value == clause.value
        elif clause.kind == "version":
            return bool(item) and item.version == clause.number
        else:
            return bool(item) == (clause.kind == "present")
        return True

    def run(self, clause):
        """The result of an operation."""
        _, kind, key, number, value = clause
        item = self.items.get(key)
        life = (item.expires, item.lease) if item else (0, 0)
        if kind in ("lock", "renew-lock", "unlock"):
            return self.queue(kind, key, number)
        if kind == "put":
            return self.set(key, value, self.now + number if number else 0)
        if kind == "put-leased":
            return self.set(key, value, self.guard.expires, self.guard.lease)
        if kind == "append":
            return self.set(key, (item.value if item else b"") + value, *life)
        if kind == "grant":
            if item and not item.lease:
                raise Abort(NAME_TAKEN)
            return self.set(key, value, self.now + number, self.version)
        if kind == "incr":
            if item and not re.fullmatch(rb"-?\d+", item.value):
                raise Abort(NOT_A_NUMBER)
            total = number + (int(item.value) if item else 0)
            if not -(2**63) <= total < 2**63:
                raise Abort(OVERFLOW)
            self.set(key, b"%d" % total, *life)
            return numbered(self.version, total)
        return self.run_on(item, kind, key, number) if item else ABSENT

    def run_on(self, item, kind, key, number):
        """The operations that need their key."""
        if kind == "get":
            return b"\3" + item_fields(item)
        if kind == "ttl":
            return numbered(item.version, item.expires - self.now if item.expires else -1)
        if kind == "del":
            self.remove(key)
        elif kind in ("expire", "persist"):
            self.items[key] = item._replace(expires=self.now + number if number else 0, lease=0)
        elif not item.lease:
            return ABSENT
        else:
            for each in [k for k, other in self.items.items() if other.lease == item.lease]:
                if kind == "renew":
                    self.items[each] = self.items[each]._replace(expires=self.now + number)
                else:
                    self.remove(each)
        return DONE

    def queue(self, kind, key, number):
        tickets = self.tickets(key)
        if tickets is None:
            raise Abort(NOT_A_LOCK)
        token = self.version if kind == "lock" else number
        if kind == "lock":
            tickets.append((token, number, 0))
        place = next((place for place, ticket in enumerate(tickets) if ticket[0] == token), None)
        if place is None:
            return ABSENT
        time_to_live = tickets[place][1]
        tickets[place : place + 1] = [] if kind == "unlock" else [(token, time_to_live, self.now + time_to_live)]
        ends = [end for _, _, end in tickets]
        if tickets:
            self.set(key, b"lock" + b"".join(TICKET.pack(*ticket) for ticket in tickets), max(ends))
        else:
            self.remove(key)
        return DONE if kind == "unlock" else numbered(token, max(ends[:place], default=self.now) - self.now)

    def tickets(self, key):
        """The live tickets of a lock; None if the key is no lock."""
        value = self.items[key].value if key in self.items else b"lock"
        if not value.startswith(b"lock"):
            return None
        return [ticket for ticket in TICKET.iter_unpack(value[4:]) if ticket[2] > self.now]

    def set(self, key, value, expires, lease=0):
        created = self.items[key].created if key in self.items else self.version
        self.items[key] = Item(value, self.version, created, expires, lease)
        self.written[key] = None
        return numbered(self.version, len(value))

    def remove(self, key):
        del self.items[key]
        self.written[key] = None


def numbered(version, number):
    return struct.pack(">BQq", 2, version, number)


def item_fields(item):
    return struct.pack(">QQ", item.version, item.created) + string(item.value)
