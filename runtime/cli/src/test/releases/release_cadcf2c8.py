"""The archives of cadcf2c8. Its frames are written here, because no client repeats a command at will."""

import contextlib
import os
import signal
import socket
import struct
import subprocess
import threading
import time
from pathlib import Path

from stored import SMALLEST_SEGMENT, Expected, Keys, Release, plain_keys, wait_until

GET, PUT, DEL, OPEN_SESSION, COMMAND, CLOSE_SESSION, CAS = 1, 2, 3, 0x21, 0x22, 0x23, 0x24
OK, VALUE, NOT_FOUND, ERROR, REDIRECT, CAS_FAILED, SESSION = 0x10, 0x11, 0x12, 0x13, 0x14, 0x17, 0x31
MAGIC, FORWARD, PARTITIONS = 0xA9ECBD10, 1, 64
HEADER = struct.Struct(">IBBHII")

# A command or an answer, with its payload.
Frame = tuple[int, bytes]


def string(data: bytes) -> bytes:
    return struct.pack(">I", len(data)) + data


def put(key: bytes, value: bytes) -> Frame:
    return PUT, string(key) + string(value)


def cas(key: bytes, expected: bytes | None, value: bytes) -> Frame:
    condition = b"\0" if expected is None else b"\1" + string(expected)
    return CAS, string(key) + condition + string(value)


def group_of(key: bytes, groups: int) -> int:
    mask, hashed = 2**64 - 1, 0xCBF29CE484222325
    for byte in key:
        hashed = (hashed ^ byte) * 0x100000001B3 & mask
    for factor in (0xFF51AFD7ED558CCD, 0xC4CEB9FE1A85EC53):
        hashed = (hashed ^ hashed >> 33) * factor & mask
    return 1 + (hashed ^ hashed >> 33) % PARTITIONS % groups


def exchange(port: int, frames: list[Frame], flags: int, seconds: float = 10) -> dict[int, Frame]:
    """Sends all frames in one piece. Returns the answers that came, by their frames' places."""
    answers: dict[int, Frame] = {}
    address = ("127.0.0.1", port)
    with contextlib.suppress(OSError, struct.error), socket.create_connection(address, seconds) as to:
        to.sendall(
            b"".join(
                HEADER.pack(MAGIC, code, flags, 0, len(payload), place) + payload
                for place, (code, payload) in enumerate(frames)
            )
        )
        with to.makefile("rb") as stream:
            while len(answers) < len(frames):
                _, code, _, _, length, place = HEADER.unpack(stream.read(HEADER.size))
                answers[place] = code, stream.read(length)
    return answers


class Cluster:
    """Three nodes, and what they must hold."""

    def __init__(self, release: Release, groups: int) -> None:
        self.release = release
        self.groups = groups
        self.keys: Keys = {}

    def leader(self, key: bytes) -> int:
        leaders: list[int] = []

        def is_found() -> bool:
            for node in (1, 2, 3):
                answers = exchange(self.release.port(node), [(GET, string(key))], 0)
                if answers and answers[0][0] in (VALUE, NOT_FOUND):
                    leaders.append(node)
                    return True
            return False

        wait_until(is_found, "a node leads")
        return leaders[0]

    def send(self, key: bytes, *frames: Frame) -> list[Frame]:
        """Sends frames to the leader of a key's group."""
        answers = exchange(self.release.port(self.leader(key)), list(frames), 0)
        return [answers[place] for place in range(len(frames))]

    def write(self, key: bytes, after: bytes | None, *steps: tuple[Frame, int]) -> None:
        """Sends frames together, each with the answer that it must get."""
        answers = self.send(key, *(frame for frame, _ in steps))
        assert [code for code, _ in answers] == [code for _, code in steps], (key, answers)
        self.keys["default", key] = Expected(after)

    def fill(self) -> None:
        for key, value in (plain_keys() | {b"K" * 4096: b"the longest key"}).items():
            self.write(key, value, (put(key, b"first"), OK), (put(key, value), OK))
        self.write(b"deleted", None, (put(b"deleted", b"v"), OK), ((DEL, string(b"deleted")), OK))
        self.write(b"cas", b"2", (cas(b"cas", None, b"1"), OK), (cas(b"cas", b"1", b"2"), OK))
        self.write(b"cas", b"2", (cas(b"cas", None, b"3"), CAS_FAILED))
        self.write(b"cas", b"2", (cas(b"cas", b"1", b"4"), CAS_FAILED))
        self.write(b"no cas", None, (cas(b"no cas", b"", b"1"), CAS_FAILED))
        self.repeat_commands()

    def open_session(self, key: bytes) -> bytes:
        """Returns the group and the id, as later frames have them."""
        group = struct.pack(">Q", group_of(key, self.groups))
        code, payload = self.send(key, (OPEN_SESSION, group + bytes(8)))[0]
        assert code == SESSION, payload
        return group + payload[:8]

    def repeat_commands(self) -> None:
        """A leader logs both copies of a command if the second comes before it has applied the first."""

        def first_of(session: bytes, frame: Frame) -> Frame:
            return COMMAND, session + struct.pack(">QQB", 1, 1, frame[0]) + frame[1]

        key = b"repeated put"
        twice = first_of(self.open_session(key), put(key, b"earlier"))
        self.write(key, b"later", (twice, OK), (put(key, b"later"), OK), (twice, OK))
        key = b"repeated delete"
        twice = first_of(self.open_session(key), (DEL, string(key)))
        self.write(key, b"later", (twice, NOT_FOUND), (put(key, b"later"), OK), (twice, NOT_FOUND))
        key = b"repeated cas"
        twice = first_of(self.open_session(key), cas(key, b"a", b"b"))
        self.write(key, b"a", (twice, CAS_FAILED), (put(key, b"a"), OK), (twice, CAS_FAILED))
        key = b"closed session"
        session = self.open_session(key)
        late = first_of(session, put(key, b"too late"))
        self.write(key, None, ((CLOSE_SESSION, session), OK), (late, ERROR))

    def load(self, node: int, end: threading.Event) -> None:
        for turn in range(10_000):
            keys = [f"load-{node}-{turn}-{i}".encode() for i in range(8)]
            answers = exchange(self.release.port(node), [put(key, b"v") for key in keys], FORWARD)
            for place, key in enumerate(keys):
                is_done = place in answers and answers[place][0] == OK
                self.keys["default", key] = Expected(b"v", is_certain=is_done)
            if not answers or end.is_set():
                return

    def require_keys(self) -> None:
        """The release itself must find what the archive promises."""
        for (_, key), one in self.keys.items():
            wanted = (NOT_FOUND, b"") if one.value is None else (VALUE, string(one.value))
            assert not one.is_certain or self.send(key, (GET, string(key))) == [wanted], key


def make_killed(release: Release) -> None:
    def kill(*nodes: int) -> None:
        files = [release.scratch / f"up/node-{node}/pid" for node in nodes]
        for pid in [int(file.read_text().split()[0]) for file in files]:
            os.kill(pid, signal.SIGKILL)

    def await_writes(count: int) -> None:
        wanted = len(cluster.keys) + count
        wait_until(lambda: len(cluster.keys) >= wanted, "clients have written")

    cluster = Cluster(release, 3)
    end = threading.Event()
    try:
        release.apex("up", "--dir", "up", "--groups", "3", "--ports", release.ports())
        cluster.fill()
        loads = [threading.Thread(target=cluster.load, args=(node, end)) for node in (1, 2, 3)]
        for load in loads:
            load.start()
        await_writes(200)
        kill(1)  # so its log lacks acknowledged writes
        await_writes(600)
        kill(2, 3)
        for load in loads:
            load.join()
        release.apex("down", "--dir", "up")
        release.archive("up-killed", cluster.keys, "up")
        release.apex("up", "--dir", "up")
        cluster.require_keys()
    finally:
        end.set()
        release.apex("down", "--dir", "up")


class Nodes:
    """Nodes that are started one by one, as on several machines."""

    def __init__(self, release: Release) -> None:
        self.release = release
        self.running: dict[int, subprocess.Popen[bytes]] = {}
        for node in (1, 2, 3):
            release.apex("format", "--cluster", "5eed", "--id", str(node), str(self.data(node)))

    def data(self, node: int) -> Path:
        return self.release.scratch / f"nodes/{node}"

    def start(self, *nodes: int) -> None:
        peers = ",".join(f"127.0.0.1:{self.release.port(node)}:{node}" for node in (1, 2, 3))
        for node in nodes:
            self.running[node] = subprocess.Popen(
                [str(self.release.program), "node", "--id", str(node), "--peers", peers]
                + ["--port", str(self.release.port(node)), "--data-dir", str(self.data(node))]
                + ["--segment-bytes", SMALLEST_SEGMENT, "--election-timeout", "1500"],
                stdout=subprocess.DEVNULL,
            )

    def kill(self, *nodes: int) -> None:
        for node in nodes:
            process = self.running.pop(node)
            process.kill()
            process.wait()

    def has(self, node: int, text: bytes) -> bool:
        return any(text in file.read_bytes() for file in self.data(node).glob("wal-*"))


def strand(cluster: Cluster, nodes: Nodes, name: str) -> int:
    """The leader logs writes alone and dies, and the others go on. Returns that leader."""
    leader = cluster.leader(b"any")
    others = [node for node in (1, 2, 3) if node != leader]
    nodes.kill(*others)
    keys = [f"{name}-{i}".encode() for i in range(20)]
    exchange(cluster.release.port(leader), [put(key, b"never committed") for key in keys], 0, 1)
    wait_until(lambda: nodes.has(leader, keys[-1]), "the leader has logged the writes")
    nodes.kill(leader)
    cluster.keys |= {("default", key): Expected(None) for key in keys}
    nodes.start(*others)
    after = f"after {name}".encode()
    cluster.write(after, b"v", (put(after, b"v"), OK))
    return leader


def make_diverged(release: Release) -> None:
    cluster = Cluster(release, 1)
    nodes = Nodes(release)
    try:
        nodes.start(1, 2, 3)
        cluster.fill()
        for letter in (b"a", b"b", b"c"):  # the log needs a second segment
            cluster.write(b"large", letter * 2**20, (put(b"large", letter * 2**20), OK))
        cluster.write(b"large", b"small", (cas(b"large", b"c" * 2**20, b"small"), OK))
        returned = strand(cluster, nodes, "truncated")
        nodes.start(returned)
        wait_until(lambda: nodes.has(returned, b"after truncated"), "the old leader has caught up")
        time.sleep(1)
        stranded = strand(cluster, nodes, "stranded")
        nodes.kill(*nodes.running)
        release.archive("nodes-diverged", cluster.keys, "nodes")
        nodes.start(stranded, 1 + stranded % 3)
        cluster.require_keys()
    finally:
        nodes.kill(*nodes.running)


def make(release: Release) -> None:
    make_killed(release)
    make_diverged(release)
