"""The archives of 7ab97695: disk format 5, backup formats 2 and 3, export format 1, and a campaign folder."""

import os
import re
import shlex
import subprocess
from dataclasses import replace

from release_255c56e3 import Cluster
from stored import SMALLEST_SEGMENT, Release

HISTORY = "cli --dir @/up --keyspace config"
SHOP = "cli --dir @/up --token-file @/shop.token"

# These hold after a restore too.
LATEST_STATE = [
    f"{HISTORY} SCAN app/",
    f"{HISTORY} GET app/deleted",
    f"{SHOP} GET order:{{0}}:0",
    f"{SHOP} GET key-1",
]
PAST_REVISIONS = [
    f"{HISTORY} REVISION",
    f"{HISTORY} SCAN app/ --revision 4",
    f"{HISTORY} WATCH app/ --prefix --revision 4 --previous --count 4",
]


def record_answers(release: Release, commands: list[str], pattern: str = "(?s).*") -> None:
    """Writes answers.tsv, with the part of each command's output that matches the pattern."""
    with (release.scratch / "answers.tsv").open("w") as table:
        for command in commands:
            words = [str(release.program), *command.replace("@/", "").split()]
            done = subprocess.run(words, cwd=release.scratch, stdout=subprocess.PIPE, text=True, check=False)
            found = re.search(pattern, done.stdout)
            assert found, (command, done.stdout)
            print(command, done.returncode, found[0].replace("\n", "\\n"), sep="\t", file=table)


def flush_memtables(cluster: Cluster) -> None:
    for keyspace in ("default", "carts"):
        for i in range(24):
            cluster.write(keyspace, f"churn-{i}".encode(), bytes(250_000))
        for i in range(24):
            cluster.write(keyspace, f"churn-{i}".encode(), None)


def add_history_and_users(cluster: Cluster) -> None:
    def history(*commands: str) -> str:
        return cluster.apex("cli", "--keyspace", "config", *(word for one in commands for word in ("-c", one)))

    cluster.apex("keyspace", "create", "config", "--kind", "history")
    history("PUT app/colour red", "PUT app/colour blue", "PUT app/deleted v", "DEL app/deleted", "COMPACT 3")
    lease = re.findall(r"[0-9a-f]{8,}", history("GRANT 3650d"))[0]
    history(f"PUTIN {lease} app/leased v", "PUT app/long " + "0123456789" * 200)
    cluster.apex("role", "grant", "orders", "write", "order:")
    (cluster.release.scratch / "shop.token").write_text(cluster.apex("user", "add", "shop", "--role", "orders"))
    flush_memtables(cluster)
    history("PUT app/colour only-in-the-log")


def make_stored_data(cluster: Cluster) -> None:
    release = cluster.release
    options = f"--segment-bytes {SMALLEST_SEGMENT} --log-budget 9m --spill-at 256k --election-timeout 1000"
    cluster.apex("up", "--groups", "2", "--ports", release.ports(), *shlex.split(options))
    cluster.apex("keyspace", "create", "carts", "--kind", "quorum")
    cluster.fill("default")
    cluster.fill("carts")
    cluster.use_features("{table}")

    # An export has neither versions nor leases.
    cluster.apex("export", "export")
    release.archive("export", {key: replace(one, lease="") for key, one in cluster.keys.items()}, "export")

    cluster.read_versions()
    cluster.apex("backup", "backup")
    release.archive("backup-2", cluster.keys, "backup")
    (release.scratch / "backup").unlink()

    add_history_and_users(cluster)
    cluster.apex("backup", "backup")
    record_answers(release, LATEST_STATE)
    release.archive("backup-3", cluster.keys, "backup", "answers.tsv", "shop.token")

    cluster.use_features("{log}")
    cluster.write("default", b"key-3", None)
    cluster.write("carts", b"key-3", b"only in the log")
    cluster.read_versions()
    record_answers(release, LATEST_STATE + PAST_REVISIONS)
    cluster.apex("kill", "all")
    assert any((release.scratch / "up/node-1/data").glob("table-*"))
    cluster.archive(5, "answers.tsv", "shop.token")


def make_campaign(release: Release) -> None:
    """A planted bug makes seeds fail, so the folder also has a scenario."""
    (release.scratch / "apex").symlink_to(release.program)  # so that the reports name no absolute path
    release.apex("mutants", "--emit", "truncates-always", "mutant")
    words = [str(release.program), *shlex.split("sim --seeds 1..2 --dir campaign --shrink-seconds 5")]
    subprocess.run(words, cwd=release.scratch, env=os.environ | {"APEX_CLASSES_FIRST": "mutant"}, check=False)
    scenario = min((release.scratch / "campaign/failures").glob("*.scenario"))
    commands = ["sim --merge @/campaign", f"scenario @/campaign/failures/{scenario.name}"]
    record_answers(release, commands, r"hash of all traces\W+\w+|\Z")
    release.archive("campaign", {}, "campaign", "answers.tsv")


def make(release: Release) -> None:
    cluster = Cluster(release)
    try:
        make_stored_data(cluster)
    finally:
        cluster.apex("down")
    make_campaign(release)
