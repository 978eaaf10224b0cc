#!/bin/sh
# Runs parts of Redis' own test suite, in its external mode, against a new cluster of three nodes.
#
#   clients/redis/suite.sh [PORT]      uses PORT (default 7101) and the next two
#
# It needs Debian 12 with tclsh, and fetches Debian's source package of Redis 7.0 into target/redis-suite.
# It fails unless the tests that do not pass are exactly those that need a command that ApexKV does not have,
# and those in differences.txt. APEX names another launcher than ./apex.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../..
apex=${APEX:-$root/apex}
port=${1:-7101}
work=$root/target/redis-suite
units='unit/type/string unit/type/incr unit/keyspace unit/expire unit/scan unit/multi unit/protocol'

fetch() {
  mkdir -p "$work/lists/partial" "$work/cache"
  echo 'deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian bookworm main' \
    >"$work/sources.list"
  set -- -qq -o Dir::Etc::sourcelist="$work/sources.list" -o Dir::Etc::sourceparts=- \
    -o Dir::State::lists="$work/lists" -o Dir::Cache="$work/cache"
  (cd "$work" && apt-get "$@" update && apt-get "$@" source --download-only redis)
}

# The tests stay as they are. Their harness no longer sends FUNCTION FLUSH and CONFIG SET before each file, and
# connects anew after a failed test, which may have left a MULTI open.
unpack() {
  rm -rf "$work/redis" && mkdir "$work/redis"
  tar -xf "$work"/redis_*.orig.tar.gz -C "$work/redis" --strip-components=1
  sed -i '/^    r function flush$/d; s/^    set saved_config {}$/&; set overrides {}/' \
    "$work/redis/tests/support/server.tcl"
  sed -i 's/^    set ::cur_test $prev_test$/&; if {[llength $details] > 1} {reconnect}/' \
    "$work/redis/tests/support/test.tcl"
}

ls "$work"/redis_*.orig.tar.gz >/dev/null 2>&1 || fetch
unpack
"$apex" up --dir "$work/cluster" --ports "$port,$((port + 1)),$((port + 2))" --http off >/dev/null
trap '"$apex" down --dir "$work/cluster" --wipe --yes >/dev/null' EXIT

: >"$work/log"
for unit in $units; do
  (cd "$work/redis" && TERM=dumb tclsh tests/test_helper.tcl --host 127.0.0.1 --port "$port" --baseport "$((port + 40))" \
    --singledb --ignore-encoding --ignore-digest --durable --clients 1 --timeout 600 \
    --tags '-needs:debug -needs:repl' --single "$unit" || true) | sed '/^ *The End$/,$d' >>"$work/log"
done

# The line after [err] tells why the test failed. The harness may cut off its first ten characters.
awk '/^\[err\]: / { name = substr($0, 8); sub(/ in tests\/.*/, "", name); getline
       print ($0 ~ /n (sub)?command \047/ ? "absent" : "differs"), name }' "$work/log" >"$work/failed"
sed -n 's/^differs //p' "$work/failed" | sort -u >"$work/differences"
echo "passed: $(grep -c '^\[ok\]' "$work/log")"
echo "need a command that ApexKV does not have: $(grep -c '^absent' "$work/failed")"
echo "differ (see differences.txt): $(grep -c '^differs' "$work/failed")"
echo "left out by the suite (DEBUG, replication, other databases): $(grep -c '^\[ignore\]' "$work/log")"
echo "details: target/redis-suite/log"
grep -v '^#\|^$' "$here/differences.txt" | sort -u | diff - "$work/differences"
