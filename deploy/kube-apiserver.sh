#!/usr/bin/env bash
# deploy/kube-apiserver.sh [OPTION...]
# Runs a Kubernetes API server on 127.0.0.1 for a trial, until it is killed. It needs kube-apiserver, openssl and curl.
# The options go to kube-apiserver. Without any, its store is http://127.0.0.1:2379.
#   KUBE_PORT   its port. Default: 6443.
#   KUBE_DIR    gets its key, its log, a kubeconfig, and the file 'ready' when it serves. Default: target/kube.
set -euo pipefail
port=${KUBE_PORT:-6443}
home=${KUBE_DIR:-target/kube}
server=https://127.0.0.1:$port

fail() {
  echo "kube-apiserver.sh: $*" >&2
  exit 64
}

if [[ ${1:-} == -h || ${1:-} == --help ]]; then exec sed -n '2,6s/^# //p' "$0"; fi
for program in kube-apiserver openssl curl; do
  command -v "$program" >/dev/null || fail "$program is not on the PATH. See docs/guides/kubernetes.md."
done
[[ $port =~ ^[0-9]+$ ]] || fail "KUBE_PORT is '$port', expected a number."
if (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then fail "port $port is taken. Set KUBE_PORT to a free one."; fi
if (($# == 0)); then set -- --etcd-servers http://127.0.0.1:2379; fi

umask 077
mkdir -p -- "$home"
home=$(CDPATH='' cd -- "$home" && pwd)
rm -f "$home/ready"
if [[ ! -s $home/tokens ]]; then
  said=$(openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=trial -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$home/server-key.pem" -out "$home/server.pem" 2>&1) || fail "openssl made no certificate: $said"
  echo "$(openssl rand -hex 32),admin,admin,system:masters" >"$home/tokens"
fi
IFS=, read -r token _ <"$home/tokens"
cat >"$home/kubeconfig" <<CONFIG
apiVersion: v1
kind: Config
clusters: [{name: trial, cluster: {server: "$server", certificate-authority: server.pem}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: trial, context: {cluster: trial, user: admin}}]
current-context: trial
CONFIG

# The token stays off the command line, which other users can see.
answers() {
  curl -fs -m 10 --noproxy '*' --cacert "$home/server.pem" -H @- -o /dev/null "$server$1" \
    <<<"Authorization: Bearer $token"
}

# This process becomes the server, so that a signal reaches it. Another one tells how its start ends.
{
  until answers /readyz && answers /api/v1/namespaces/default; do
    if ! kill -0 $$ 2>/dev/null; then fail "the server has ended. $home/log says: $(tail -n 3 "$home/log")"; fi
    sleep 0.5
  done
  touch "$home/ready"
  printf 'Kubernetes is ready at %s. To use it:\n  export KUBECONFIG=%q\n' "$server" "$home/kubeconfig"
} &

# Kubernetes refuses a loopback address for its own Service, so nothing publishes one.
exec kube-apiserver --bind-address 127.0.0.1 --secure-port "$port" \
  --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 127.96.0.0/16 \
  --tls-cert-file "$home/server.pem" --tls-private-key-file "$home/server-key.pem" \
  --token-auth-file "$home/tokens" --authorization-mode RBAC \
  --service-account-issuer "$server" --service-account-key-file "$home/server.pem" \
  --service-account-signing-key-file "$home/server-key.pem" "$@" >>"$home/log" 2>&1
