#!/bin/sh
# Uses a running node with Redis' own tools and with libraries in three languages. Jedis and Lettuce are in
# RedisLibrariesTest. Keys that begin with {py}, {node}:, {io}:, {go}:, django:, cli: or key: are changed.
#
#   clients/redis/libraries.sh [PORT]      default: 7001
#
# It needs Node.js 26 with npm, Go 1.27, Python 3.15, and Debian's redis-tools, python3-redis and golang-gopkg-redis.v5-dev.
# It fetches node-redis, ioredis, and the newest redis-py and django-redis into target/redis-libraries. So it fails
# when these two change a script; then add the new one to KnownScript.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
port=${1:-7001}
work=$here/../../target/redis-libraries

expect() {
  [ "$1" = "$2" ] || { echo "libraries: got '$2', expected '$1'" >&2; exit 1; }
}

mkdir -p "$work"
cp "$here"/libraries/* "$work"
cd "$work"
npm install --silent --ignore-scripts --no-audit --no-fund
[ -x venv/bin/pip ] || python3 -m venv venv
venv/bin/pip install --quiet --upgrade django django-redis redis

expect OK "$(redis-cli -p "$port" SET cli:a hello)"
expect hello "$(redis-cli -3 -p "$port" GET cli:a)"
expect cli:a "$(redis-cli -p "$port" --scan --pattern 'cli:*')"
redis-cli --version

# It ends with an error at the first error reply.
redis-benchmark -p "$port" -t set,get -P 64 -n 20000 --csv >rates
expect 2 "$(grep -c '^"[SG]ET",' rates)"
redis-benchmark --version

for python in /usr/bin/python3 venv/bin/python; do
  "$python" redis_py.py "$port"
  "$python" redis_py_lock.py "$port"
done
venv/bin/python django_counters.py "$port"
node node-redis.mjs "$port"
node ioredis.mjs "$port"
GO111MODULE=off GOPATH=/usr/share/gocode go run go_redis.go "$port"
