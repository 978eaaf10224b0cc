#!/usr/bin/env python3
"""Plays the dialogues to a client: run.py [--only PART_OF_A_NAME] DRIVER [ARGUMENT...].

README.md says what a driver is.
"""

import asyncio
import contextlib
import fnmatch
import json
import operator
import pathlib
import sys
from urllib.parse import unquote

from cluster import Cluster

TIMEOUT = 2.5  # seconds that a client's request may take
PATIENCE = 20  # seconds that an outcome, or a step that awaits something, may take
AT_ONCE = 3  # dialogues; most of their time is waiting
LARGE = "x" * 5000
RELATIONS = {"==": operator.eq, ">=": operator.ge, "<=": operator.le}


class Differs(Exception):
    """The client did not do what the dialogue says."""


async def steps(cluster, lines):
    """The client can notice nothing between these steps, unless one of them waits."""
    for line in lines:
        action, _, detail = line.partition(" ")
        if action == "join":
            await cluster.join()
        elif action == "idle":
            await asyncio.sleep(int(detail) / 1000)
        elif action == "await":
            cluster.send_changes()
            await reach(cluster, *detail.split())
        elif not cluster.happen(action, detail):
            raise ValueError("README.md has no such step: " + line)
    cluster.send_changes()


async def reach(cluster, name, relation, number):
    for _ in range(PATIENCE * 100):
        if RELATIONS[relation](cluster.count(name), int(number)):
            return
        await asyncio.sleep(0.01)
    raise Differs("expected %s %s %s, but it is %d" % (name, relation, number, cluster.count(name)))


async def expect(process, call, expected):
    try:
        line = (await asyncio.wait_for(process.stdout.readline(), PATIENCE)).decode()
    except TimeoutError:
        line = ""
    outcome = line.rstrip("\n") if line else "nothing"
    if not fnmatch.fnmatchcase(unquote(outcome), unquote(expected)):
        raise Differs("%s: expected %s, got %s" % (call, expected, outcome))


async def converse(dialogue, cluster, process):
    if dialogue.get("together"):
        calls = [entry[0] for entry in dialogue["calls"] if not isinstance(entry, str)]
        process.stdin.write("".join("+%s\n" % call for call in calls).encode() + b"WAIT\n")
    before = []
    for entry in dialogue["calls"]:
        if isinstance(entry, str):
            before.append(entry)
            continue
        call, expected, *meanwhile = entry
        await steps(cluster, before)
        before = []
        if cluster.stranger:
            call = call.replace("$STRANGER", cluster.stranger.told_address(1).decode())
        if not dialogue.get("together"):
            process.stdin.write(call.encode() + b"\n")
        await steps(cluster, meanwhile)
        await expect(process, call, expected)
    await steps(cluster, before)
    process.stdin.close()
    try:
        if await asyncio.wait_for(process.wait(), PATIENCE) != 0:
            raise Differs("the driver ended with %d" % process.returncode)
    except TimeoutError:
        raise Differs("the driver did not end with its input") from None
    if cluster.applied != dialogue.get("applied", cluster.applied):
        raise Differs("applied was %s, expected %s" % (cluster.applied, dialogue["applied"]))
    for fault in cluster.faults:
        if not fault.get("has-struck"):
            raise Differs("the fault '%s' on %s never struck, so it was not tested" % (fault["do"], fault["on"]))
    asked = set(+cluster.stranger.counts) - {"DESCRIBE", "descriptions"} if cluster.stranger else None
    if asked and not dialogue.get("moves"):
        raise Differs("another cluster was asked %s" % asked)


async def play(dialogue, driver):
    """Runs the driver against a cluster; returns what differed."""
    cluster = Cluster(dialogue)
    await cluster.start()
    seeds = cluster.ports[: dialogue.get("seeds", len(cluster.ports))]
    process = await asyncio.create_subprocess_exec(
        *driver, ",".join("127.0.0.1:%d" % port for port in seeds), str(dialogue.get("timeout", TIMEOUT)),
        stdin=asyncio.subprocess.PIPE, stdout=asyncio.subprocess.PIPE,
    )  # fmt: skip
    try:
        await converse(dialogue, cluster, process)
        return cluster.complaints
    except Differs as differs:
        return cluster.complaints + [str(differs)]
    finally:
        with contextlib.suppress(ProcessLookupError):
            process.kill()
        await process.wait()
        await cluster.stop()


async def main(driver):
    only, driver = (driver[1], driver[2:]) if driver[:1] == ["--only"] and driver[1:] else ("", driver)
    if not driver:
        sys.exit(__doc__)
    dialogues = json.loads(pathlib.Path(__file__).with_name("dialogues.json").read_text().replace("$LARGE", LARGE))
    dialogues = [dialogue for dialogue in dialogues if only in dialogue["name"]]
    if not dialogues:
        sys.exit("no dialogue has '%s' in its name; see dialogues.json" % only)
    room = asyncio.Semaphore(AT_ONCE)

    async def fails(dialogue):
        async with room:
            wrong = await play(dialogue, driver)
        print("%-6s %s" % ("FAILED" if wrong else "ok", dialogue["name"]), *wrong, sep="\n         ", flush=True)
        return bool(wrong)

    failed = sum(await asyncio.gather(*map(fails, dialogues)))
    print("%d passed, %d failed" % (len(dialogues) - failed, failed))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(asyncio.run(main(sys.argv[1:])))
