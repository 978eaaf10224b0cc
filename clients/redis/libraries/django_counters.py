"""django-redis' counters and lock, whose scripts a node recognizes. The argument is the port."""

import sys
from concurrent.futures import ThreadPoolExecutor
from importlib.metadata import version

from django.conf import settings  # type: ignore[import, unused-ignore]
from django.core.cache import cache  # type: ignore[import, unused-ignore]

settings.configure(
    CACHES={
        "default": {
            "BACKEND": "django_redis.cache.RedisCache",
            "LOCATION": f"redis://127.0.0.1:{sys.argv[1]}",
            "KEY_PREFIX": "django",
        }
    }
)

cache.set("n", 0, 1000)
with ThreadPoolExecutor(4) as pool:
    assert sorted(pool.map(cache.incr, ["n"] * 200)) == list(range(1, 201))
assert cache.decr("n", 201) == -1
assert 0 < cache.ttl("n") <= 1000

cache.delete("n")
try:
    cache.incr("n")
except ValueError:
    assert cache.incr("n", 5, ignore_key_check=True) == 5
else:
    raise AssertionError("an absent key was incremented")

# The library counts by itself beyond 64 bits, and with fractions.
for start, delta in (2**63 - 1, 1), (0.5, 1), (1, 0.5):
    cache.set("n", start)
    assert cache.incr("n", delta) == start + delta == cache.get("n")

for _ in range(2):
    with cache.lock("lock", timeout=1000, blocking_timeout=1):
        pass
print("django-redis", version("django-redis"), "on redis-py", version("redis"))
