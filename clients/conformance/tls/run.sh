#!/usr/bin/env bash
# run.sh JAVA_LIBRARY LANGUAGE...
# Tests the TLS of clients on a real cluster. The languages are java, python, js, go and rust.
# Each has a program that takes ADDRESS [AUTHORITY [CERTIFICATE KEY]], and writes and reads a value of many TLS records.
# It logs in if the variable TOKEN is set.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
here=clients/conformance/tls
library=$1
shift
place=$(mktemp -d)
tls=$place/cluster/local-tls
port=7431

finish() {
  ./apex down --dir "$place/cluster" >/dev/null 2>&1 || true
  rm -rf "$place"
}
trap finish EXIT

java() { "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$place:$library" SecureClient "$@"; }
python() { PYTHONPATH=clients/python/src python3 $here/secure.py "$@"; }
js() { node clients/js/test/secure.js "$@"; }
go() { "$place/go" "$@"; }
rust() { "$place/rust/target/debug/secure" "$@"; }

# Debian has the source of native-tls, so this needs no registry.
build_rust() {
  mkdir -p "$place/rust/src"
  cp $here/secure.rs.txt "$place/rust/src/main.rs"
  printf '%s\n' '[package]' 'name = "secure"' 'version = "0.0.0"' 'edition = "2024"' '[dependencies]' \
    "apexkv = { path = \"$PWD/clients/rust\" }" 'native-tls = "0.2"' >"$place/rust/Cargo.toml"
  CARGO_PROFILE_DEV_DEBUG=false cargo build --quiet --offline --manifest-path "$place/rust/Cargo.toml" \
    --config 'source.crates-io.replace-with="debian"' --config 'source.debian.directory="/usr/share/cargo/registry"'
}

# refused WORDS PROGRAM...: it must fail, and say why
refused() {
  local words=$1 said
  shift
  if said=$("$@" 2>&1) || ! grep -Eqi "$words" <<<"$said"; then
    echo "tls: expected '$*' to fail with '$words', but it said: $said" >&2
    return 1
  fi
}

./apex certs "$tls" --hosts 127.0.0.1 >/dev/null
./apex certs "$place/other" --hosts 127.0.0.1 >/dev/null
# A long connection changes its keys after 128 GiB. Here each value passes several such changes.
echo 'jdk.tls.keyLimits=AES/GCM/NoPadding KeyUpdate 2^17' >"$place/java.security"
APEX_JAVA_OPTS="${APEX_JAVA_OPTS:-} -Djava.security.properties=$place/java.security" \
  ./apex up --secure --dir "$place/cluster" --ports $port,$((port + 1)),$((port + 2)) >"$place/lines" 2>"$place/up" ||
  { cat "$place/up" && exit 1; }
own=("$tls/client.pem" "$tls/client-key.pem")

# The lines that 'up' has printed work as they are.
./apex cli 127.0.0.1:$port --cacert "$tls/ca.pem" --cert "${own[0]}" --key "${own[1]}" PUT greeting hello >/dev/null
for tool in redis-cli curl; do
  if command -v $tool >/dev/null; then
    [[ $(sh -c "$(grep -Eo "(REDISCLI_AUTH=.*)?$tool .*" "$place/lines")" 2>/dev/null) == hello ]]
    echo "$tool works with a token"
  fi
done

if command -v redis-cli >/dev/null; then
  redis-cli --tls --cacert "$tls/ca.pem" -p $port GET greeting | grep -q NOAUTH
fi
curl -s --cacert "$tls/ca.pem" https://127.0.0.1:$((port + 2000))/v1/kv/greeting | grep -q 'requires a login'
./apex role grant tester write tls: --dir "$place/cluster" >/dev/null
token=$(./apex user add tester --role tester --dir "$place/cluster" 2>/dev/null)

for language in "$@"; do
  case $language in
  java) "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -d "$place" -cp "$library" $here/SecureClient.java ;;
  go) (cd clients/go && command go build -o "$place/go" ./internal/secure) ;;
  rust) build_rust ;;
  esac
  # Node 1 is no leader, so the client must follow it to another node.
  "$language" 127.0.0.1:$port "$tls/ca.pem" "${own[@]}"
  TOKEN=$token "$language" 127.0.0.1:$port "$tls/ca.pem"
  # A client tries until its time is over, so these run at once.
  runs=()
  refused 'requires TLS' "$language" 127.0.0.1:$port &
  runs+=($!)
  refused 'requires a login' "$language" 127.0.0.1:$port "$tls/ca.pem" &
  runs+=($!)
  TOKEN=apx_0 refused 'are wrong' "$language" 127.0.0.1:$port "$tls/ca.pem" &
  runs+=($!)
  refused 'localhost|hostname mismatch' "$language" localhost:$port "$tls/ca.pem" "${own[@]}" &
  runs+=($!)
  refused 'certification path|verify|unknown authority' "$language" 127.0.0.1:$port "$place/other/ca.pem" "${own[@]}" &
  runs+=($!)
  refused 'certificate' "$language" 127.0.0.1:$port "$tls/ca.pem" "$place"/other/client{,-key}.pem &
  runs+=($!)
  for run in "${runs[@]}"; do wait "$run"; done
  echo "$language works with a token and with a certificate, and is refused in six ways"
done
# A node that still starts ends connections in these ways. A record that can't be read has other words.
of_a_start='it closed the connection|Connection (refused|reset)|Broken pipe|did not greet in time'
if grep -h 'no connection with peer' "$place"/cluster/node-*/log | grep -Ev "$of_a_start"; then
  echo 'tls: a connection between servers broke' >&2
  exit 1
fi
