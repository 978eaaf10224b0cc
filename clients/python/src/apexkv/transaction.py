"""Transactions and their results. docs/guides/transactions.md tells what they do."""

from __future__ import annotations

import struct
from typing import List, NamedTuple, Optional, Tuple

from . import arguments, wire
from .arguments import Text
from .era import Era
from .errors import FailedError, FencedError
from .state import Call

MOST_CLAUSES = 64

# Sections, and kinds of clauses.
IF, THEN, ELSE = range(3)
ABSENT, VALUE, VERSION, PRESENT, FENCE, LEASE = range(6)
GET, PUT, DEL, INCR, APPEND, EXPIRE, PERSIST, TTL = range(0x10, 0x18)
GRANT, PUT_LEASED, RENEW, REVOKE, LOCK, RENEW_LOCK, UNLOCK = range(0x18, 0x1F)

#: The error of a transaction that changed nothing, by its status.
ABORTS = {
    2: (FailedError, "NOT_A_NUMBER: increment needs a decimal number of 64 bits, such as -12"),
    3: (FailedError, "OVERFLOW: the sum of increment does not fit into 64 bits"),
    4: (FencedError, "FENCED: the token does not hold the lock"),
    5: (FencedError, "LEASE_ENDED: the lease has expired, was revoked, or never began"),
    6: (FailedError, "LEASE_FULL: a lease has at most 1,024 keys; begin another one"),
    7: (FailedError, "NOT_A_LOCK: a key with this name has another value; choose a free name"),
    8: (FailedError, "LOCK_FULL: 256 clients hold or want this lock; try again later"),
    9: (FailedError, "NAME_TAKEN: a key with this name has another value; choose a free name"),
}


class OperationResult(NamedTuple):
    """The result of one operation of a transaction. Numbers that it does not have are 0."""

    found: bool  # False if the operation needs its key, and that was absent
    version: int = 0  # of the key's value; all values that one transaction sets in a group get the same
    created: int = 0  # of a read: the version that the key had when it was created
    number: int = 0  # the sum of an increment, the length of the value that was set, or a time in milliseconds
    value: Optional[bytes] = None  # of a read that found its key

    @property
    def text(self) -> Optional[str]:
        """The value, read as UTF-8."""
        return None if self.value is None else self.value.decode("utf-8")


class TransactionResult(NamedTuple):
    """What a transaction did."""

    succeeded: bool  # all comparisons held; if False, the operations after ``otherwise`` ran
    results: Tuple[OperationResult, ...]  # one for each operation that ran, in order


class _Clause(NamedTuple):
    key: bytes
    section: int
    kind: int
    number: int
    value: bytes


class Transaction:
    """Comparisons, operations for the case that all of them hold, and operations for the other case.

    The server does all of it in one atomic step. Write the three parts in this order::

        Transaction().if_absent("seat:{7}").put("seat:{7}", "ada").otherwise().get("seat:{7}")

    Each operation sees what earlier ones did. Unless the cluster allows cross-partition transactions,
    all keys must be in one group: give them the same part in braces. There
    are at most 64 comparisons and operations. Each method changes the transaction, and returns it. It can be sent many
    times. A time to live is in seconds, up to 100 years.
    """

    def __init__(self) -> None:
        self._clauses: List[_Clause] = []
        self._section = IF
        self._era: Optional[Era] = None
        self._is_renewal = self._is_hedge = False

    def if_absent(self, key: Text) -> Transaction:
        """Holds if the key is absent."""
        return self._add(ABSENT, key)

    def if_present(self, key: Text) -> Transaction:
        """Holds if the key is present."""
        return self._add(PRESENT, key)

    def if_value(self, key: Text, value: Text) -> Transaction:
        """Holds if the key has this value."""
        return self._add(VALUE, key, 0, value)

    def if_version(self, key: Text, version: int) -> Transaction:
        """Holds if the key has this version, which is 1 or more."""
        return self._add(VERSION, key, arguments.number(version, "version"))

    def while_holding(self, lock: Text, token: int) -> Transaction:
        """A guard: the whole transaction fails with :class:`FencedError`, unless this token holds the lock."""
        return self._add(FENCE, lock, arguments.number(token, "token"))

    def in_lease(self, name: Text, lease: int) -> Transaction:
        """A guard: the whole transaction fails, unless the lease with this id lives; 0 is any. There is at most one."""
        return self._add(LEASE, name, arguments.number(lease, "lease's id", 0))

    def get(self, key: Text) -> Transaction:
        """Reads a key. The result has its value and versions, if it is found."""
        return self._add(GET, key)

    def put(self, key: Text, value: Text, time_to_live: Optional[float] = None) -> Transaction:
        """Sets a key. Without a time to live, it does not expire. The result has its new version."""
        return self._add(PUT, key, 0 if time_to_live is None else arguments.millis(time_to_live), value)

    def delete(self, key: Text) -> Transaction:
        """Removes a key. The result tells whether it was found."""
        return self._add(DEL, key)

    def increment(self, key: Text, delta: int = 1) -> Transaction:
        """Adds to the decimal number in a key; an absent key counts as 0. The number of the result is the sum.

        If the value is no number, or the sum does not fit into 64 bits, the whole transaction fails.
        """
        return self._add(INCR, key, arguments.number(delta, "delta", -arguments.MOST_NUMBER - 1))

    def append(self, key: Text, value: Text) -> Transaction:
        """Adds to the end of a value; an absent key counts as empty. The number of the result is the new length."""
        return self._add(APPEND, key, 0, value)

    def expire(self, key: Text, time_to_live: float) -> Transaction:
        """Lets a key expire after this time from now. The result tells whether it was found."""
        return self._add(EXPIRE, key, arguments.millis(time_to_live))

    def persist(self, key: Text) -> Transaction:
        """Lets a key never expire. The result tells whether it was found."""
        return self._add(PERSIST, key)

    def time_to_live(self, key: Text) -> Transaction:
        """Reads how long a key still lives. The number of the result is in milliseconds; -1 if it does not expire."""
        return self._add(TTL, key)

    def put_leased(self, key: Text, value: Text) -> Transaction:
        """Sets a key that belongs to the lease of :meth:`in_lease`, and so ends with it."""
        return self._add(PUT_LEASED, key, 0, value)

    def grant(self, name: Text, time_to_live: float) -> Transaction:
        """Begins a lease, whose first key is its name. The version of the result is its id.

        Like :meth:`renew` and :meth:`revoke`, it must be the only operation.
        """
        return self._add(GRANT, name, arguments.millis(time_to_live))

    def renew(self, name: Text, time_to_live: float) -> Transaction:
        """Lets a lease live for this time from now. The result tells whether it was found."""
        return self._add(RENEW, name, arguments.millis(time_to_live))

    def revoke(self, name: Text) -> Transaction:
        """Removes all keys of a lease. The result tells whether it was found."""
        return self._add(REVOKE, name)

    def take_ticket(self, name: Text, time_to_live: float) -> Transaction:
        """Joins the queue of a lock with a ticket, and does not wait. The version of the result is the ticket's token.

        Its number is 0 if the ticket holds the lock. Otherwise it tells after how many milliseconds all earlier tickets
        expire, unless they are renewed.
        """
        return self._add(LOCK, name, arguments.millis(time_to_live))

    def renew_ticket(self, name: Text, token: int) -> Transaction:
        """Lets a ticket live for its whole time again. The result is that of :meth:`take_ticket`, if found."""
        return self._add(RENEW_LOCK, name, arguments.number(token, "token"))

    def drop_ticket(self, name: Text, token: int) -> Transaction:
        """Removes a ticket, whether it holds or waits. The result tells whether it was found."""
        return self._add(UNLOCK, name, arguments.number(token, "token"))

    def otherwise(self) -> Transaction:
        """The operations that follow run if a comparison does not hold."""
        if self._section == ELSE:
            raise ValueError("a transaction has one else-part, this is the second")
        self._section = ELSE
        return self

    def _within(self, era: Era) -> Transaction:
        """It fails as fenced instead of being sent after this era."""
        self._era = era
        return self

    def _add(self, kind: int, key: Text, number: int = 0, value: Text = b"") -> Transaction:
        if kind < GET and self._section != IF:
            raise ValueError("comparisons come before all operations, this one after")
        section = IF if kind < GET else max(self._section, THEN)
        self._clauses.append(_Clause(arguments.key(key), section, kind, number, arguments.value(value)))
        self._section = section
        return self


def call_of(*parts: Transaction) -> Call:
    """The request for the clauses of these transactions together. All but the last have only comparisons."""
    clauses = [clause for part in parts for clause in part._clauses]
    if not parts[-1]._clauses or len(clauses) > MOST_CLAUSES:
        raise ValueError("a transaction has 1 to %d comparisons and operations, not %d" % (MOST_CLAUSES, len(clauses)))
    payload = b"".join(
        wire.string(key) + struct.pack(">BBq", section, kind, number) + wire.string(value)
        for key, section, kind, number, value in clauses
    )
    writes = any(clause.section != IF and clause.kind not in (GET, TTL) for clause in clauses)
    sections = [clause.section for clause in clauses]
    call = Call(wire.TXN, payload, clauses[0].key, lambda answer: _decode(answer.payload, sections), is_write=writes)
    call.eras = [part._era for part in parts if part._era is not None]
    if parts[-1]._is_renewal:  # it may be applied twice, so it is sent like a read: without a session
        call.is_renewal, call.is_write, call.is_hedge = True, False, parts[-1]._is_hedge
    return call


def _decode(payload: bytes, sections: List[int]) -> TransactionResult:
    reader = wire.Reader(payload)
    status = reader.number("B")
    if status in ABORTS:
        error, message = ABORTS[status]
        raise error("%s (clause %d); nothing was changed" % (message, reader.number("B")))
    if status > 1:
        raise wire.MalformedFrame("a transaction's status %d is not understood" % status)
    return TransactionResult(
        status == 1, tuple(_result(reader) for _ in range(sections.count(THEN if status else ELSE)))
    )


def _result(reader: wire.Reader) -> OperationResult:
    kind = reader.number("B")
    if kind in (0, 1):
        return OperationResult(found=kind == 1)
    if kind == 2:
        return OperationResult(True, version=reader.number("Q"), number=reader.number("q"))
    if kind == 3:
        return OperationResult(True, version=reader.number("Q"), created=reader.number("Q"), value=reader.string())
    raise wire.MalformedFrame("a result of kind %d is not understood" % kind)
