#!/usr/bin/env python3
"""The counter test of jepsen/, for all clients at once: counter.py HOST:PORT,... NAME='DRIVER ARGUMENT...'...

The clients read counters of a real cluster, and add to them: by compare-and-set, or by increment. No read may be below
the additions that were acknowledged before it began, or above all that may have been applied when it ended.
They work until standard input ends or has a line, as in: sleep 60 | counter.py ...
"""

import asyncio
import collections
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
PAUSE = 0.01  # seconds between a client's operations, so that the nodes get their share of a small machine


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

    async def call(self, *words):
        """The words of the outcome."""
        self.process.stdin.write((" ".join(map(str, words)) + "\n").encode())
        try:
            outcome = (await asyncio.wait_for(self.process.stdout.readline(), PATIENCE)).decode().split()
        except asyncio.TimeoutError:
            outcome = []
        if not outcome:
            raise Broken("%s: its driver did not answer %s" % (self.name, words[0]))
        return outcome

    async def read(self, counter):
        """None if the read has failed."""
        least = counter.least
        outcome = await self.call("GET", counter.key)
        if outcome[0] == "FAILED":
            return None
        value = 0 if outcome[0] == "NOT_FOUND" else int(outcome[1])
        if not least <= value <= counter.most:
            raise Broken("%s read %d where %d to %d was possible" % (self.name, value, least, counter.most))
        self.reads += 1
        return value

    async def add(self, counter, delta, *call):
        counter.most += delta
        outcome = (await self.call(*call))[0].replace("NUMBER", "OK")
        self.additions[outcome] += 1
        if outcome == "OK":
            counter.least += delta
        elif outcome != "UNKNOWN":
            counter.most -= delta

    async def work(self, counters, waiter):
        while waiter.is_alive():
            counter, delta = random.choice(counters), random.randint(1, 5)
            value = await self.read(counter)
            if random.random() < 0.5:
                await self.add(counter, delta, "INCR", counter.key, delta)
            elif value is not None:
                await self.add(counter, delta, "CAS", counter.key, value or "-", value + delta)
            await asyncio.sleep(PAUSE)

    async def read_finally(self, counters):
        end = time.monotonic() + PATIENCE
        for counter in counters:
            while await self.read(counter) is None:
                if time.monotonic() > end:
                    raise Broken("%s could not read a counter at the end" % self.name)


async def count(clients):
    counters = [Counter() for _ in range(COUNTERS)]
    await asyncio.gather(*(client.read(counters[0]) for client in clients))  # all have started
    waiter = threading.Thread(target=os.read, args=(0, 1), daemon=True)
    waiter.start()
    await asyncio.gather(*(client.work(counters, waiter) for client in clients))
    await asyncio.gather(*(client.read_finally(counters) for client in clients))
    for client in clients:
        numbers = (client.name, client.reads, *(client.additions[each] for each in ("OK", "FAILED", "UNKNOWN")))
        print("%-7s %d reads; additions: %d acknowledged, %d failed, %d unknown" % numbers)
        if not client.additions["OK"]:
            raise Broken("%s added nothing, so it was not tested" % client.name)


async def main(servers, *drivers):
    clients, pipe = [], asyncio.subprocess.PIPE
    try:
        for name, _, command in (driver.partition("=") for driver in drivers):
            words = [*shlex.split(command), servers, TIMEOUT]
            clients.append(Client(name, await asyncio.create_subprocess_exec(*words, stdin=pipe, stdout=pipe)))
        await count(clients)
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
