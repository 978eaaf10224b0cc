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
        name, operation = request.string(), wire.COMMANDS[request.number("B")]
        if operation == "SCAN" and name == NAME:
            return wire.PAGE, self.page(*request.numbers("QBI"), request.string(), request.string(), request.string())
        if operation == "SCAN":
            return wire.error("REFUSED: there is no such keyspace")
        key = request.string()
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

    def page(self, group: int, options: int, limit: int, prefix: bytes, low: bytes, high: bytes) -> bytes:
        """The payload of PAGE. It looks at two keys at most, also at deleted ones."""
        assert group == 0, "a keyspace has no groups"
        backwards, limit = options & 1, min(limit or 2, 2)
        keys = [k for k in self.newest if k.startswith(prefix) and low <= k and (not high or k < high)]
        keys.sort(reverse=bool(backwards))
        rows = []
        for key in keys[:limit]:
            time, origin, value = self.newest[key]
            if value is not None:
                fields = struct.pack(">QQ", time, origin) + wire.string(value)
                rows.append(wire.string(key) + (fields if options & 2 else b""))
        rest = keys[limit] + b"\0" * backwards if len(keys) > limit else b""
        return struct.pack(">QBI", 0, options, len(rows)) + b"".join(rows) + wire.string(rest)
