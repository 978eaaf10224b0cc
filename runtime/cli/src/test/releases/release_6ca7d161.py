"""The archives of 6ca7d161: disk format 7, clusters that are held at older levels, and a migrated folder."""

import contextlib
import itertools
import os
import re
import signal
import socket
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from release_7ab97695 import (
    LATEST_STATE,
    PAST_REVISIONS,
    add_history_and_users,
    record_answers,
)
from release_255c56e3 import Cluster
from release_346aca25 import make_embedded_node, make_etcd_member
from stored import SMALLEST_SEGMENT, Expected, Release, wait_until

CLIENTS = 8
DISK_FORMATS = {0: 4, 2: 5, 3: 6, 4: 7}  # by level


def transact_until_killed(cluster: Cluster, client: int, level: int) -> None:
    """Each transaction writes its name to four new keys. From level 3 on, they have no common hash tag."""
    address = ("127.0.0.1", cluster.release.port(client % 3 + 1))
    with socket.create_connection(address) as connection, contextlib.suppress(ConnectionError):
        replies = connection.makefile("rb")
        for number in itertools.count():
            name = f"txn:{client}:{number}".encode()
            keys = [(b"%s:%d" if level >= 3 else b"{%s}:%d") % (name, part) for part in range(4)]
            expected = Expected(name, is_certain=False)
            cluster.keys.update({("default", key): expected for key in keys})
            words = [b"MSET", *(word for key in keys for word in (key, name))]
            connection.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
            if replies.readline() != b"+OK\r\n":
                return
            expected.is_certain = True


def is_running(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes() != b""  # a zombie has none
    except OSError:
        return False


def kill_under_load(cluster: Cluster, level: int) -> None:
    """Sends the signals itself: the load would write megabytes before `apex kill` has started."""
    pids = [int(file.read_text().split()[0]) for file in cluster.release.scratch.glob("up/node-*/pid")]
    enough = len(cluster.keys) + 400
    with ThreadPoolExecutor(CLIENTS) as pool:
        clients = [pool.submit(transact_until_killed, cluster, client, level) for client in range(CLIENTS)]
        try:
            wait_until(lambda: len(cluster.keys) > enough, "transactions commit")
            assert not any(client.done() for client in clients)
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGKILL)
    wait_until(lambda: not any(is_running(pid) for pid in pids), "the nodes have exited")


def fill_the_log(cluster: Cluster) -> None:
    """Without tables, only a full log makes the nodes write snapshots."""
    for _ in range(40):
        cluster.write("default", b"churn", bytes(250_000))
    cluster.write("default", b"churn", None)


def make_cluster(cluster: Cluster, level: int) -> None:
    release = cluster.release
    options = f"--groups 2 --segment-bytes {SMALLEST_SEGMENT} --log-budget 9m --election-timeout 1000"
    options += " --spill-at 256k" * (level >= 2) + " --cross-partition-transactions" * (level >= 3)
    options += f" --hold-level {level}" * (level < 4)
    cluster.apex("up", "--ports", release.ports(), *options.split())
    cluster.apex("keyspace", "create", "carts", "--kind", "quorum")
    cluster.fill("default")
    cluster.fill("carts")
    cluster.use_features("{snapshot}")
    if level == 4:
        cluster.apex("export", "export")  # it has neither versions nor leases
        release.archive("export", {key: replace(one, lease="") for key, one in cluster.keys.items()}, "export")
    (add_history_and_users if level >= 2 else fill_the_log)(cluster)
    if level == 4:
        cluster.read_versions()
        cluster.apex("backup", "backup")
        record_answers(release, LATEST_STATE)
        release.archive("backup-3", cluster.keys, "backup", "answers.tsv", "shop.token")

    cluster.use_features("{log}")
    cluster.write("carts", b"key-3", b"only in the log")
    cluster.read_versions()
    if level >= 2:
        record_answers(release, LATEST_STATE + PAST_REVISIONS)
    kill_under_load(cluster, level)
    for data in release.scratch.glob("up/node-*/data"):
        superblock = (data / "superblock-0000000000000000").read_bytes()
        assert max(superblock[slot + 5] for slot in (0, 65_536)) == DISK_FORMATS[level], data
        assert any(data.glob("snapshot-*")) and any(data.glob("table-*")) == (level >= 2), data
    answers = ("answers.tsv", "shop.token") if level >= 2 else ()
    release.archive("format-7" if level == 4 else f"held-at-{level}", cluster.keys, "up", *answers)


def make_migrated(cluster: Cluster) -> None:
    """The folder keeps its files of format 1, and its new settings have `old-clients=true`."""
    release = cluster.release
    subprocess.check_call(["tar", "xzf", release.archives.parent / "cadcf2c8/up-killed.tar.gz"], cwd=release.scratch)
    settings = release.scratch / "up/cluster"
    settings.write_text(re.sub(r"(?m)^ports=.*", f"ports={release.ports()}", settings.read_text()))
    for line in (release.scratch / "expected.tsv").read_text().splitlines():
        state, keyspace, key, value, *_ = line.split("\t")
        stored = None if state == "absent" else bytes.fromhex(value)
        cluster.keys[keyspace, bytes.fromhex(key)] = Expected(stored, is_certain=state != "unknown")
    cluster.apex("up", "--segment-bytes", SMALLEST_SEGMENT, "--election-timeout", "1000")
    cluster.use_features("{migrated}")
    cluster.write("default", b"key-1", b"written after the migration")
    cluster.apex("down")
    assert "old-clients=true" in (release.scratch / "up/from-format-1/cluster").read_text()
    release.archive("migrated", cluster.keys, "up")


def make_campaign(release: Release) -> None:
    """Planted bugs make seeds of levels 0, 3 and 4 fail. Their scenarios are hardly shrunk, so they keep their levels."""
    (release.scratch / "apex").symlink_to(release.program)  # so that the reports name no absolute path
    bugs = ("redirects-everybody", "read-before-applied", "sessions-not-saved")
    for bug in bugs:
        release.apex("mutants", "--emit", bug, bug)
    words = [str(release.program), "sim", "--seeds=47..51", "--jobs=1", "--dir=campaign", "--shrink-runs=1"]
    subprocess.run(words, cwd=release.scratch, env=os.environ | {"APEX_CLASSES_FIRST": ":".join(bugs)}, check=False)
    scenarios = sorted((release.scratch / "campaign/failures").glob("*.scenario"))
    by_level = {tuple(re.findall(r"(?m)^level \d", file.read_text())): file.name for file in scenarios}
    assert len(by_level) >= 3, by_level
    commands = ["sim --merge @/campaign", *(f"scenario @/campaign/failures/{name}" for name in by_level.values())]
    record_answers(release, commands, r"hash of all traces\W+\w+|\Z")
    release.archive("campaign", {}, "campaign", "answers.tsv")


@contextlib.contextmanager
def new_cluster(release: Release, name: str) -> Iterator[Cluster]:
    (release.scratch / name).mkdir()
    cluster = Cluster(replace(release, scratch=release.scratch / name))
    try:
        yield cluster
    finally:
        cluster.apex("down")


def make(release: Release) -> None:
    for level in DISK_FORMATS:
        with new_cluster(release, f"level-{level}") as cluster:
            make_cluster(cluster, level)
    with new_cluster(release, "migrated") as cluster:
        make_migrated(cluster)
    make_embedded_node(release)
    make_etcd_member(release)
    make_campaign(release)
