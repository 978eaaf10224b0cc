# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of ./apex and build.sh
# Makes `./apex sim --spark MASTER` run with the module sim/spark; sourced by ./apex after build.sh (POSIX sh). It builds
# that module if it is missing or out of date, so only those who ask for Spark download it.

spark=$home/target/spark

spark_sources() {
  (cd -- "$home" && find sim/spark/pom.xml sim/spark/src -type f -exec cksum {} + | sort | cat - "$stamp" | cksum)
}

spark_is_built() { [ -f "$spark/.built" ] && [ "$(cat "$spark/.built")" = "$(spark_sources)" ]; }

build_spark() {
  trap 'clear_line; exit 130' INT TERM HUP
  take_lock
  if spark_is_built; then return 0; fi
  began=$(now)
  sources=$(spark_sources)
  if [ -e "$under_way" ]; then clean_up; fi
  : >"$under_way"
  rm -rf "$home/sim/spark/target"
  commit=$(cd -- "$home" && git describe --always --dirty --abbrev=12 --exclude='*' 2>/dev/null) || commit=unknown
  if ! compile -U -Dspark "-Dapex.commit=$commit" -pl sim/spark; then
    explain_failure >&2
    echo "apex: the build for Spark failed; the lines above are from $log" >&2
    return 1
  fi
  rm -rf "$spark" "$under_way"
  mkdir "$spark"
  mv "$home/sim/spark/target/apexkv-spark.jar" "$home/sim/spark/target/jars" "$spark"
  printf '%s\n' "$sources" >"$spark/.built"
  echo "built for Spark in $(($(now) - began))s" >&2
}

if ! spark_is_built; then (build_spark) 9<"$home/pom.xml"; fi

# A driver needs the same Spark as its cluster. Executors of `local-cluster` find theirs by these variables.
export SPARK_HOME="${SPARK_HOME:-$spark}" SPARK_SCALA_VERSION="${SPARK_SCALA_VERSION:-2.13}"
if [ ! -d "$SPARK_HOME/jars" ]; then
  echo "apex: SPARK_HOME is '$SPARK_HOME', which has no folder jars. Name an installation of Spark, or unset it." >&2
  exit 64
fi

main=io.apexkv.sim.spark.SparkMain
classes="$spark/apexkv-spark.jar:$SPARK_HOME/jars/*"
common_options="$common_options --sun-misc-unsafe-memory-access=allow -Dio.netty.tryReflectionSetAccessible=true
  -Dlog4j2.configurationFile=classpath:io/apexkv/sim/spark/log4j2.properties"
for package in java.io java.lang java.lang.invoke java.lang.reflect java.net java.nio java.util java.util.concurrent \
  java.util.concurrent.atomic jdk.internal.ref sun.nio.ch sun.nio.cs; do
  common_options="$common_options --add-opens=java.base/$package=ALL-UNNAMED"
done
shift # the main class takes only the options of `sim`
