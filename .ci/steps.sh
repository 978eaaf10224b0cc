# shellcheck shell=bash
# The settings and steps that the parts of .ci/check, .ci/run and .ci/long share.
. .mvn/find-jdk.sh
. .ci/parts.sh
. .ci/cache.sh

PATH=$PATH:$PWD/target/etcd-programs/bin
# With CI=true, a check whose tools are missing fails instead of being skipped.
export JAVA_HOME CI=${CI:-true}
# All cores are busy, so the collector that needs least CPU time is the fastest.
if [[ ${MAVEN_OPTS:-} != *GC* ]]; then export MAVEN_OPTS="-XX:+UseSerialGC -Xms2g -XX:MetaspaceSize=256m ${MAVEN_OPTS:-}"; fi

# Installs what the Java tests need: a browser, Redis, XFS, promtool and etcd.
install_tools() {
  local missing=() tool
  for tool in chromium redis-server; do command -v $tool >/dev/null || missing+=("$tool"); done
  command -v mkfs.xfs >/dev/null || missing+=(xfsprogs)
  if ((${#missing[@]} > 0)) && [[ $(id -u) == 0 ]] && command -v apt-get >/dev/null; then
    apt-get update -qq
    apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
  fi
  .ci/etcd-programs etcd
  .ci/etcd-programs promtool
}

# verify OPTION...: the README's test command. It continues after a failed test, and also fails if one was skipped.
verify() {
  local code=0
  rm -rf {*,*/*}/target/surefire-reports
  ./mvnw -B -ntp verify --fail-at-end -Dmaven.test.failure.ignore -Dsurefire.failIfNoSpecifiedTests=false "$@" |
    tee "$place/maven.log" || code=1
  python3 .ci/surefire_summary.py {*,*/*}/target/surefire-reports | tee -a "$APEX_CI_SUMMARY" || code=1
  # Maven only logs these now, and a crashed JVM leaves no report.
  if grep -E '^\[ERROR\] (Tests run:|.*(There (are|was|were) |forked (VM|process)))' "$place/maven.log"; then code=1; fi
  return $code
}

# verify_on_app OPTION...: the tests' nodes run on the jars of ./apex, whose ahead-of-time cache makes each start cheaper
verify_on_app() {
  install_tools
  ./apex version
  local jars=("$PWD"/target/app/*.jar)
  verify -Dapex.promtool="$(command -v promtool || echo promtool)" \
    -Dapex.nodeCache="$PWD/target/app/node.aot" -Dapex.nodeClassPath="$(IFS=: && echo "${jars[*]}")" "$@"
}

# The commit and level of the latest release.
read -r latest_release latest_level _ < <(tail -n 1 .ci/compatibility/releases.txt)

# with_release COMMAND...: appends the options that the upgrade tests need
with_release() {
  local build
  build=$(.ci/released "$latest_release")
  "$@" -Dapex.upgradeFrom="$build" -Dapex.upgradeLevel="$latest_level"
}

# with_archive COMMAND...: packs the release archive, and appends the option that ReleaseArchiveTest needs
with_archive() {
  ./apex dist --output "$place/apexkv.tar.gz"
  "$@" -Dapex.archive="$place/apexkv.tar.gz"
}

# A real cluster is killed and paused while clients write.
short_chaos() { ./apex chaos --seconds 20; }
