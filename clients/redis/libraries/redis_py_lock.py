"""redis-py's Lock, whose scripts a node recognizes. The argument is the port."""

import asyncio
import sys
from concurrent.futures import ThreadPoolExecutor

import redis  # type: ignore[import, unused-ignore]
import redis.asyncio  # type: ignore[import, unused-ignore]

PORT = int(sys.argv[1])
NAME, COUNTER = "{py}lock", "{py}guarded"
client = redis.Redis(host="127.0.0.1", port=PORT)


def assert_ttl(seconds: int) -> None:
    assert seconds - 100 < client.ttl(NAME) < seconds + 100, client.ttl(NAME)


def holder() -> None:
    with client.lock(NAME, timeout=1000) as lock:
        assert not client.lock(NAME).acquire(blocking=False)
        lock.extend(1000)
        assert_ttl(2000)
        lock.extend(3000, replace_ttl=True)
        assert_ttl(3000)
        lock.reacquire()
        assert_ttl(1000)
    assert not client.exists(NAME)


def former_holder() -> None:
    lock = client.lock(NAME, timeout=1000)
    lock.acquire()
    client.set(NAME, "successor", ex=5000)
    for call in lambda: lock.extend(1000), lock.reacquire, lock.release:
        try:
            call()
        except redis.exceptions.LockNotOwnedError:
            continue
        raise AssertionError("a former holder has changed the lock")
    assert_ttl(5000)
    client.delete(NAME)


def concurrent_extensions() -> None:
    with client.lock(NAME, timeout=1000, thread_local=False) as lock, ThreadPoolExecutor(4) as pool:
        list(pool.map(lock.extend, [1000] * 20))
        assert_ttl(21000)


def pipelines() -> None:
    release = client.register_script(redis.lock.Lock.LUA_RELEASE_SCRIPT)
    for is_transaction in False, True:
        pipeline = client.pipeline(is_transaction).set(NAME, "me")
        for token in "you", "me", "me":
            release([NAME], [token], pipeline)
        assert pipeline.execute() == [True, 0, 1, 0]


async def mutual_exclusion() -> None:
    shared = redis.asyncio.Redis(host="127.0.0.1", port=PORT)

    async def count() -> None:
        async with shared.lock(NAME, timeout=1000, sleep=0.01, blocking_timeout=100) as lock:
            value = int(await shared.get(COUNTER) or 0)
            await lock.extend(1000)
            await lock.reacquire()
            await shared.set(COUNTER, value + 1)

    await asyncio.gather(*(count() for _ in range(10)))
    assert await shared.get(COUNTER) == b"10"
    await shared.connection_pool.disconnect()


client.delete(NAME, COUNTER)
holder()
former_holder()
concurrent_extensions()
pipelines()
asyncio.run(mutual_exclusion())
print("Lock of redis-py", redis.__version__)
