"""The codes and the layouts of docs/reference/wire-protocol.md, as a server needs them."""

import re
import struct

MAGIC = 0xA9ECBD10
COMMANDS = {1: "GET", 2: "PUT", 3: "DEL", 4: "PING", 5: "METRICS", 0x20: "DESCRIBE", 0x21: "OPEN_SESSION",
            0x22: "COMMAND", 0x23: "CLOSE_SESSION", 0x24: "CAS", 0x25: "GET_ITEM", 0x26: "READ_INDEX", 0x40: "TXN",
            0x41: "SCAN", 0x42: "WATCH", 0x43: "WATCH_MORE", 0x44: "UNWATCH", 0x45: "IN_KEYSPACE"}  # fmt: skip
OK, VALUE, NOT_FOUND, ERROR, REDIRECT, PONG, MEASURED, CAS_FAILED, ITEM, RESULTS, PAGE, CHANGES, HISTORY_GONE = range(
    0x10, 0x1D
)
STAMPED, DESCRIBED, OPENED, INDEX = 0x1D, 0x30, 0x31, 0x32
PROGRESS, FLAG_PROGRESS = 0x3E, 1
FLAG_FURTHER, FLAG_DIRECT, FLAG_REPLICA, FLAG_STALE = 1, 2, 4, 8

COMPARISONS = "absent value version present fence lease".split()
OPERATIONS = "get put del incr append expire persist ttl grant put-leased renew revoke lock renew-lock unlock".split()
CLAUSES = {**dict(enumerate(COMPARISONS)), **dict(enumerate(OPERATIONS, 0x10))}
IF, THEN, ELSE = range(3)


class Reader:
    """Takes the fields of a payload, one after the other."""

    def __init__(self, data):
        self.rest = data

    def numbers(self, layout):
        size = struct.calcsize(">" + layout)
        fields, self.rest = struct.unpack(">" + layout, self.rest[:size]), self.rest[size:]
        return fields

    def number(self, layout):
        return self.numbers(layout)[0]

    def string(self):
        return self.number("%ds" % self.number("I"))


def frame(code, flags, node, sequence, payload):
    return struct.pack(">IBBHII", MAGIC, code, flags, node, len(payload), sequence) + payload


def string(data):
    return struct.pack(">I", len(data)) + data


def error(message):
    return ERROR, string(message.encode())


def row(fields):
    return string(fields + b"later")


def table(rows):
    return struct.pack(">I", len(rows)) + b"".join(map(row, rows))


def partition(key, partitions):
    tag = re.match(rb"[^{]*\{([^}]+)\}", key, re.DOTALL)
    key = tag[1] if tag else key
    h = 0xCBF29CE484222325
    for byte in key:
        h = (h ^ byte) * 0x100000001B3 % 2**64
    h = (h ^ h >> 33) * 0xFF51AFD7ED558CCD % 2**64
    h = (h ^ h >> 33) * 0xC4CEB9FE1A85EC53 % 2**64
    return (h ^ h >> 33) % partitions
