"""What the makers of all releases share: the build, the expected keys, and archives."""

import shutil
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

SMALLEST_SEGMENT = "2187264"


@dataclass
class Expected:
    """A line of expected.tsv, without keyspace and key."""

    value: bytes | None
    is_certain: bool = True
    version: int = 0
    seconds_to_live: int = 0
    lease: str = ""


# By keyspace and key.
Keys = dict[tuple[str, bytes], Expected]


@dataclass
class Release:
    """A built release. Its commands run in the scratch directory."""

    program: Path
    first_port: int
    scratch: Path
    archives: Path

    def port(self, node: int) -> int:
        return self.first_port + node - 1

    def ports(self) -> str:
        return ",".join(str(self.port(node)) for node in (1, 2, 3))

    def apex(self, *words: str) -> str:
        return subprocess.check_output([self.program, *words], cwd=self.scratch, text=True)

    def archive(self, name: str, keys: Keys, *parts: str) -> None:
        """Packs parts of the scratch directory, without messages, process ids and gossip keys."""
        packed = self.scratch / "packed"
        packed.mkdir()
        subprocess.check_call(["cp", "-r", "--sparse=always", *parts, packed], cwd=self.scratch)
        (packed / "expected.tsv").write_text("".join(lines(keys)))
        self.archives.mkdir(exist_ok=True)
        left_out = [f"--exclude={one}" for one in ("log", "log.*", "stderr", "pid", "cluster-key")]
        subprocess.check_call(
            ["tar", "-c", "--sparse", "--format=posix", "--sort=name", "--numeric-owner"]
            + ["-I", "gzip -9", "-f", str(self.archives / f"{name}.tar.gz"), *left_out, "."],
            cwd=packed,
        )
        shutil.rmtree(packed)


def lines(keys: Keys) -> list[str]:
    rows = []
    for (keyspace, key), one in sorted(keys.items()):
        state = "unknown" if not one.is_certain else "absent" if one.value is None else "present"
        value = (one.value or b"").hex()
        fields = (state, keyspace, key.hex(), value, one.version, one.seconds_to_live, one.lease)
        rows.append("\t".join(map(str, fields)) + "\n")
    return rows


def plain_keys() -> dict[bytes, bytes]:
    """Keys and values of every shape."""
    keys = {f"key-{i}".encode(): f"value {i}".encode() for i in range(40)}
    keys |= {f"order:{{{i % 3}}}:{i}".encode(): b"braces" for i in range(12)}
    keys |= {b"{}": b"no tag", b"}{": b"no tag", b"empty": b"", "grüße".encode(): "€".encode()}
    keys |= {b"\x00\xff\r\n": bytes(range(256)), b"k" * 1000: b"a long key"}
    return keys | {b"long": b"0123456789" * 2000}


def wait_until(condition: Callable[[], bool], what: str) -> None:
    end = time.monotonic() + 120
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError(f"waited two minutes until {what}")
        time.sleep(0.05)
