"""What is run and asked to see the surface of a build. A new command with --json, or a new route, needs a line here."""

import contextlib
import re
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection
from pathlib import Path

from ports import HTTP_OFFSET, free_ports
from surveyor import Surface, Surveyor

SMALL_NODE = "--election-timeout 1000 --memory 256m --segment-bytes 8m"
SHORT_LOAD = "put-1 --seconds 1 --warm-up 0 --keys 10"

REQUESTS = (
    "PUT /v1/kv/{a}1",
    "PUT /v1/kv/{a}1?ttl=600",
    "PUT /v1/kv/{a}2",
    "GET /v1/kv/{a}1",
    "HEAD /v1/kv/{a}1",
    "GET /v1/kv/{a}1?replica",
    "GET /v1/kv/{a}1?stale",
    "GET /v1/kv?prefix={a}&limit=1",
    "GET /v1/kv?from=a&to=z&reverse&keys",
    "GET /v1/watch/{a}1?previous",
    "GET /v1/watch?prefix={a}",
    "DELETE /v1/kv/{a}2",
    "GET /v1/kv/{a}2",
    "PUT /v1/kv/k?keyspace=carts",
    "GET /v1/kv/k?keyspace=carts",
    "DELETE /v1/kv/k?keyspace=carts",
    "GET /v1/keyspaces",
    "GET /v1/cluster",
    "GET /health/live",
    "GET /health/ready",
    "GET /health/ready?keyspace=carts",
    "GET /",
    "GET /metrics",
)

ETCD_REQUESTS = (
    "GET /livez", "GET /readyz", "GET /readyz/non_learner", "GET /readyz/data_corruption", "GET /health",
    "GET /health?serializable=true", "GET /version", "POST /v3/maintenance/status", "POST /v3/cluster/member/list",
    "GET /metrics",
)  # fmt: skip

STATEMENTS = (
    "PUT k v", "GET k", "GET absent", "CAS k v w", "CAS k v x", "DEL k", "PING", "METRICS", "STATUS",
    "INCR n", "APPEND n 0", "EXPIRE n 600s", "TTL n", "PERSIST n", "SCAN n",
)  # fmt: skip

HISTORY_STATEMENTS = (
    "PUT k v", "GET k", "ITEM k", "SCAN k", "KEYS k", "WATCH k --revision 2 --count 1", "DEL k", "REVISION",
    "COMPACT 2", "GRANT 600s", "LEASES",
)  # fmt: skip

USER_COMMANDS = (
    "role grant orders write a", "role grant orders read b", "user add shop --role orders", "user secret shop",
    "user grant shop monitor", "user list", "role list", "user revoke shop monitor", "user remove shop",
    "role revoke orders read b", "role remove orders",
)  # fmt: skip

# These run for minutes, so only their flags are compared.
LONG_BENCHMARKS = {
    f"bench {name}"
    for name in (
        "cold", "etcd", "features", "groups", "growth", "recovery", "redis", "restart", "scale", "ycsb", "zookeeper",
    )
}  # fmt: skip
FORMAT_1 = Path(__file__).resolve().parents[2] / "runtime/cli/src/test/releases/cadcf2c8/nodes-diverged.tar.gz"


def survey(checkout: Path) -> Surface:
    with tempfile.TemporaryDirectory() as place:
        build = Surveyor(checkout, Path(place))
        with contextlib.closing(build.commands), ThreadPoolExecutor(1) as beside:
            commands = [""]
            while commands:
                commands += build.read_help(commands.pop())
            slow = beside.submit(own_clusters, build)
            running_cluster(build)
            stopped_node(build)
            simulator(build)
            slow.result()
    unprobed = {command for command, flags in build.flags.items() if "--json" in flags} - build.probed - LONG_BENCHMARKS
    if unprobed:
        build.surface.troubles.append(f"no probe has run: {', '.join(sorted(unprobed))}")
    return build.surface


def running_cluster(build: Surveyor) -> None:
    *ports, spare = free_ports(4)
    options = f"--http +{HTTP_OFFSET} {SMALL_NODE}"
    try:
        build.require(f"up --dir up --groups 2 --ports {','.join(map(str, ports))} {options}")
        build.probe("keyspace create", "--dir up carts --kind quorum --sloppy")
        routes(build, ports[0] + HTTP_OFFSET)
        reports(build, f"127.0.0.1:{ports[0]}")
        for path in ("/v1/keyspaces", "/metrics"):  # now they also report the history keyspace
            build.request(ports[0] + HTTP_OFFSET, "GET", path)
        changes(build, spare)
    finally:
        build.commands.run("down --dir up")


def routes(build: Surveyor, port: int) -> None:
    paths = []
    for request in REQUESTS:
        method, path = request.split()
        build.request(port, method, path)
        paths.append(path)
    for named in re.findall(r" (/[\w/]+)", build.request(port, "GET", "/no-such-path")):
        if not any(path.startswith(named) for path in paths):
            build.surface.troubles.append(f"no probe has run: {named}")


def reports(build: Surveyor, server: str) -> None:
    for statement in STATEMENTS:
        build.probe("cli", f"--dir up -c '{statement}'", statement)
    build.probe("cli", "--dir up --keyspace carts -c 'PUT k v' -c 'GET k'", "--keyspace")
    build.probe("logs", "--dir up 1 -n 1000")
    for command in ("status", "keyspace list", "server list", "server policy", "explain", "refound", "salvage"):
        build.probe(command, "--dir up")
    build.probe("ring", "--dir up --points")
    build.probe("ring", "--dir up --why 1", "--why")
    for subject in ("key k", "group 1", "server 1"):
        build.probe("explain", f"--dir up {subject}", subject.split()[0])
    build.probe("keyspace check", "--dir up carts --wait 60s")
    build.probe("keyspace drop", "--dir up carts --yes")
    build.probe("backup", "--dir up saved.backup")
    build.probe("inspect", "saved.backup", "BACKUP")
    build.probe("restore", "saved.backup --dir restored")
    build.probe("chaos", f"--servers {server} --seconds 1 --rate 50", "--servers")
    build.probe("transfer", "--dir up 1")
    build.probe("scrub", "--dir up --wait")
    build.probe("export", "--dir up keys.jsonl")
    build.probe("import", "--dir up keys.jsonl")
    build.probe("keyspace create", "--dir up config --kind history", "history")
    for statement in HISTORY_STATEMENTS:
        build.probe("cli", f"--dir up --keyspace config -c '{statement}'", f"history {statement}")
    build.probe("keyspace list", "--dir up", "history")
    for line in USER_COMMANDS:
        noun, verb, *arguments = line.split()
        build.probe(f"{noun} {verb}", f"--dir up {' '.join(arguments)}")
    subprocess.run(["tar", "xzf", FORMAT_1, "--no-same-owner", "./nodes"], cwd=build.place, check=True)
    build.probe("migrate", "old.backup nodes/1 nodes/2 nodes/3")


def changes(build: Surveyor, port: int) -> None:
    build.require(f"up --dir up --add --port {port}")
    build.probe("server set", "--dir up 4 --zone b")
    build.probe("server leave", "--dir up 4 --no-wait")
    build.require("kill --dir up 3")
    build.probe("server replace", "--dir up 3 --no-wait")


def stopped_node(build: Surveyor) -> None:
    port, etcd_port = free_ports(2)
    build.require("format --cluster 5eed --id 1 data")
    options = f"--id 1 --port {port} --peers 127.0.0.1:{port}:1 --data-dir data --record recording"
    options += f" --etcd-port {etcd_port} {SMALL_NODE}"
    with subprocess.Popen([build.apex, "node", *options.split()], cwd=build.place, stdout=subprocess.DEVNULL) as node:
        try:
            while build.commands.run(f"cli 127.0.0.1:{port} -c 'PUT k v'").code != 0 and node.poll() is None:
                time.sleep(0.1)
            etcd_routes(build, etcd_port)
        finally:
            node.terminate()
    build.probe("replay", "recording")
    build.probe("verify", "data")
    for kind in ("superblock", "wal"):
        build.probe("inspect", f"--all {min((build.place / 'data').glob(kind + '*'))}", kind)


def etcd_routes(build: Surveyor, port: int) -> None:
    for _ in range(1200):
        with contextlib.suppress(OSError), contextlib.closing(HTTPConnection("127.0.0.1", port, 10)) as probe:
            probe.request("GET", "/readyz")
            if probe.getresponse().status == 200:
                break
        time.sleep(0.1)
    for request in ETCD_REQUESTS:
        build.request(port, *request.split())


def simulator(build: Surveyor) -> None:
    build.probe("sim", "--seed 1", "--seed")
    build.probe("sim", "--seeds 1..1", "--seeds")
    build.probe("scenario", "figure-7-logs")
    # A mutant that needs no faults spares 50 seeds.
    # The hunt ends at its first kill, whose seed changes with the planner.
    build.probe("mutants", "redirects-everybody --ranges 1 --seeds 200 --jobs 1 --json -")


def own_clusters(build: Surveyor) -> None:
    build.probe("chaos", "--seconds 10 --rate 400 --dir chaos --history history.jsonl")
    build.probe("check", "history.jsonl")
    build.probe("bench", f"{SHORT_LOAD} --nodes 1 --dir bench")
    build.probe("bench compare", f"{SHORT_LOAD} --rounds 1 --systems redis --dir bench")
    build.probe("bench quorum", f"{SHORT_LOAD} --rounds 1 --dir bench")
