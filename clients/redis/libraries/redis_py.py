"""redis-py, with its default settings. The argument is the port."""

import sys

import redis

client = redis.Redis(host="127.0.0.1", port=int(sys.argv[1]), decode_responses=True)
client.delete("{py}:n")
assert client.set("{py}:a", "hello", ex=600)
assert client.set("{py}:a", "other", nx=True) is None
assert 0 < client.ttl("{py}:a") <= 600
assert client.pipeline().incr("{py}:n").get("{py}:a").execute() == [1, "hello"]  # MULTI and EXEC
assert client.mget("{py}:n", "{py}:none") == ["1", None]
assert sorted(client.scan_iter("{py}:*", count=1)) == ["{py}:a", "{py}:n"]
print("redis-py", redis.__version__)
