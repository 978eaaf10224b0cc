"""Django's own cache for Redis, and that of django-redis. The argument is the port."""

import sys
from importlib.metadata import version

from django.conf import settings  # type: ignore[import, unused-ignore]
from django.core.cache import caches  # type: ignore[import, unused-ignore]

BACKENDS = {
    "django": "django.core.cache.backends.redis.RedisCache",
    "django-redis": "django_redis.cache.RedisCache",
}


def check(name: str) -> None:
    cache = caches[name]
    cache.clear()
    cache.set("a", {"x": 1}, 600)
    assert cache.get("a") == {"x": 1}
    assert not cache.add("a", "other")
    assert cache.get_or_set("n", 41) == 41
    assert cache.incr("n") == 42
    assert cache.touch("a", None) and cache.has_key("a")
    assert cache.incr_version("a") == 2 and cache.get("a", version=2) == {"x": 1}
    assert cache.delete("n") and cache.get("n") is None
    for keys, length in (30_000, 20), (60, 100_000):
        many = {f"many:{number}": "v" * length for number in range(keys)}
        cache.set_many(many, 600)
        assert cache.get_many(list(many)) == many
        cache.delete_many(list(many))
        assert cache.get_many(list(many)) == {}
    if name == "django-redis":
        cache.set_many({f"some:{number}": number for number in range(300)}, 600)
        assert 0 < cache.ttl("some:7") <= 600
        assert cache.delete_pattern("some:*") == 300
    cache.clear()
    assert cache.get("a", version=2) is None
    print(name, version(name), "on redis-py", version("redis"))


settings.configure(
    CACHES={
        name: {"BACKEND": backend, "LOCATION": f"redis://127.0.0.1:{sys.argv[1]}"}
        for name, backend in BACKENDS.items()
    }
)
for each in BACKENDS:
    check(each)
