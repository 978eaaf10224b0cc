#!/usr/bin/env python3
"""The counter test of jepsen/, for all clients at once: counter.py HOST:PORT,... NAME='DRIVER ARGUMENT...'...

The clients read counters of a real cluster, and add to them: by compare-and-set, or by increment. No read may be below
the additions that were acknowledged before it began, or above all that may have been applied when it ended.
Each client has several additions under way. If nodes are killed meanwhile, some addition must meet a kill.
They work until standard input ends or has a line, as in: sleep 60 | counter.py ...
"""

import asyncio
import collections
import contextlib
import os
import random
import shlex
import sys
import threading
import time
import uuid

COUNTERS = 4
TIMEOUT = "10"  # seconds that a client's request may take
PATIENCE = 60  # seconds until a driver counts as hanging
PAUSE = 0.01  # seconds between a client's rounds, so that the nodes get their share of a small machine


class Broken(Exception):
    """A write was lost or applied twice, or a driver does not work."""


class Counter:
    def __init__(self):
        self.key = "counter-" + uuid.uuid4().hex
        self.least = 0  # the sum of the acknowledged additions
        self.most = 0  # and of those that are pending or unknown


class Client:
    def __init__(self, name, process):
        self.name = name
        self.process = process
        self.additions = collections.Counter()  # by outcome
        self.reads = 0
        self.under_way = 0  # additions
        self.met_kill = 0  # additions that were under way when a node died

    async def calls(self, *calls):
        """The words of the outcomes. The calls with a + are under way together, and with the one after them."""
        self.process.stdin.write("".join(call + "\n" for call in [*calls, "WAIT"]).encode())
        outcomes = {}
        for call in sorted(calls, key=lambda call: call.startswith("+")):
            try:
                outcomes[call] = (await asyncio.wait_for(self.process.stdout.readline(), PATIENCE)).decode().split()
            except TimeoutError:
                pass
            if not outcomes.get(call):
                raise Broken("%s: its driver did not answer %s" % (self.name, call))
        return [outcomes[call] for call in calls]

    async def read(self, counters):
        """The values by counter, without those whose read has failed."""
        leasts, values = [counter.least for counter in counters], {}
        outcomes = await self.calls(*("+GET " + counter.key for counter in counters))
        for counter, least, outcome in zip(counters, leasts, outcomes):
            if outcome[0] != "FAILED":
                value = values[counter] = 0 if outcome[0] == "NOT_FOUND" else int(outcome[1])
                if not least <= value <= counter.most:
                    raise Broken("%s read %d where %d to %d was possible" % (self.name, value, least, counter.most))
        self.reads += len(values)
        return values

    async def add(self, delta, counters_by_call):
        for counter in counters_by_call.values():
            counter.most += delta
        self.under_way = len(counters_by_call)
        outcomes = await self.calls(*counters_by_call)
        self.under_way = 0
        for counter, words in zip(counters_by_call.values(), outcomes):
            outcome = words[0].replace("NUMBER", "OK")
            self.additions[outcome] += 1
            if outcome == "OK":
                counter.least += delta
            elif outcome != "UNKNOWN":
                counter.most -= delta

    async def work(self, counters, waiter):
        while waiter.is_alive():
            chosen, delta = random.choice(counters), random.randint(1, 5)
            values = await self.read(counters)
            sets = {"+CAS %s %s %d" % (each.key, value or "-", value + delta): each for each, value in values.items()}
            await self.add(delta, {**sets, "INCR %s %d" % (chosen.key, delta): chosen})
            await asyncio.sleep(PAUSE)

    async def read_finally(self, counters):
        end = time.monotonic() + PATIENCE
        while len(await self.read(counters)) < len(counters):
            if time.monotonic() > end:
                raise Broken("%s could not read a counter at the end" % self.name)


async def notice_kills(server, clients, kills):
    """A node has died if a connection to it ends, and it takes no new one."""
    host, _, port = server.rpartition(":")
    under_way = None  # when the last connection ended
    while True:
        try:
            reader, writer = await asyncio.open_connection(host, int(port))
        except OSError:
            if under_way is not None:
                kills.append(server)
                for client, additions in under_way.items():
                    client.met_kill += additions
            under_way = None
        else:
            with contextlib.closing(writer), contextlib.suppress(OSError):
                await reader.read()
            under_way = {client: client.under_way for client in clients}
        await asyncio.sleep(0.1)


async def count(servers, clients):
    counters, kills = [Counter() for _ in range(COUNTERS)], []
    await asyncio.gather(*(client.read(counters) for client in clients))  # all have started
    waiter = threading.Thread(target=os.read, args=(0, 1), daemon=True)
    waiter.start()
    noticing = [asyncio.create_task(notice_kills(server, clients, kills)) for server in servers.split(",")]
    await asyncio.gather(*(client.work(counters, waiter) for client in clients))
    for task in noticing:
        task.cancel()
    await asyncio.gather(*(client.read_finally(counters) for client in clients))
    for client in clients:
        outcomes = (client.additions[each] for each in ("OK", "FAILED", "UNKNOWN"))
        numbers = (client.name, client.reads, *outcomes, client.met_kill)
        print("%-7s %d reads; additions: %d acknowledged, %d failed, %d unknown; %d met a kill" % numbers)
        if not client.additions["OK"]:
            raise Broken("%s added nothing, so it was not tested" % client.name)
    print("kills that were noticed: %d" % len(kills))
    if kills and not any(client.met_kill for client in clients):
        raise Broken("no addition met one of the %d kills, so retries were not tested" % len(kills))


async def main(servers, *drivers):
    clients, pipe = [], asyncio.subprocess.PIPE
    try:
        for name, _, command in (driver.partition("=") for driver in drivers):
            words = [*shlex.split(command), servers, TIMEOUT]
            clients.append(Client(name, await asyncio.create_subprocess_exec(*words, stdin=pipe, stdout=pipe)))
        await count(servers, clients)
        print("no addition was lost or applied twice")
        return 0
    except Broken as broken:
        print("FAILED", broken)
        return 1
    finally:
        for client in clients:
            if client.process.returncode is None:
                client.process.kill()
            await client.process.wait()


if __name__ == "__main__":
    sys.exit(asyncio.run(main(*sys.argv[1:])) if len(sys.argv) > 2 else __doc__)
