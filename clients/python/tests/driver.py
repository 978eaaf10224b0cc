"""The conformance suite's driver for this client: reads calls, prints what came of them (clients/conformance)."""

import sys
from urllib.parse import quote, unquote_to_bytes

import apexkv
from apexkv import ApexClient, ReadFrom, Transaction

CLAUSES = {"absent": "if_absent", "present": "if_present", "value": "if_value", "version": "if_version",
           "del": "delete", "incr": "increment", "else": "otherwise"}  # fmt: skip
OPTIONS = {"previous": "with_previous", "window": "window_bytes"}


class Driver:
    """Has a method for each call. Its arguments are the call's words, as bytes."""

    def __init__(self, client):
        self.client = client
        self.last_watch = self.held = None

    def begin(self, command, key, *rest):
        """Begins a call; returns a function that waits for its outcome."""
        if command == "IN":
            space = self.client.keyspace(key.decode())
            methods = {b"GET": space.get_stamped_async, b"PUT": space.put_async, b"DEL": space.delete_async}
            future, say = methods[rest[0]](*rest[1:]), stamped
        elif command == "GET":
            future, say = self.client.get_async(key), value
        elif command == "PUT":
            future, say = self.client.put_async(key, *rest), found
        elif command == "DEL":
            future, say = self.client.delete_async(key), found
        else:
            future, say = (
                self.client.compare_and_set_async(key, None if rest[0] == b"-" else rest[0], rest[1]),
                compared,
            )
        return lambda: say(future.result())

    def call(self, command, *words):
        if command in ("GET", "PUT", "DEL", "CAS", "IN"):
            return self.begin(command, *words)()
        return getattr(self, command.lower())(*words) or "OK"

    def item(self, key):
        item = self.client.get_item(key)
        return "ITEM %s %d %d" % (word(item.value), item.version, item.created) if item else "NOT_FOUND"

    def cas_version(self, key, version, new):
        return compared(self.client.compare_and_set_version(key, int(version), new))

    def cad(self, key, expected):
        return compared(self.client.compare_and_delete(key, expected))

    def cad_version(self, key, version):
        return compared(self.client.compare_and_delete_version(key, int(version)))

    def del_prefix(self, prefix):
        return "NUMBER %d" % self.client.delete_prefix(prefix)

    def del_range(self, low, high):
        return "NUMBER %d" % self.client.delete_range(low, high)

    def incr(self, key, delta):
        return "NUMBER %d" % self.client.increment(key, int(delta))

    def append(self, key, more):
        return "NUMBER %d" % self.client.append(key, more)

    def getset(self, key, new):
        return value(self.client.get_and_set(key, new))

    def put_ttl(self, key, new, millis):
        self.client.put(key, new, seconds(millis))

    def expire(self, key, millis):
        return found(self.client.expire(key, seconds(millis)))

    def persist(self, key):
        return found(self.client.persist(key))

    def ttl(self, key):
        left = self.client.time_to_live(key)
        return (
            "NOT_FOUND" if left is None else "FOREVER" if left == apexkv.FOREVER else "NUMBER %d" % round(left * 1000)
        )

    def txn(self, *clauses):
        transaction = Transaction()
        for clause in clauses:
            name, *parts = clause.decode().split(",")
            if name in ("version", "incr"):
                parts[1] = int(parts[1])
            getattr(transaction, CLAUSES.get(name, name))(*parts)
        succeeded, results = self.client.transact(transaction)
        said = [
            "%d,%d,%d,%s" % (r.version, r.created, r.number, word(r.value or b"")) if r.found else "-" for r in results
        ]
        return " ".join(["THEN" if succeeded else "ELSE", *said])

    def scan_in(self, name, *words):
        return self.scan(*words, source=self.client.keyspace(name.decode()))

    def scan(self, *words, source=None):
        source = source or self.client
        given = options(words)
        prefix = given.get("prefix", b"")
        which = {"from_": given.get("from", b""), "to": given.get("to", b""), "backwards": "backwards" in given}
        which["limit"] = int(given["limit"]) if "limit" in given else None
        if "atomic" in given:
            items = source.scan_atomic(prefix, keys_only="keys" in given, **which)
            return " ".join(["KEYS", *(word(i.key) + ("" if "keys" in given else "=" + word(i.value)) for i in items)])
        if "keys" in given:
            return " ".join(["KEYS", *map(word, source.keys(prefix, **which))])
        return " ".join(["KEYS", *(word(i.key) + "=" + word(i.value) for i in source.scan(prefix, **which))])

    def metrics(self):
        return "METRICS %(gets)d %(puts)d %(p99_get_us)d %(p99_put_us)d" % self.client.metrics()

    def ping(self, address):
        self.client.ping(address.decode())

    def reading(self, source):
        self.client = self.client.reading(ReadFrom[source.decode()])

    def fenced(self, lock, token):
        self.client = self.client.fenced(lock, int(token))

    def watch(self, key, *words):
        given = options(words)
        position = given.pop("position", None)
        how = {OPTIONS.get(name, name): int(text) if text else True for name, text in given.items() if name != "resume"}
        if position:
            how["after"] = position.decode()
        if "resume" in given:
            how["after"] = self.last_watch.position()
        self.last_watch = self.client.watch(key, **how)

    def next(self, millis):
        event = self.last_watch.next(seconds(millis))
        if event is None:
            return "NONE"
        new = word(event.value) if event.kind is apexkv.EventKind.PUT else "-"
        previous = "-" if event.previous is None else word(event.previous)
        return "%s %s %s %d %s" % (event.kind.name, word(event.key), new, event.version, previous)

    def unwatch(self):
        self.last_watch.close()

    def lease(self, name, millis):
        self.held = self.client.lease(name, seconds(millis))
        return "OK %d" % self.held.id

    def lease_put(self, key, new):
        self.held.put(key, new)

    def lock(self, name, millis, patience):
        self.held = self.client.try_lock(name, seconds(millis), seconds(patience))
        return "OK %d" % self.held.token if self.held else "TAKEN"

    def lost(self, millis):
        return "LOST" if self.held.lost.wait(seconds(millis)) else "HELD"

    def release(self):
        self.held.close()


def options(words):
    return {name.decode(): text for name, _, text in (each.partition(b"=") for each in words)}


def seconds(millis):
    return int(millis) / 1000


def word(data):
    return quote(data, safe="")


def value(data):
    return "NOT_FOUND" if data is None else "VALUE " + word(data)


def stamped(answer):
    said = "-" if answer.value is None else word(answer.value)
    return "STAMPED %d %d %s %s" % (*answer.stamp, "SLOPPY" if answer.sloppy else "QUORUM", said)


def found(is_found):
    return "OK" if is_found else "NOT_FOUND"


def compared(holds):
    return "OK" if holds else "CAS_FAILED"


def outcome(call, *words):
    try:
        return call(*words)
    except apexkv.HistoryGoneError as e:
        return "HISTORY_GONE %d" % e.floor
    except apexkv.FencedError as e:
        return "FENCED " + str(e).partition(":")[0]
    except apexkv.FailedError as e:
        return "FAILED " + str(e).partition(":")[0]
    except apexkv.UnknownOutcomeError as e:
        return "UNKNOWN " + str(e).partition(":")[0]


def main():
    with ApexClient(sys.argv[1], timeout=float(sys.argv[2])) as client:
        driver, together = Driver(client), []
        for line in sys.stdin:
            command, *words = line.rstrip("\n").lstrip("+").split(" ")
            words = [unquote_to_bytes(each) for each in words]
            if command == "WAIT":
                while together:
                    print(outcome(together.pop(0)), flush=True)
            elif line.startswith("+"):
                together.append(driver.begin(command, *words))
            else:
                print(outcome(driver.call, command, *words), flush=True)


if __name__ == "__main__":
    main()
