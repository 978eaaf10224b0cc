"""Frames of the client protocol: ``docs/reference/wire-protocol.md`` describes each field."""

from __future__ import annotations

import struct
from typing import Any, Dict, List, NamedTuple, Optional, Tuple

MAGIC = 0xA9ECBD10
HEADER = struct.Struct(">IBBHII")  # magic, command, flags, sender, payload bytes, sequence

MAX_KEY_BYTES = 4096
MAX_QUORUM_KEY_BYTES = 4090
MAX_VALUE_BYTES = 1 << 20
MAX_PAYLOAD_BYTES = 2 << 20
COMMAND_HEAD = struct.Struct(">QQQQB")  # group, session, number, lowest unanswered, operation

# Commands.
GET, PUT, DEL, PING, METRICS = 0x01, 0x02, 0x03, 0x04, 0x05
DESCRIBE, OPEN_SESSION, COMMAND, CLOSE_SESSION, CAS = 0x20, 0x21, 0x22, 0x23, 0x24
GET_ITEM, READ_INDEX, TXN, SCAN, WATCH, WATCH_MORE, UNWATCH = 0x25, 0x26, 0x40, 0x41, 0x42, 0x43, 0x44
IN_KEYSPACE, AUTH = 0x45, 0x49

# Answers.
OK, VALUE, NOT_FOUND, ERROR, REDIRECT = 0x10, 0x11, 0x12, 0x13, 0x14
PONG, METRICS_RESPONSE, CAS_FAILED, DESCRIPTION, SESSION = 0x15, 0x16, 0x17, 0x30, 0x31
ITEM, RESULTS, PAGE, CHANGES, HISTORY_GONE, INDEX = 0x18, 0x19, 0x1A, 0x1B, 0x1C, 0x32
STAMPED, PROGRESS = 0x1D, 0x3E

#: The definite answers to each command.
FITTING = {
    GET: (VALUE, NOT_FOUND),
    PUT: (OK,),
    DEL: (OK, NOT_FOUND),
    CAS: (OK, CAS_FAILED),
    GET_ITEM: (ITEM, NOT_FOUND),
    TXN: (RESULTS,),
    SCAN: (PAGE,),
    READ_INDEX: (INDEX,),
    IN_KEYSPACE: (STAMPED,),
    CLOSE_SESSION: (OK,),
    PING: (PONG,),
    METRICS: (METRICS_RESPONSE,),
}

#: Redirect me rather than forward my request, and answer in any order.
FLAG_DIRECT = 2

#: Send PROGRESS while my request arrives. Longer requests than this ask for it.
FLAG_PROGRESS, LONG_REQUEST_BYTES = 1, 4096

#: In an answer: its request, a WATCH, has had its answer before.
FLAG_FURTHER = 1


class MalformedFrame(Exception):
    """Bytes that are not what the protocol says."""


class Answer(NamedTuple):
    """One frame from a node."""

    code: int
    flags: int
    sequence: int
    payload: bytes


class Reader:
    """Takes the fields of a payload, one after the other."""

    def __init__(self, payload: bytes) -> None:
        self._payload = payload
        self._at = 0

    def fields(self, layout: str) -> Tuple[Any, ...]:
        """The layout is that of ``struct``, and big-endian."""
        at, self._at = self._at, self._at + struct.calcsize(">" + layout)
        if self._at > len(self._payload):
            raise MalformedFrame("it sent a payload that is cut short")
        return struct.unpack_from(">" + layout, self._payload, at)

    def number(self, layout: str) -> int:
        return int(self.fields(layout)[0])

    def string(self) -> bytes:
        length = self.number("I")
        at, self._at = self._at, self._at + length
        if self._at > len(self._payload):
            raise MalformedFrame("it sent a string that is cut short")
        return self._payload[at : self._at]

    def table(self) -> List[Reader]:
        return [Reader(self.string()) for _ in range(self.number("I"))]


class ClusterDescription(NamedTuple):
    """What one node knows of its cluster."""

    cluster: bytes  # its id, the same on all its nodes
    node: int  # the one that answered
    placement: List[int]  # the group of partition 0, 1, ...
    members: Dict[int, str]  # node -> "host:port"
    leaders: Dict[int, int]  # group -> the leader's node, 0 if it is not known


def frame(command: int, payload: bytes, sequence: int, flags: int = 0) -> bytes:
    return HEADER.pack(MAGIC, command, flags, 0, len(payload), sequence) + payload


def string(value: bytes) -> bytes:
    return struct.pack(">I", len(value)) + value


def login(user: str, secret: str) -> bytes:
    """An AUTH with sequence 0, which gets no answer if it succeeds."""
    return frame(AUTH, string(user.encode()) + string(secret.encode()), 0, FLAG_DIRECT)


def take_frame(buffer: bytearray) -> Optional[Answer]:
    """Cuts the first whole frame off the buffer; None if there is none yet."""
    if len(buffer) < HEADER.size:
        return None
    magic, code, flags, _, length, sequence = HEADER.unpack_from(buffer)
    if magic != MAGIC or length > MAX_PAYLOAD_BYTES:
        raise MalformedFrame("it sent bytes that are not a frame of this protocol")
    end = HEADER.size + length
    if len(buffer) < end:
        return None
    payload = bytes(buffer[HEADER.size : end])
    del buffer[:end]
    return Answer(code, flags, sequence, payload)


def text(payload: bytes) -> str:
    """A payload that is one string: an error's message, or an address."""
    return Reader(payload).string().decode("utf-8", "replace")


def hashed(key: bytes) -> bytes:
    """What decides a key's partition: the part between the first { and the next }, if there is any; else all of it."""
    opening = key.find(b"{")
    closing = key.find(b"}", opening + 1)
    return key[opening + 1 : closing] if -1 < opening < closing - 1 else key


def partition(key: bytes, partitions: int) -> int:
    """The partition of a key: FNV-1a with a final mix, the same on every server and client."""
    mask = 0xFFFFFFFFFFFFFFFF
    h = 0xCBF29CE484222325
    for byte in hashed(key):
        h = (h ^ byte) * 0x100000001B3 & mask
    for factor in (0xFF51AFD7ED558CCD, 0xC4CEB9FE1A85EC53):
        h = (h ^ h >> 33) * factor & mask
    return (h ^ h >> 33) % partitions


def groups_of_prefix(prefix: bytes, placement: List[int]) -> List[int]:
    """The groups that can have keys with a prefix: only one if it has a whole part in braces."""
    if hashed(prefix) != prefix:
        return [group_of(prefix, placement)]
    return sorted(set(placement))


def group_of(key: bytes, placement: List[int]) -> int:
    return placement[partition(key, len(placement))]


def metrics(payload: bytes) -> Dict[str, int]:
    return dict(zip(("gets", "puts", "p99_get_us", "p99_put_us"), Reader(payload).fields("4Q")))


def session(payload: bytes) -> Tuple[int, int, float]:
    """Id, window and time to live (seconds) of a session that was opened."""
    identity, window, _, millis = Reader(payload).fields("QIIQ")
    if not (identity and window and millis):
        raise MalformedFrame("a session's id, window and time to live are positive")
    return identity, window, millis / 1000


def description(payload: bytes) -> ClusterDescription:
    """Reads what routing needs of a DESCRIPTION, version 2. Rows and payload may go on with what is new."""
    reader = Reader(payload)
    version, _ = reader.fields("HH")
    if version != 2:
        raise MalformedFrame("a description of version %d is not understood" % version)
    cluster, node = Reader(reader.string()).fields("16sI")
    placement = [row.number("Q") for row in reader.table()]
    members = {row.number("I"): row.string().decode("utf-8", "replace") for row in reader.table()}
    leaders = {row.number("Q"): row.number("I") for row in reader.table()}
    if not placement or 0 in placement or not members:
        raise MalformedFrame("a description lacks partitions, groups or members")
    return ClusterDescription(cluster, node, placement, members, leaders)


def incarnation(payload: bytes) -> int:
    """The incarnation in a DESCRIPTION."""
    row = Reader(payload[4:]).string()
    return Reader(row[100 + Reader(row[88:]).number("I") :]).number("Q")  # behind diskMode and snapshotBytes
