#!/usr/bin/env bash
# deploy/kubernetes-restart.sh [KUBECTL_OPTION...]
# Replaces the pods of kubernetes.yaml one at a time, which applies a new image,
# setting or cluster key. It never stops a ready pod while another is not ready.
# Options such as --namespace and --context go to kubectl.
#   WAIT_SECONDS   how long to wait for each step. Default: 600.
set -euo pipefail
limit=${WAIT_SECONDS:-600}
kubectl=(kubectl "$@")

if [[ ${1:-} == -h || ${1:-} == --help ]]; then exec sed -n '2,6s/^# //p' "$0"; fi
if [[ ! $limit =~ ^[1-9][0-9]*$ ]]; then
  echo "WAIT_SECONDS is '$limit', expected a number of seconds." >&2
  exit 64
fi

field() { "${kubectl[@]}" get "$1" -o "jsonpath={$2}"; }
is_ready() { [[ $(field "$1" '.status.conditions[?(@.type=="Ready")].status') == True ]]; }
has_status() { (($(field statefulset/apexkv ".status.$1") >= $2)); }

# is_replaced POD OLD_UID
is_replaced() {
  local uid
  uid=$(field "$1" .metadata.uid) && [[ $uid != "$2" ]] && is_ready "$1"
}

# Unlike a deletion, an eviction is refused if it would violate the disruption budget.
evict() {
  "${kubectl[@]}" create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" -f - \
    <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"
}

# retry PROBLEM COMMAND...
retry() {
  local deadline=$((SECONDS + limit)) output
  until output=$("${@:2}" 2>&1); do
    if ((SECONDS >= deadline)); then
      printf '%s\n' "Stopped after $limit s: $1." ${output:+"$output"} \
        "Check 'kubectl get pods' and the pods' logs. Then run this script again." >&2
      exit 1
    fi
    sleep 1
  done
}

namespace=$(field poddisruptionbudget/apexkv .metadata.namespace) # fails if there is no budget
replicas=$(field statefulset/apexkv .spec.replicas)
generation=$(field statefulset/apexkv .metadata.generation)
retry 'the controller has not seen the last change' has_status observedGeneration "$generation"

# A pod that is not ready comes first, because the change may be its fix.
pods=
for ((id = 1; id <= replicas; id++)); do
  if is_ready "pod/apexkv-$id"; then pods="$pods apexkv-$id"; else pods="apexkv-$id $pods"; fi
done

for pod in $pods; do
  echo "Replacing $pod"
  uid=$(field "pod/$pod" .metadata.uid)
  retry "$pod could not be evicted" evict "$pod"
  retry "$pod is not ready" is_replaced "pod/$pod" "$uid"
  retry 'not all pods are available' has_status availableReplicas "$replicas"
done
echo 'All pods are replaced and ready.'
