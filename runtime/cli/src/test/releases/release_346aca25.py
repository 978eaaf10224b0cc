"""The archives of 346aca25: disk format 6, a consistent backup, an etcd member with its snapshot, and an embedded node."""

import contextlib
import itertools
import os
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor

from release_7ab97695 import (
    LATEST_STATE,
    PAST_REVISIONS,
    add_history_and_users,
    record_answers,
)
from release_255c56e3 import TEN_YEARS, Cluster
from stored import SMALLEST_SEGMENT, Expected, Release, plain_keys, wait_until

CLIENTS = 16
ROOT = "--user root:throwaway"

EMBEDDING_PROGRAM = """
void main(String[] pairs) {
  try (var node = io.apexkv.embedded.ApexNode.start(Path.of("embedded"))) {
    for (int i = 0; i < pairs.length; i += 2) {
      node.client().put(HexFormat.of().parseHex(pairs[i]), HexFormat.of().parseHex(pairs[i + 1]));
    }
  }
}
"""


def transact_until_killed(cluster: Cluster, client: int) -> None:
    """Each transaction writes its name to four new keys, which have no common hash tag."""
    address = ("127.0.0.1", cluster.release.port(client % 3 + 1))
    with socket.create_connection(address) as connection, contextlib.suppress(ConnectionError):
        replies = connection.makefile("rb")
        for number in itertools.count():
            name = f"txn:{client}:{number}".encode()
            keys = [b"%s:%d" % (name, part) for part in range(4)]
            expected = Expected(name, is_certain=False)
            cluster.keys.update({("default", key): expected for key in keys})
            words = [b"MSET", *(word for key in keys for word in (key, name))]
            connection.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
            if replies.readline() != b"+OK\r\n":
                return
            expected.is_certain = True


def make_cluster(cluster: Cluster) -> None:
    release = cluster.release
    options = f"--segment-bytes {SMALLEST_SEGMENT} --log-budget 9m --spill-at 256k --election-timeout 1000"
    cluster.apex("up", "--groups", "2", "--cross-partition-transactions", "--ports", release.ports(), *options.split())
    cluster.apex("keyspace", "create", "carts", "--kind", "quorum")
    cluster.fill("default")
    cluster.fill("carts")
    cluster.use_features("{table}")
    add_history_and_users(cluster)
    cluster.read_versions()
    cluster.apex("backup", "backup")
    record_answers(release, LATEST_STATE)
    release.archive("backup-3", cluster.keys, "backup", "answers.tsv", "shop.token")

    cluster.use_features("{log}")
    cluster.read_versions()
    record_answers(release, LATEST_STATE + PAST_REVISIONS)
    with ThreadPoolExecutor(CLIENTS) as pool:
        clients = [pool.submit(transact_until_killed, cluster, client) for client in range(CLIENTS)]
        try:
            wait_until(lambda: len(cluster.keys) > 500, "transactions commit")
            cluster.apex("backup", "unused")  # so that snapshots have open transactions too
            assert not any(client.done() for client in clients)
        finally:
            cluster.apex("kill", "all")
    cluster.archive(6, "answers.tsv", "shop.token")


def make_etcd_member(release: Release) -> None:
    peer, client = (f"http://127.0.0.1:{release.port(node)}" for node in (1, 2))

    def etcdctl(line: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        words = ["etcdctl", "--endpoints", client, "--dial-timeout", "60s", "--command-timeout", "60s", *line.split()]
        return subprocess.run(words, cwd=release.scratch, stdout=subprocess.PIPE, text=True, check=check)

    options = f"""--data-dir member --listen-client-urls {client} --advertise-client-urls {client}
        --listen-peer-urls {peer} --initial-advertise-peer-urls {peer} --initial-cluster default={peer}"""
    small = os.environ | {"APEX_NODE_SEGMENT_BYTES": SMALLEST_SEGMENT}
    with subprocess.Popen([release.program, "as-etcd", *options.split()], cwd=release.scratch, env=small) as member:
        try:
            lease = etcdctl(f"lease grant {TEN_YEARS}").stdout.split()[1]
            for line in (
                "put app/colour red", "put app/colour blue", "put app/deleted v", "del app/deleted", "compact 3",
                f"put app/leased v --lease {lease}", "put other v",
            ):  # fmt: skip
                etcdctl(line)
            etcdctl("snapshot save snapshot")
            cli = f"cli 127.0.0.1:{release.port(1)}"
            record_answers(release, [f"{cli} --keyspace etcd {one}" for one in ("SCAN app/", "ITEM app/leased")])
            answers = release.scratch / "answers.tsv"
            answers.write_text(answers.read_text().replace(cli, "cli --dir @/up"))
            release.archive("etcd-snapshot", {}, "snapshot", "answers.tsv")

            for line in (
                "user add root:throwaway", "user add app:throwaway", "role add app", "user grant-role app app",
                "role grant-permission app read app/ --prefix", "auth enable",
            ):  # fmt: skip
                etcdctl(line)
            with answers.open("w") as table:
                for line in (
                    f"{ROOT} get a z -w fields", "--user app:throwaway get app/ --prefix --rev 4",
                    "--user app:throwaway get other", "get other", f"{ROOT} lease list",
                ):  # fmt: skip
                    done = etcdctl(line, check=False)
                    stable = done.stdout[max(0, done.stdout.find('"Key"')) :]  # the header has the term
                    print(f"etcdctl {line}", done.returncode, stable.replace("\n", "\\n"), sep="\t", file=table)
        finally:
            member.terminate()
    release.archive("as-etcd", {}, "member", "answers.tsv")


def make_embedded_node(release: Release) -> None:
    """./apex does not build the embedded node, so this compiles it."""
    checkout, jdk = release.program.parent, os.environ["JAVA_HOME"]
    path = ["-cp", f"{checkout}/target/app/*:classes"]
    sources = (checkout / "runtime/embedded/src/main/java").rglob("*.java")
    subprocess.check_call([f"{jdk}/bin/javac", *path, "-d", "classes", *sources], cwd=release.scratch)
    (release.scratch / "Embed.java").write_text(EMBEDDING_PROGRAM)
    pairs = [part.hex() for pair in plain_keys().items() for part in pair]
    subprocess.check_call([f"{jdk}/bin/java", *path, "Embed.java", *pairs], cwd=release.scratch)
    release.archive("embedded", {("default", key): Expected(value) for key, value in plain_keys().items()}, "embedded")


def make(release: Release) -> None:
    make_embedded_node(release)
    make_etcd_member(release)
    cluster = Cluster(release)
    try:
        make_cluster(cluster)
    finally:
        cluster.apex("down")
