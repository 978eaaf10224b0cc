# shellcheck shell=bash disable=SC2154,SC2034
# The part `soak` of .ci/etcd. A restart would hide a memory leak, so m1 is killed only after the last sample.
soak_seconds=${SOAK_SECONDS:-1800} soak_nodes=${SOAK_NODES:-1000}
soak_pods=$((soak_nodes * 10)) samples=target/soak-samples.txt

anywhere() { ETCDCTL_ENDPOINTS=$(client_url 1),$(client_url 2),$(client_url 3) etcdctl "$@"; }
metric() { curl -s "$(metrics_url 1)/metrics" | awk -v name="$1" '$1 == name { printf "%d", $2 }'; }

# The timeouts are long, because all programs may share one core.
start_control_plane() {
  local common=(--kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect-lease-duration 90s --leader-elect-renew-deadline 60s)
  start_apiserver "127.0.0.11:$first,$(client_url 2),$(client_url 3)" --etcd-compaction-interval 1m --event-ttl 2m
  kube-controller-manager "${common[@]}" --kube-api-qps 100 --node-monitor-grace-period 5m \
    --flex-volume-plugin-dir "$place/plugins" >"$place/manager.log" 2>&1 &
  control_plane=("$apiserver" $!)
  kube-scheduler "${common[@]}" >"$place/scheduler.log" 2>&1 &
  control_plane+=($!)
  await kubectl get serviceaccount default
}

all_alive() {
  local pid
  for pid in "${control_plane[@]}" "${pids[@]:1:3}" "$load"; do kill -0 "$pid" || fail 'a program has exited'; done
}

# Prints lines of: seconds, the RSS of m1, and the size of each data directory, in MiB.
sample() {
  local began=$SECONDS
  while sleep 5; do
    echo $((SECONDS - began)) $(($(ps -o rss= "${pids[1]}") / 1024)) "$(du -sm "$place"/m[123] 2>/dev/null | cut -f1 | paste -sd' ' || true)"
  done
}

# levels_off WHAT COLUMN: the peak of the last third exceeds that of the middle third by at most 15 %
levels_off() {
  awk -v what="$1" -v column="$2" -v seconds="$soak_seconds" '
    { third = $1 < seconds ? int(3 * $1 / seconds) : 2; if ($column > peak[third]) peak[third] = $column }
    END {
      printf "   %s, peak of each third: %d, %d and %d MiB\n", what, peak[0], peak[1], peak[2]
      exit !(peak[2] > 0 && peak[2] <= 1.15 * peak[1])
    }' "$samples"
}

# lost_writes N: the lines of kubeload's ledger that this member contradicts
lost_writes() {
  at "$1" get --prefix /registry/ --keys-only -w fields | tr -d '"' | awk '
    $1 == "Key" { key = $3 }
    $1 == "ModRevision" { stored[key] = $3 }
    /^\/registry/ && ($2 == 0 ? $1 in stored : stored[$1] < $2)' - "$place/ledger"
}

# soak_fault ROUND: kills m2 or m3, in two of three rounds as the leader. In the second round m3 also loses its disk.
soak_fault() {
  local victim=$((3 - $1 % 2)) leader role=follower
  leader=$(($1 % 3 ? victim : 1))
  await anywhere move-leader "$(id_of 1 $leader)"
  if leads $victim; then role=leader; fi
  stop "${pids[victim]}"
  echo "   [$SECONDS s] killed the $role m$victim"
  if (($1 == 2)); then
    rm -r "$place/m3"
    await at 1 endpoint health
    await at 1 member remove "$(id_of 1 3)"
    add_member 1 3 --learner
    await listens_at 3
    await at 1 member promote "$(id_of 1 3)"
    echo "   [$SECONDS s] replaced m3"
  else
    sleep 5
    start_member $victim
  fi
  await_member $victim
}

part_soak() {
  local -x ETCDCTL_CACERT=$pki/ca.crt ETCDCTL_CERT=$pki/m1.crt ETCDCTL_KEY=$pki/m1.key
  local n pid load sampler began lost round=0 grows=
  local await_seconds=600
  # Garbage raises the RSS until the initial heap is full. A small one fills in the first third, and so hides no leak.
  local -x APEX_JAVA_OPTS="-Xms96m ${APEX_JAVA_OPTS:-}"
  start_founders
  start_control_plane
  kubeload -nodes "$soak_nodes" -pods $soak_pods >"$place/ledger" 2>"$place/load.log" &
  load=$!
  until grep -qs steady "$place/load.log"; do all_alive && sleep 2; done
  echo "   [$SECONDS s] $soak_pods Pods run on $soak_nodes Nodes"

  began=$SECONDS
  sample >"$samples" &
  sampler=$!
  while ((round < 2 || SECONDS - began < soak_seconds)); do
    if ((round < 2 || SECONDS - began >= round * 180)); then soak_fault $((++round)); fi
    all_alive && sleep 2
  done
  stop "$sampler"
  kill "$load"
  wait "$load"
  tail -n 1 "$place/load.log"
  echo "   revision $(metric etcd_debugging_mvcc_current_revision), compacted to $(metric etcd_debugging_mvcc_compact_revision)"

  echo "   [$SECONDS s] all programs are killed, and the members must have the $(wc -l <"$place/ledger") last writes"
  for pid in "${pids[@]:1:3}" "${control_plane[@]}"; do stop "$pid"; done
  for n in 1 2 3; do start_member $n; done
  for n in 1 2 3; do
    await_member $n
    lost=$(lost_writes $n)
    same "the writes that m$n has lost" '' "$lost"
  done
  await prints 3 hashes 1
  start_apiserver "127.0.0.13:$first"
  same 'the running Pods' $soak_pods "$(kubectl get pods --field-selector status.phase=Running --no-headers | wc -l)"
  at 1 del /registry/minions/node-0 >/dev/null
  same 'a planted loss' /registry/minions/node-0 "$(lost_writes 1 | cut -d' ' -f1)"
  levels_off 'the RSS of m1' 2 || grows=yes
  for n in 1 2 3; do levels_off "the disk of m$n" $((n + 2)) || grows=yes; done
  if ((soak_seconds >= 1800)); then
    refused 'has been compacted' at 1 get any --rev 2
    [[ -z $grows ]] || fail "memory or disk did not level off; see $samples"
  fi
  for n in 1 2 3; do stop "${pids[n]}"; done
}
