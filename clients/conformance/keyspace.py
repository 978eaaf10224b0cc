"""The small cluster's one quorum keyspace. It has one copy, and no memory of requests: it applies each that comes."""

import struct

import wire

NAME = b"carts"
FIRST_TIME = 10**17  # like real times, too large for a floating-point number
FOUND, SLOPPY = 1, 2


class Keyspace:
    def __init__(self):
        self.time = FIRST_TIME
        self.newest = {}  # key -> time, origin, and the value or None

    def answer(self, node, request, is_sloppy, applied):
        """Answers IN_KEYSPACE, and adds a write to ``applied``."""
        name, operation, key = request.string(), wire.COMMANDS[request.number("B")], request.string()
        value = request.string() if operation == "PUT" else None
        assert operation in ("GET", "PUT", "DEL") and not request.rest, "%s does not fit IN_KEYSPACE" % operation
        if name != NAME:
            return wire.error("REFUSED: there is no such keyspace")
        if operation != "GET":
            self.time += 1
            self.newest[key] = self.time, (node << 16) + (value is None), value
            applied.append(" ".join([operation, *(part.decode() for part in (key, value) if part is not None)]))
        time, origin, value = self.newest.get(key, (0, 1, None))
        is_found = operation == "GET" and value is not None
        head = struct.pack(">QIB", time, origin, FOUND * is_found + SLOPPY * is_sloppy)
        return wire.STAMPED, head + wire.string(value if is_found else b"")
