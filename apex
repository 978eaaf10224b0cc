#!/bin/sh -
# ApexKV's launcher: ./apex COMMAND ...
#
# Runs the command in the caller's directory, on a Java 25 or newer that it finds. In a checkout of the sources it first
# builds what is missing or out of date (.mvn/build.sh). The same file is bin/apex of a release, as
# `./apex dist` makes it; there the jars are in lib, and its Java is in runtime.
# APEX_JAVA_OPTS adds options for the Java that runs the command. APEX_CLASSES_FIRST is a folder of classes, or
# a class path, in front of ApexKV's own (docs/reference/mutants.md).

# bash takes functions and options from its caller's environment; with -p it takes none.
case ${BASH_VERSION:+$-} in
'' | *p*) ;;
*) exec "$BASH" -p -- "$0" "$@" ;;
esac
set -eu +fC

# Where this script is, also when called through a symbolic link. A link named etcd in the chain selects as-etcd.
script=$0
is_etcd=false
while
  if [ "${script##*/}" = etcd ]; then is_etcd=true; fi
  [ -L "$script" ]
do
  link=$(command -p readlink -- "$script")
  case $link in
  /*) script=$link ;;
  *) script=$(command -p dirname -- "$script")/$link ;;
  esac
done
home=$(CDPATH='' cd -- "$(command -p dirname -- "$script")" && pwd -P)
case $home in
*:*)
  echo "apex: there is a colon in '$home', and Java can't run from there. Move ApexKV to a path without one." >&2
  exit 64
  ;;
esac

if [ -e "$home/pom.xml" ]; then
  shell=$home/.mvn
  app=$home/target/app # the jars that run, apart from those that Maven writes
else
  app=${home%/*}/lib
  shell=$app
  apexkv_needs=java # a JRE will do
  apexkv_own_java=${home%/*}/runtime
  . "$app/release.sh"
fi

. "$shell/environment.sh"
. "$shell/find-jdk.sh"
. "$shell/classes-first.sh"

# Java 25 would put machine code into an ahead-of-time cache, and crash with it on a processor that has fewer instructions.
common_options='-XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching
  -Dstdin.encoding=UTF-8 -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8'
if [ "$apexkv_java_version" -gt 25 ]; then # it may have dropped some of the tuning options
  common_options="-XX:+IgnoreUnrecognizedVMOptions $common_options"
fi
# A node's data lives outside the heap, within a budget of its own (--memory). With a smaller MetaspaceSize, loading
# classes would cause full collections.
# One collection by HeapTrimmer must shrink the heap, which Java would spread over four.
# The other options save two thirds of the compiler's work, which takes the cores from a new node's clients. It would
# compile the way of a request again for each caller, with each copy and checksum inlined, and each loop once more.
# A method that was only warm in training stays in C1 for 250 times as many calls as usual. The Tier2Invoke and Tier3
# options shorten that for loops over a batch, which are rarely called but do much work.
server_options='-Xms256m -XX:MetaspaceSize=128m -XX:-ShrinkHeapInSteps -XX:MaxDirectMemorySize=1t -XX:+ExitOnOutOfMemoryError
  -XX:FreqInlineSize=100 -XX:-UseProfiledLoopPredicate -XX:Tier2BackedgeNotifyFreqLog=22
  -XX:Tier2InvokeNotifyFreqLog=10 -XX:Tier3MinInvocationThreshold=4
  -XX:Tier4BackEdgeThreshold=2000000 -XX:CompileCommand=quiet
  -XX:CompileCommand=dontinline,java.nio.ByteBuffer::putBuffer
  -XX:CompileCommand=dontinline,io.apexkv.kernel.base.Crc::add'
# Huge pages for the heap and the compiled code. Only where the system gives them on request: elsewhere Java refuses
# the option, or warns.
huge_pages=
if { read -r modes </sys/kernel/mm/transparent_hugepage/enabled; } 2>/dev/null; then
  case $modes in *'[madvise]'*) huge_pages=-XX:+UseTransparentHugePages ;; esac
fi
node_options="$huge_pages -Xmx256m $server_options"
# gRPC's libraries use Unsafe, and Java would warn of that.
grpc_options='--sun-misc-unsafe-memory-access=allow'
# A node with an etcd endpoint. That sizes its bounds by the heap, and huge pages would raise its RSS. The trim returns
# the compiler's memory. The optimizing compiler waits for more calls, so that a light load does not pay for it.
member_options="-Xmn32m $server_options $grpc_options -Dio.netty.leakDetection.level=disabled
  -XX:InlineSmallCode=1000 -XX:TrimNativeHeapInterval=10000 -XX:Tier2InvokeNotifyFreqLog=14"
# The etcd endpoint sizes its bounds by its heap, and has nothing to lose in a restart.
# Less inlining halves the compiler's work, and calls cost no more.
etcd_options="$grpc_options -Xms256m -Xmn128m -XX:-ShrinkHeapInSteps -XX:+ExitOnOutOfMemoryError
  -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:-UseProfiledLoopPredicate -Dio.netty.leakDetection.level=disabled"
# Short commands: start fast.
short_options='-XX:TieredStopAtLevel=1'
# Simulations run much code, and each new seed makes the compiler begin some of it again. With its usual inlining and
# guesses it takes half of the time for minutes. Simulated disks live for one run: a small heap would copy them often.
# In a guided search, each thread has its own compiled kernel.
sim_options='-XX:FreqInlineSize=60 -XX:InlineSmallCode=600 -XX:TypeProfileLevel=0 -XX:-UseProfiledLoopPredicate
  -XX:LoopOptsCount=5 -XX:InitialRAMPercentage=12 -XX:ReservedCodeCacheSize=1g'

# The jars of a directory, without those that an older release left there.
class_path() {
  path=
  for jar in "$1"/*.jar; do
    if is_current_jar "$jar"; then path=$path${path:+:}$jar; fi
  done
  printf '%s' "$path"
}

# Whether the user owns a cache folder, or could create it, and all that exists of this build's path in it.
# shellcheck disable=SC3067
owns_caches() {
  case $1 in /*) ;; *) return 1 ;; esac
  if [ -e "$1" ]; then [ -O "$1" ]; else [ -O "${1%/*}" ]; fi || return 1
  for folder in "$1/apexkv" "$1/apexkv/aot" "$1/apexkv/aot/$build"; do
    if [ -e "$folder" ] && [ ! -O "$folder" ]; then return 1; fi
  done
}

if [ -e "$shell/build.sh" ]; then . "$shell/build.sh"; fi

# What was asked for goes to standard output, progress and complaints to standard error. Each may be a terminal or
# not, so each is looked at for itself; and colour is for terminals of people who did not refuse it
# (https://no-color.org).
terminal=false
err_terminal=false
if [ "${TERM:-dumb}" != dumb ]; then
  if [ -t 1 ]; then terminal=true; fi
  if [ -t 2 ]; then err_terminal=true; fi
fi
colour=false
err_colour=false
if [ -z "${NO_COLOR:-}" ]; then
  colour=$terminal
  err_colour=$err_terminal
fi

# How the lines that commands print for pasting call this script.
if [ ./apex -ef "$0" ]; then
  program=./apex
else
  case $0 in
  /*) program=$0 ;;
  *) program=$PWD/$0 ;;
  esac
fi

if [ "$is_etcd" = true ]; then program=$home/apex; fi

# From here on "$@" grows at its front, since it is the only list that every shell has. What has no quotes is a
# list of words.
if [ "$is_etcd" = true ]; then set -- as-etcd "$@"; fi
command=${1:-}
main=io.apexkv.cli.Main
classes=$(class_path "$app")

# The folder of the ahead-of-time caches. Those of a release fit only its jars and this Java. `train` writes them to
# lib. Otherwise the first server trains them in the user's cache folder. A cache is code, so the user must own that.
caches=$app
training_options=
if [ "$shell" = "$app" ]; then
  build=${apexkv_digest:-0}-java-$apexkv_java_release
  caches=$app/aot-$build
  own=${CACHE_DIRECTORY:-} # systemd's list
  own=${own%%:*}
  own=${own:-${XDG_CACHE_HOME:-$HOME/.cache}}
  if [ "$command" != train ] && [ ! -e "$caches/etcd.aot" ] && owns_caches "$own"; then
    caches=$own/apexkv/aot/$build
    case $command in node | as-etcd | etcd | up | restart) training_options="$common_options $member_options" ;; esac
  fi
fi
if [ "$command" = train ]; then training_options="$common_options $member_options ${APEX_JAVA_OPTS:-}"; fi

if [ "$command" = sim ] && [ -e "$shell/spark.sh" ]; then
  case " $* " in *' --spark '* | *' --spark='*) . "$shell/spark.sh" ;; esac
fi
set -f
# shellcheck disable=SC2086
set -- ${APEX_JAVA_OPTS:-} -cp "$classes_first$classes" "$main" "$@"

# Uses an ahead-of-time cache if there is one; if it does not fit the JVM, that is nobody's concern. With other
# classes in front it would not fit. A damaged one would crash the JVM, so that checks its sums first.
cache=
case $command in
node | as-etcd)
  cache=$caches/node.aot
  case "$command $* ${APEX_NODE_ETCD_PORT:+--etcd-port}" in
  as-etcd* | *--etcd-port*) node_options="$member_options -Dapex.usesEtcdCache=true" cache=$caches/etcd.aot ;;
  esac
  # shellcheck disable=SC2086
  set -- $node_options "$@"
  # Lets large allocations be huge pages, where the system has them (as NodeStarter does for `up`).
  export GLIBC_TUNABLES="glibc.malloc.hugetlb=1${GLIBC_TUNABLES:+:$GLIBC_TUNABLES}"
  ;;
sim | mutants)
  # shellcheck disable=SC2086
  set -- $huge_pages $sim_options "$@"
  if [ "$command" = mutants ]; then set -- -Djdk.attach.allowAttachSelf=true -XX:+EnableDynamicAgentLoading "$@"; fi
  ;;
etcd)
  # shellcheck disable=SC2086
  set -- $etcd_options "$@"
  cache=$caches/etcd.aot
  ;;
scenario | replay | check | bench) ;; # long and hot: the full compiler
*)
  set -- $short_options "$@"
  cache=$caches/commands.aot
  ;;
esac
# shellcheck disable=SC2086,SC2116
if [ "$command" = bench ]; then set -- "-Dapex.memberOptions=$(echo $common_options $member_options)" "$@"; fi
case $command in backup | restore | inspect) set -- "-Djava.io.tmpdir=${TMPDIR:-/tmp}" "$@" ;; esac # for pipes
# Java prints its own warnings on standard output, where they would corrupt the data.
case $command in backup | export | cli) set -- -Xlog:disable "$@" ;; esac
case $command in bench | import | export) set -- "$grpc_options" "$@" ;; esac
if [ -z "$classes_first" ]; then
  if [ -n "$cache" ] && [ -e "$cache" ]; then
    set -- "-XX:AOTCache=$cache" -XX:+VerifySharedSpaces '-Xlog:aot*=off,cds*=off' "$@"
  fi
  set -- "-Dapex.nodeCache=$caches/node.aot" "$@"
  # shellcheck disable=SC2086,SC2116
  if [ -n "$training_options" ]; then set -- "-Dapex.trainingOptions=$(echo $training_options)" "$@"; fi
else
  set -- "-Dapex.classesFirst=${classes_first%:}" "$@" # for the log of a node
fi
# In a release, clusters and files are the current directory's.
if [ "$shell" != "$app" ]; then
  set -- "-Dapex.home=$home" "$@"
else
  set -- "-Dapex.release=${home%/*}" "-Dapex.commit=$apexkv_commit" "$@"
fi

# shellcheck disable=SC2086
exec "$JAVA_HOME/bin/java" $common_options \
  "-Dapex.program=$program" \
  "-Dapex.terminal=$terminal" \
  "-Dapex.colour=$colour" \
  "-Dapex.errTerminal=$err_terminal" \
  "-Dapex.errColour=$err_colour" \
  "-Dapex.unicode=$apexkv_unicode" \
  "-Dapex.nodeOptions=$(echo $common_options $node_options ${APEX_JAVA_OPTS:-})" \
  "-Dapex.etcdOptions=$(echo $common_options $etcd_options ${APEX_JAVA_OPTS:-})" \
  "$@" # the last two are for `up`
