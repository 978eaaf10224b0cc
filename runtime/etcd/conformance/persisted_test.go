package conformance

import (
	"cmp"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

// persistedRequests returns the clients' applied writes in order. Without them the validator skips watches and
// serializable reads. etcd's own runner takes them from its WAL.
//
// Here a revision belongs to the request whose response names it. If that response was lost, it belongs to a request
// that explains the revision's events. Only etcd's model computes the effects, so a watch never validates itself.
func persistedRequests(t *testing.T, reports []report.ClientReport) (persisted []model.EtcdRequest) {
	var operations, uncertain []porcupine.Operation
	for _, client := range reports {
		operations = append(operations, client.KeyValue...)
	}
	slices.SortFunc(operations, func(a, b porcupine.Operation) int { return cmp.Compare(b.Call, a.Call) })
	state := model.DeterministicModel(model.ModelKeys(operations)).Init().(model.EtcdState)
	apply := func(request model.EtcdRequest) {
		state, _ = state.Step(request)
		persisted = append(persisted, request)
	}

	acknowledged := map[int64]model.EtcdRequest{}
	var failedCompactions []model.EtcdRequest
	for _, operation := range operations {
		request, response := operation.Input.(model.EtcdRequest), operation.Output.(model.MaybeEtcdResponse)
		switch {
		case request.IsRead():
		case request.Type == model.LeaseGrant:
			apply(request)
		case request.Type == model.Compact && response.Error != "":
			failedCompactions = append(failedCompactions, request)
		case request.Type == model.LeaseRevoke || response.Error != "": // a revoked lease may have had no keys
			uncertain = append(uncertain, operation)
		case request.Type == model.Txn && changedKeys(request.Txn, response.Txn):
			acknowledged[response.Revision] = request
		}
	}

	watched := eventsByRevision(reports)
	for revision, last := int64(2), report.OperationsMaxRevision(reports); revision <= last; revision++ {
		if request, found := acknowledged[revision]; found {
			apply(request)
			continue
		}
		index := slices.IndexFunc(uncertain, func(o porcupine.Operation) bool { return explains(o, state, watched[revision]) })
		if index < 0 {
			t.Fatalf("no request explains revision %d: %+v", revision, watched[revision])
		}
		apply(uncertain[index].Input.(model.EtcdRequest))
		uncertain = slices.Delete(uncertain, index, index+1)
	}
	return append(persisted, failedCompactions...) // the validator tries both outcomes of a listed compaction
}

func changedKeys(request *model.TxnRequest, response *model.TxnResponse) bool {
	branch := request.OperationsOnSuccess
	if response.Failure {
		branch = request.OperationsOnFailure
	}
	for i, operation := range branch {
		if operation.Type == model.PutOperation || response.Results[i].Deleted > 0 {
			return true
		}
	}
	return false
}

// eventsByRevision has the events that any watch saw, repeats included, with the earliest time.
func eventsByRevision(reports []report.ClientReport) map[int64]model.WatchResponse {
	revisions := map[int64]model.WatchResponse{}
	for _, client := range reports {
		for _, watch := range client.Watch {
			for _, response := range watch.Responses {
				for _, event := range response.Events {
					seen, found := revisions[event.Revision]
					if !found || response.Time < seen.Time {
						seen.Time = response.Time
					}
					seen.Events = append(seen.Events, event)
					revisions[event.Revision] = seen
				}
			}
		}
	}
	return revisions
}

// explains reports whether the operation, applied to this state, changes exactly the keys of the watched events.
func explains(operation porcupine.Operation, before model.EtcdState, watched model.WatchResponse) bool {
	response := operation.Output.(model.MaybeEtcdResponse)
	if operation.Call > watched.Time.Nanoseconds() || response.Error == "" && response.Revision != before.Revision+1 {
		return false
	}
	after, _ := before.Step(operation.Input.(model.EtcdRequest))
	for i, value := range after.KeyValues {
		event := slices.IndexFunc(watched.Events, func(e model.WatchEvent) bool { return e.Key == after.Keys[i] })
		if changed := value != before.KeyValues[i]; changed != (event >= 0) {
			return false
		}
		if event >= 0 && cmp.Or(value, &model.ValueRevision{}).Value != watched.Events[event].Value {
			return false
		}
	}
	return true
}
