"""The archives of 255c56e3: one cluster that goes through disk formats 2, 3 and 4."""

import contextlib
import http.client
import shutil
import urllib.parse

from stored import SMALLEST_SEGMENT, Expected, Keys, Release, plain_keys

TEN_YEARS = 3650 * 86_400
HTTP_OFFSET = 2000


class Cluster:
    """A local cluster, and what it must hold."""

    def __init__(self, release: Release) -> None:
        self.release = release
        self.keys: Keys = {}

    def apex(self, *words: str) -> str:
        return self.release.apex(*words, "--dir", "up")

    def request(self, method: str, keyspace: str, key: bytes, body: bytes | None = None) -> tuple[bytes | None, int]:
        """Returns the value and its version."""
        port = self.release.port(1) + HTTP_OFFSET
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
            path = f"/v1/kv/{urllib.parse.quote(key, safe='')}?keyspace={keyspace}"
            connection.request(method, path, body)
            answer = connection.getresponse()
            value = answer.read()
        assert answer.status in (200, 204, 404), (key, value)
        version = int(answer.getheader("ETag", "0").strip('"'))
        return (None if answer.status == 404 else value), version

    def write(self, keyspace: str, key: bytes, value: bytes | None) -> None:
        self.request("DELETE" if value is None else "PUT", keyspace, key, value)
        self.keys[keyspace, key] = Expected(value)

    def fill(self, keyspace: str) -> None:
        for key, value in plain_keys().items():
            self.write(keyspace, key, value)
        self.write(keyspace, b"key-1", b"overwritten")
        self.write(keyspace, b"key-2", None)

    def use_features(self, tag: str) -> None:
        """Expiry, a lease and transactions, on keys that begin with a hash tag."""
        lease = f"{tag}:lease"
        commands = [
            f"PUTEX {tag}:expires 3650d v",
            f"PUTEX {tag}:persists 3650d v",
            f"PERSIST {tag}:persists",
            f"PUTEX {tag}:expired 1ms v",
            f"LEASE {lease} 3650d",
            f"PUTIN {lease} {tag}:leased v",
            f"TXN IF {tag}:log ABSENT THEN PUT {tag}:log opened AND INCR {tag}:count",
            f"APPEND {tag}:log ,paid",
        ]
        self.apex("cli", *(word for command in commands for word in ("-c", command)))
        holder, _ = self.request("GET", "default", lease.encode())
        for name, expected in {
            "expires": Expected(b"v", seconds_to_live=TEN_YEARS),
            "persists": Expected(b"v"),
            "expired": Expected(None),
            "lease": Expected(holder, seconds_to_live=TEN_YEARS, lease=lease),
            "leased": Expected(b"v", seconds_to_live=TEN_YEARS, lease=lease),
            "log": Expected(b"opened,paid"),
            "count": Expected(b"1"),
        }.items():
            self.keys["default", f"{tag}:{name}".encode()] = expected

    def read_versions(self) -> None:
        for (keyspace, key), expected in self.keys.items():
            value, expected.version = self.request("GET", keyspace, key)
            assert value == expected.value, (key, value)

    def archive(self, version: int, *more: str) -> None:
        for node in (1, 2, 3):
            file = self.release.scratch / f"up/node-{node}/data/superblock-0000000000000000"
            assert max(file.read_bytes()[slot + 5] for slot in (0, 65_536)) == version, file
        self.release.archive(f"format-{version}", self.keys, "up", *more)


def make_format_2(cluster: Cluster) -> None:
    release = cluster.release
    options = ["--segment-bytes", SMALLEST_SEGMENT, "--log-budget", "9m"]
    cluster.apex("up", "--groups", "2", "--ports", release.ports(), "--election-timeout", "1000", *options)
    cluster.fill("default")
    cluster.use_features("{snapshot}")
    cluster.read_versions()
    cluster.apex("backup", "backup")  # for that, nodes write snapshots
    release.archive("backup", cluster.keys, "backup")
    cluster.use_features("{log}")
    cluster.write("default", b"key-3", None)
    cluster.read_versions()
    cluster.apex("down")
    cluster.archive(2)


def make_format_3(cluster: Cluster) -> None:
    scratch = cluster.release.scratch
    cluster.apex("up", "--add", "--port", str(cluster.release.port(4)))
    cluster.apex("ring", "--wait")
    cluster.use_features("{four}")
    cluster.apex("down")
    shutil.copytree(scratch / "up/node-4/data", scratch / "joined")
    cluster.apex("up")
    cluster.apex("server", "leave", "4")
    cluster.apex("up")  # notes that node 4 is out
    cluster.read_versions()
    cluster.apex("down")
    shutil.rmtree(scratch / "up/node-4/data")
    cluster.archive(3, "joined")


def make_format_4(cluster: Cluster) -> None:
    cluster.apex("up")
    quorums = ["--copies", "3", "--read", "2", "--write", "2"]
    cluster.apex("keyspace", "create", "carts", "--kind", "quorum", *quorums)
    cluster.fill("carts")
    for _ in range(40):  # so that all groups get snapshots, and the log reuses its files
        cluster.write("default", b"churn", bytes(250_000))
    cluster.write("default", b"churn", None)
    cluster.write("carts", b"key-3", b"only in the log")
    cluster.write("carts", b"key-4", None)
    cluster.read_versions()
    cluster.apex("kill", "all")
    cluster.archive(4)


def make(release: Release) -> None:
    cluster = Cluster(release)
    try:
        make_format_2(cluster)
        make_format_3(cluster)
        make_format_4(cluster)
    finally:
        cluster.apex("down")
