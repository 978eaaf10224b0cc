# shellcheck shell=bash
# What .ci/run and .ci/long share. Each defines its parts as functions part_NAME, and calls `main`.
. .mvn/find-jdk.sh

place=$(mktemp -d)
PATH=$PATH:$PWD/target/etcd-programs/bin
# With CI=true, a check whose tools are missing fails instead of being skipped.
export CI=${CI:-true}
# All cores are busy, so the collector that needs least CPU time is the fastest.
if [[ ${MAVEN_OPTS:-} != *GC* ]]; then export MAVEN_OPTS="-XX:+UseSerialGC -Xms1g ${MAVEN_OPTS:-}"; fi
# Files that have not changed since this release are older than the linters, and exempt from them.
# shellcheck disable=SC2034
lint_base=255c56e3
declare -A background

finish() {
  for job in $(jobs -pr); do kill -- "-$job" || true; done
  rm -rf "$place"
}
trap finish EXIT

# run PART...
run() {
  local part
  for part in "$@"; do
    echo "== [$SECONDS s] $part"
    "part_$part"
  done
}

# start NAME COMMAND...: runs a command in the background, on the CPU time that the other parts leave
start() {
  set -m # a process group of its own, for `finish`
  nice -n 15 "${@:2}" >"$place/$1.log" 2>&1 </dev/null &
  background[$1]=$!
  set +m
}

# await NAME: waits for that command, and shows its output
await() {
  local code=0
  wait "${background[$1]}" || code=$?
  echo "== [$SECONDS s] $1, from the background"
  cat "$place/$1.log"
  return "$code"
}

# main [PART...]: runs these parts, or the function `all`
main() {
  local part
  for part in "$@"; do
    if ! declare -F "part_$part" >/dev/null; then
      echo "$0: there is no part '$part'. Give some of: $(compgen -A function part_ | cut -c 6- | xargs)" >&2
      exit 64
    fi
  done
  if (($# == 0)); then all; else run "$@"; fi
  echo "== [$SECONDS s] passed${*:+: $*}"
}

# Installs what the Java tests need: a browser, Redis, promtool and etcd.
install_tools() {
  local missing=() tool
  for tool in chromium redis-server; do command -v $tool >/dev/null || missing+=("$tool"); done
  if ((${#missing[@]} > 0)) && [[ $(id -u) == 0 ]] && command -v apt-get >/dev/null; then
    apt-get update -qq
    apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
  fi
  .ci/etcd-programs etcd
  .ci/etcd-programs promtool
}

# verify OPTION...: the README's test command. It also fails if a test was skipped.
verify() {
  install_tools
  rm -rf {*,*/*}/target/surefire-reports
  ./mvnw -B -ntp verify -Dapex.promtool="$(command -v promtool || echo promtool)" "$@"
  python3 .ci/skipped_tests.py {*,*/*}/target/surefire-reports || [[ $CI != true ]]
}

# verify_on_app OPTION...: the tests' nodes run on the jars of ./apex, whose ahead-of-time cache makes each start cheaper
verify_on_app() {
  ./apex version
  local jars=("$PWD"/target/app/*.jar)
  verify -Dapex.nodeCache="$PWD/target/app/node.aot" -Dapex.nodeClassPath="$(IFS=: && echo "${jars[*]}")" "$@"
}

# verify_class NAME OPTION...: one test class, which needs more than the tiers give it
verify_class() { verify_on_app -Dtest="$1" -Dsurefire.failIfNoSpecifiedTests=false "${@:2}"; }

# The commits of all releases, oldest first.
releases() { awk '/^[0-9a-f]/ { print $1 }' .ci/compatibility/releases.txt; }

# rolling_upgrade COMMIT
rolling_upgrade() {
  local build level
  build=$(.ci/released "$1")
  level=$(awk -v commit="$1" '$1 == commit { print $2 }' .ci/compatibility/releases.txt)
  verify_class ReleaseUpgradeTest -Dapex.upgradeFrom="$build" -Dapex.upgradeLevel="$level"
}

# archive_commands OPTION...: packs the release archive, and runs its commands
archive_commands() {
  ./apex dist --output "$place/apexkv.tar.gz"
  verify_class ReleaseArchiveTest -Dapex.archive="$place/apexkv.tar.gz" "$@"
}

# full_tier OPTION...: without the classes of verify_class, and as by default without nested classes
# shellcheck disable=SC2016
full_tier() { verify_on_app -Dtier=full -Dsurefire.excludes='**/*$*,**/ReleaseUpgradeTest.java,**/ReleaseArchiveTest.java' "$@"; }
