# shellcheck shell=bash
# Runs the parts of .ci/check, .ci/run and .ci/long. Each defines functions part_NAME and `all`, and calls `main`.
# A part stops at its first failed command. The other parts still run, and a table at the end has every result.

place=$(mktemp -d)
results=$place/results
# The tests' summaries. A script that another one calls adds to that one's file.
export APEX_CI_SUMMARY=${APEX_CI_SUMMARY:-$place/summary}
declare -A background

finish() {
  for job in $(jobs -pr); do kill -- "-$job" || true; done
  rm -rf "$place"
}
trap finish EXIT

# record PART RESULT
record() { printf '%-13s %s\n' "$1" "$2" >>"$results"; }

# has_passed PART
has_passed() { [[ $(grep "^$1 " "$results" | tail -n 1) == *' passed'* ]]; }

# run PART...: never call it in a condition, where bash would ignore the failed commands of a part
run() {
  local part began result
  for part in "$@"; do
    echo "== [$SECONDS s] $part"
    began=$SECONDS
    set +e
    (
      set -e
      "part_$part"
    )
    case $? in
    0) result=passed ;;
    130) exit 130 ;; # Ctrl-C
    *) result=FAILED ;;
    esac
    set -e
    record "$part" "$(printf '%s %5d s' $result $((SECONDS - began)))"
  done
}

# start NICENESS PART...: runs parts in the background, one after another
start() {
  set -m # a process group of its own, for `finish`
  (
    set +m
    renice -n "$1" -p $BASHPID >/dev/null 2>&1 || true
    run "${@:2}"
  ) >"$place/$2.log" 2>&1 </dev/null &
  background[$2]=$!
  set +m
}

# await PART: waits for the background parts that began with this one, and shows their output
await() {
  wait "${background[$1]}" || record "$1" 'FAILED: it or a later part was killed'
  cat "$place/$1.log"
}

# Prints a hash of the working tree, without ignored files.
sources() (
  cp -p "$(git rev-parse --git-path index)" "$place/index"
  export GIT_INDEX_FILE=$place/index
  git add --all && git write-tree
)

# run_and_remember PART...: a pass counts only if the sources did not change meanwhile
run_and_remember() {
  local part before
  mkdir -p target/ci
  for part in "$@"; do
    before=$(sources)
    touch target/ci/passed
    sed -i "/^$part $before /d" target/ci/passed
    run "$part"
    if has_passed "$part" && [[ $(sources) == "$before" ]]; then echo "$part $before CI=$CI" >>target/ci/passed; fi
  done
}

# resume PART...: runs the parts that have not passed on these sources
resume() {
  local part
  for part in "$@"; do
    if grep -qsxF "$part $(sources) CI=$CI" target/ci/passed; then
      record "$part" 'passed earlier, on the same sources'
    else
      run_and_remember "$part"
    fi
  done
}

# named PART...: runs the parts of the command line. A script may redefine it.
named() { run "$@"; }

# main [PART...]: runs these parts, or the function `all`
main() {
  local part
  for part in "$@"; do
    if ! declare -F "part_$part" >/dev/null; then
      echo "$0: there is no part '$part'. Give some of: $(compgen -A function part_ | cut -c 6- | xargs)" >&2
      exit 64
    fi
  done
  if (($# == 0)); then all; else named "$@"; fi
  echo
  grep -shE '^(failed|skipped): |^[0-9]+ passed' "$APEX_CI_SUMMARY" || true
  cat "$results"
  if grep -q FAILED "$results"; then
    echo "== [$SECONDS s] $0 failed. To repeat: $0 $(awk '/FAILED/ { print $1 }' "$results" | xargs)"
    exit 1
  fi
  echo "== [$SECONDS s] $0 passed${*:+: $*}"
}
