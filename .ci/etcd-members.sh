# shellcheck shell=bash disable=SC2154
# The parts of .ci/etcd that run `apex as-etcd`. Member N has the address 127.0.0.1N, and the flags that kubeadm gives etcd.
pki=$place/pki
pids=()
read -ra member_program <<<"${MEMBER_PROGRAM:-./apex as-etcd}"

client_url() { echo "https://127.0.0.1$1:$first"; }
peer_url() { echo "https://127.0.0.1$1:$((first + 1))"; }
metrics_url() { echo "http://127.0.0.1$1:$((first + 2))"; }

# certificate NAME OPTION...
certificate() {
  mkdir -p "$pki"
  [[ -e $pki/$1.crt ]] || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" \
    -keyout "$pki/$1.key" -out "$pki/$1.crt" "${@:2}" 2>"$pki/log"
}

# start_member N FLAG...
start_member() {
  certificate ca
  certificate "m$1" -CA "$pki/ca.crt" -CAkey "$pki/ca.key" \
    -addext "subjectAltName=IP:127.0.0.1$1,IP:127.0.0.1" -addext basicConstraints=CA:FALSE
  "${member_program[@]}" --name "m$1" --data-dir "$place/m$1" --snapshot-count=10000 --max-txn-ops 200 --listen-metrics-urls "$(metrics_url "$1")" \
    --listen-client-urls "$(client_url "$1")" --advertise-client-urls "$(client_url "$1")" \
    --listen-peer-urls "$(peer_url "$1")" --initial-advertise-peer-urls "$(peer_url "$1")" \
    --client-cert-auth=true --trusted-ca-file "$pki/ca.crt" --cert-file "$pki/m$1.crt" --key-file "$pki/m$1.key" \
    --peer-client-cert-auth --peer-trusted-ca-file "$pki/ca.crt" --peer-cert-file "$pki/m$1.crt" --peer-key-file "$pki/m$1.key" \
    "${@:2}" >>"$place/m$1.log" 2>&1 &
  pids[$1]=$!
}

at() { ETCDCTL_ENDPOINTS=$(client_url "$1") etcdctl "${@:2}"; }
names() { at "$1" member list | awk -F', ' '{print $3}' | sort | xargs; }
id_of() { at "$1" member list | grep -F "$(peer_url "$2")" | cut -d, -f1; }
await_member() { await listens_at "$1" && await at "$1" endpoint health; }
await_learner() { await listens_at "$1" && await at "$1" endpoint status; }
listens_at() { (: <"/dev/tcp/127.0.0.1$1/$first"); }
leads() { [[ $(at "$1" endpoint status -w fields | grep -E '^"(MemberID|Leader)"' | cut -d: -f2 | uniq | wc -l) == 1 ]]; }
hashes() { at "$1" endpoint hashkv --cluster | cut -d, -f2 | uniq -c | awk '{print $1}'; }
has_exited() { ! kill -0 "${pids[$1]}"; }

# exits N CODE
exits() {
  local code=0
  await has_exited "$1"
  wait "${pids[$1]}" || code=$?
  same "the exit code of m$1" "$2" "$code"
}

# refused TEXT COMMAND...
refused() { [[ $("${@:2}" 2>&1 || true) == *"$1"* ]] || fail "expected '$1' from: ${*:2}"; }

# add_member THROUGH N OPTION...
add_member() {
  local cluster
  cluster=$(at "$1" member add "m$2" --peer-urls "$(peer_url "$2")" "${@:3}" | sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"/\1/p')
  ETCD_INITIAL_CLUSTER=$cluster ETCD_INITIAL_CLUSTER_STATE=existing start_member "$2"
}

start_founders() {
  local n
  rm -rf "$place"/m[123]
  founders="m1=$(peer_url 1),m2=$(peer_url 2),m3=$(peer_url 3)"
  for n in 1 2 3; do start_member $n --initial-cluster "$founders"; done
  for n in 1 2 3; do await_member $n; done
}

part_members() {
  local -x ETCDCTL_CACERT=$pki/ca.crt ETCDCTL_CERT=$pki/m1.crt ETCDCTL_KEY=$pki/m1.key
  local lease
  start_founders
  same 'the members' 'm1 m2 m3' "$(names 1)"
  same 'the probe' ok "$(curl -s "$(metrics_url 1)/livez")"
  refused 'no such path' curl -s "$(metrics_url 1)/v3/kv/range" -d '{"key":"YQ=="}'
  same 'the alarms' '' "$(at 1 alarm list)"
  at 1 put colour red >/dev/null
  { echo && seq -f 'put k%g v' 200 && echo && echo; } | at 1 txn >/dev/null
  start_apiserver "127.0.0.11:$first,$(client_url 2),$(client_url 3)"
  watch_after "$(create one)"

  echo "   [$SECONDS s] the leader loses its disk, and is replaced"
  await env -u ETCDCTL_ENDPOINTS etcdctl --endpoints "$(client_url 1),$(client_url 2),$(client_url 3)" move-leader "$(id_of 1 3)"
  await leads 3
  stop "${pids[3]}"
  rm -r "$place/m3"
  start_member 3 --initial-cluster "$founders" --initial-cluster-state existing
  exits 3 64
  at 1 member remove "$(id_of 1 3)" >/dev/null
  create two >/dev/null
  add_member 1 3 --learner
  await_learner 3
  refused 'not supported for learner' at 3 put colour green
  await at 1 member promote "$(id_of 1 3)"
  await_member 3
  refused 'can only promote a learner' at 1 member promote "$(id_of 1 3)"

  echo "   [$SECONDS s] a running member removes itself, so the quorum needs the new member"
  await at 1 member remove "$(id_of 1 1)"
  exits 1 7
  create three >/dev/null
  await prints 'ADDED two,ADDED three' events
  stop "$watcher" && stop "$apiserver"
  same 'the members' 'm2 m3' "$(names 3)"
  await prints 2 hashes 3

  echo "   [$SECONDS s] without a quorum"
  stop "${pids[2]}"
  same 'a serializable read' red "$(at 3 get colour --consistency s --print-value-only)"
  await prints '{"health":"false","reason":"RAFT NO LEADER"}' curl -s "$(metrics_url 3)/health"
  refused 'no leader' at 3 endpoint status
  same 'the members' 'm2 m3' "$(names 3)"
  start_member 2
  await_member 2

  echo "   [$SECONDS s] the cluster shrinks to one member, which restarts, and grows again"
  at 3 member remove "$(id_of 3 2)" >/dev/null
  stop "${pids[2]}"
  lease=$(at 3 lease grant 60 | cut -d' ' -f2)
  at 3 put leased yes --lease "$lease" >/dev/null
  kill "${pids[3]}" && exits 3 0
  start_member 3
  await_member 3
  same 'the leased key' yes "$(at 3 get leased --print-value-only)"
  add_member 3 4
  await_member 4
  await prints 2 hashes 4

  echo "   [$SECONDS s] a snapshot is restored"
  local node=(--servers "127.0.0.13:$((first + 1))" --cacert "$pki/ca.crt" --cert "$pki/m3.crt" --key "$pki/m3.key")
  at 3 snapshot save "$place/saved.db" >/dev/null 2>&1
  at 3 put colour blue >/dev/null
  ./apex keyspace drop etcd --yes "${node[@]}" >/dev/null
  ./apex import "$place/saved.db" --keyspace etcd "${node[@]}" >/dev/null
  await prints red at 4 get colour --print-value-only
  stop "${pids[3]}" && stop "${pids[4]}"
}

part_pair() {
  local -x ETCDCTL_CACERT=$pki/ca.crt ETCDCTL_CERT=$pki/m6.crt ETCDCTL_KEY=$pki/m6.key
  local n moved_to
  start_member 6
  await_member 6
  at 6 put colour red >/dev/null
  add_member 6 7 --learner
  await_learner 7
  add_member 6 8 --learner
  await_learner 8
  sleep 3 # long enough for a vote
  kill -STOP "${pids[7]}" "${pids[8]}"
  at 6 put learners paused >/dev/null
  kill -CONT "${pids[7]}" "${pids[8]}"
  await at 6 member promote "$(id_of 6 7)"
  at 6 member remove "$(id_of 6 8)" >/dev/null
  exits 8 7

  echo "   [$SECONDS s] a write needs both members"
  kill -STOP "${pids[7]}"
  if at 6 put voter paused; then fail 'one member has acknowledged a write'; fi
  await prints '{"health":"false","reason":"RAFT NO LEADER"}' curl -s "$(metrics_url 6)/health"
  # Unlike etcdctl, this client does not ask for a leader.
  refused '"value":"cmVk"' curl -sN --max-time 5 --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" \
    "$(client_url 6)/v3/watch" -d '{"create_request":{"key":"Y29sb3Vy","start_revision":1}}'
  kill -CONT "${pids[7]}"

  echo "   [$SECONDS s] both get new peer URLs"
  for n in 6 7; do
    moved_to=https://127.0.0.1$n:$((first + 6))
    await_member $n
    at $n member update "$(id_of $n $n)" --peer-urls "$moved_to" >/dev/null
    stop "${pids[$n]}"
    start_member $n --listen-peer-urls "$moved_to" --initial-advertise-peer-urls "$moved_to"
    await_member $n
    await at $n put moved $n
  done
  same 'the new URLs' 2 "$(at 6 member list | grep -c ":$((first + 6)),")"
  stop "${pids[6]}" && stop "${pids[7]}"
}

# This machine need not be fit for a kubelet, so all findings are warnings. The advertised address is never dialled.
preflight() {
  cat >"$place/kubeadm.yaml" <<EOF
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1, bindPort: $KUBE_PORT}
nodeRegistration: {name: localhost, criSocket: "unix://$place/no-runtime", imagePullPolicy: Never}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.34.0
etcd:
  external: {endpoints: ["$(client_url 5)"], caFile: "$pki/ca.crt", certFile: "$pki/m5.crt", keyFile: "$pki/m5.key"}
EOF
  env PATH="$place" KUBEADM_INIT_DRYRUN_DIR="$place" "$(command -v kubeadm)" init phase preflight --dry-run \
    --config "$place/kubeadm.yaml" --ignore-preflight-errors all
}

part_kubeadm() {
  start_member 5
  await curl -sf "$(metrics_url 5)/readyz"
  preflight >"$place/kubeadm.log" 2>&1
  if grep ExternalEtcd "$place/kubeadm.log"; then fail 'kubeadm refuses the member'; fi
  stop "${pids[5]}"
  refused ExternalEtcdVersion preflight
}
