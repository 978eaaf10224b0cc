# Builds what ./apex runs, if that is missing or out of date; sourced by ./apex (POSIX sh), whose variables and
# functions it uses. A release has no such file: there is nothing to build.
#
# A build may end at any moment: by Ctrl-C, kill -9, a full disk. What runs is swapped in whole, so it is never half
# there; and the file that marks a build as under way stays behind, so the next one does not trust what it finds.

stamp=$app/.built     # a checksum of the sources that the jars are made of; as old as the beginning of the build
trained=$app/.trained # the ahead-of-time caches were tried
log=$home/target/apex-build.log
under_way=$home/target/apex-build.began

# What the jars are made of.
modules='kernel clients/java sim/checker sim/world runtime/console sim/tools
  runtime/server runtime/admin runtime/http runtime/etcd runtime/cli bench/tools bench/load maelstrom'

all_well='[INFO] ALL WELL' # the last line of the log then
training_seconds=90
repair_seconds=120
waiting_seconds=900

# Runs find on everything that the jars are made of.
find_sources() {
  (
    cd -- "$home"
    sources=
    for source in pom.xml .mvn sim/mutants sim/scenarios; do
      if [ -e "$source" ]; then sources="$sources $source"; fi
    done
    for module in $modules; do
      for source in "$module/pom.xml" "$module/src/main"; do
        if [ -e "$source" ]; then sources="$sources $source"; fi
      done
    done
    find $sources "$@"
  )
}

checksum() { find_sources -type f -exec cksum {} + | sort | cksum; }

# Whether the jars are made of other sources than these. Times tell quickly that nothing was touched: change times, so
# that files moved or copied with their old dates count, of directories too, so that deleted files do. A checkout that
# was copied has only new times; then the checksum tells.
out_of_date() {
  if [ ! -f "$stamp" ]; then return 0; fi
  if touched=$(find_sources -cnewer "$stamp" 2>/dev/null) && [ -z "$touched" ]; then return 1; fi
  if [ -w "$app" ]; then : >"$stamp.new"; fi
  if [ "$(checksum)" != "$(cat "$stamp")" ]; then return 0; fi
  if [ -w "$app" ]; then touch -r "$stamp.new" "$stamp"; fi
  return 1
}

now() { date +%s; }

# Turns Maven's log into what a waiting person wants to know: one line that moves on a terminal, else one
# line a module.
show_progress() {
  step='starting Maven' shown='' files=0 width=${COLUMNS:-80}
  case $width in *[!0-9]* | ? | ?????*) width=80 ;; esac
  while IFS= read -r line; do
    printf '%s\n' "$line" >>"$log"
    case $line in
    *' Downloaded from '*)
      files=$((files + 1))
      case $files in *[1-9]) continue ;; esac
      ;;
    'downloading Maven') step=$line ;; # says ./mvnw
    '[INFO] Building ApexKV'*)
      step=${line#*Building }
      step="${step%% 0.*} ${line##* }"
      ;;
    '[INFO] --- '*) ;;
    *) continue ;;
    esac
    text="building: $step"
    if [ -t 2 ]; then
      text="$text, $(($(now) - began))s"
      if [ "$files" -gt 0 ]; then text="$text, $files files downloaded"; fi
      printf '\r\033[K%.*s' "$((width - 1))" "$text" >&2
    elif [ "$step" != "$shown" ]; then
      printf '%s\n' "$text" >&2
      shown=$step
    fi
  done
  clear_line
}

clear_line() { if [ -t 2 ]; then printf '\r\033[K' >&2; fi; }

# Runs a command, and kills it if it takes longer than so many seconds.
within() {
  seconds=$1
  shift
  "$@" &
  runs=$!
  (
    trap 'kill "${naps:-}"; exit' TERM
    sleep "$seconds" &
    naps=$!
    wait "$naps"
    kill -KILL "$runs"
  ) >/dev/null 2>&1 9<&- &
  guard=$!
  code=0
  { wait "$runs" || code=$?; } 2>/dev/null
  runs=
  kill "$guard" 2>/dev/null || true
  return "$code"
}

# Records a run of each kind for the JVM's ahead-of-time cache, so that later ones start with their classes
# loaded and linked. Without a cache, or with one that does not fit, everything works, only slower.
prepare_fast_start() {
  if [ -t 2 ]; then printf 'building: preparing a fast start' >&2; fi
  train "$app/commands.aot" "$short_options" commands
  rm -rf "$app/training"
  train "$app/node.aot" "$node_options" node "$app/training"
  rm -rf "$app/training"
  train "$app/etcd.aot" "$member_options" etcd "$app/training"
  rm -rf "$app/training"
  : >"$trained"
  clear_line
}

# train CACHE OPTIONS KIND [DIR]; the user's variables would configure the training's servers like real ones
train() {
  cache=$1
  options=$2
  shift 2
  if within "$training_seconds" env -i PATH="$PATH" LC_ALL="${LC_ALL:-}" LD_LIBRARY_PATH="${LD_LIBRARY_PATH:-}" \
    "$JAVA_HOME/bin/java" $common_options $options "-XX:AOTCacheOutput=$cache.new" \
    -cp "$(class_path "$app")" io.apexkv.cli.Training "$@" >>"$log" 2>&1 </dev/null &&
    [ -e "$cache.new" ]; then
    mv "$cache.new" "$cache"
  fi
  rm -f "$cache.new" "$cache.new.config"
}

# The errors in Maven's log up to its advice on Maven; or its end, where it names no error (no network).
explain_failure() {
  if grep -q '^\[ERROR\]' "$log"; then
    sed -n '/^\[ERROR\]/p; /^\[ERROR\].*\[Help 1\]/q' "$log" | sed 20q
  else
    tail -n 20 "$log"
  fi
}

# Prints the properties among a list of Java's options.
properties() {
  for option in "$@"; do
    case $option in -D*) printf '%s ' "$option" ;; esac
  done
}

# Maven, with bounds for a network that hangs. Of the caller's options for it only properties count, such as a proxy or
# a repository: others were meant for other builds, and some would stop this one.
maven() {
  MAVEN_ARGS=$(properties ${MAVEN_ARGS:-})
  MAVEN_OPTS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 $(properties ${MAVEN_OPTS:-})"
  export MAVEN_ARGS MAVEN_OPTS
  unset MAVEN_BASEDIR MAVEN_CONFIG MAVEN_DEBUG_OPTS
  "$home/mvnw" -B -f "$home/pom.xml" -Dfast -Dstyle.color=never \
    -Daether.connector.connectTimeout=20000 -Daether.connector.requestTimeout=60000 \
    -pl bench/load,maelstrom -am "$@" package 2>&1 </dev/null
}

# Runs Maven; whether all went well, the end of the log tells, since a pipe does not.
compile() {
  : >"$log"
  { maven "$@" && echo "$all_well"; } | show_progress
  [ "$(tail -n 1 "$log")" = "$all_well" ]
}

# Whether there were damaged files among Maven's downloads; they are gone then.
drop_damaged_downloads() {
  within "$repair_seconds" "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    $(properties ${MAVEN_OPTS:-} ${MAVEN_ARGS:-}) "$home/.mvn/DamagedDownloads.java" "$home/target/m2/repository" \
    >&2 </dev/null
}

# After a build that did not end well: nothing that it made is trusted.
clean_up() {
  for module in $modules; do
    made=$home/$module/target
    rm -rf "$made/classes" "$made"/maven-* "$made/lib" "$made/library" "$made"/*.jar
  done
  drop_damaged_downloads || true
}

# Compiles, and once more if it failed for a damaged download. -U: what could not be had last time is asked for again.
compile_repaired() {
  if [ -e "$under_way" ]; then
    clean_up
    : >"$under_way"
    compile -U
    return
  fi
  : >"$under_way"
  if compile; then return 0; fi
  if [ -e "$app" ] && grep -q 'COMPILATION ERROR' "$log"; then
    rm -f "$under_way" # a mistake in the sources: what else was made is good
    return 1
  fi
  drop_damaged_downloads && compile -U
}

build() {
  began=$(now)
  mkdir -p "$home/target"
  sources=$(checksum)
  if [ ! "$stamp" -nt "$home/pom.xml" ]; then # versions may have changed, and Maven leaves the old jars
    rm -rf "$home"/bench/*/target/lib "$home"/bench/load/target/*.jar "$home"/maelstrom/target/*.jar \
      "$home"/clients/java/target/library
  fi
  if ! compile_repaired; then
    explain_failure >&2
    echo "apex: the build failed; the lines above are from $log" >&2
    return 1
  fi
  # The jars are swapped in whole: nodes that run from the old ones keep them open and are not disturbed.
  rm -rf "$app.new" "$app.old"
  mkdir "$app.new"
  cp "$home"/bench/load/target/lib/*.jar "$home"/bench/load/target/apexkv-bench-*.jar \
    "$home"/maelstrom/target/apexkv-maelstrom-*.jar "$app.new"
  printf '%s\n' "$sources" >"$app.new/.built"
  touch -r "$under_way" "$app.new/.built"
  if [ -e "$app" ]; then mv "$app" "$app.old"; fi
  mv "$app.new" "$app"
  rm -rf "$app.old" "$under_way"
  prepare_fast_start
  echo "built in $(($(now) - began))s" >&2
}

# One builder at a time: whoever comes second waits for the lock and then finds everything up to date. The lock is also
# held by what a killed builder left running.
take_lock() {
  if ! command -v flock >/dev/null || flock -n 9; then return 0; fi
  echo 'another ./apex is building; waiting for it' >&2
  waited=0
  until flock -n 9; do
    if [ "$waited" -ge "$waiting_seconds" ]; then
      echo "apex: another ./apex has been building for $((waited / 60)) minutes; expected an end by now. See in $log what it does, end it, and try again." >&2
      exit 1
    fi
    sleep 1
    waited=$((waited + 1))
  done
}

build_alone() {
  runs=
  trap 'if [ -n "$runs" ]; then kill -KILL "$runs" "$guard"; fi; clear_line; exit 130' INT TERM HUP
  take_lock
  if out_of_date; then build; fi
  if [ ! -e "$trained" ]; then prepare_fast_start; fi
}

if out_of_date; then ready=false; else ready=true; fi
if [ "$ready" = false ] || [ ! -e "$trained" ]; then
  if [ -w "$home" ] && { [ ! -e "$app" ] || [ -w "$app" ]; }; then
    (build_alone) 9<"$home/pom.xml"
  elif [ ! -e "$stamp" ]; then
    echo "apex: ApexKV is not built, and you may not write to $home. Build it as a user who may: ./apex --help" >&2
    exit 64
  elif [ "$ready" = false ]; then
    echo "apex: warning: the sources have changed, and you may not write to $home; this is what was built before" >&2
  fi
fi
