package conformance

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	suite "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"
	gatetesting "k8s.io/component-base/featuregate/testing"
)

func TestKubernetesStorage(t *testing.T) {
	emptyServer := emptyServers(t)
	for _, each := range tests {
		modes := []bool{true}
		if strings.Contains(each.name, "List") || strings.HasPrefix(each.name, "WatchSemantic") {
			modes = append(modes, false)
		}
		for _, streams := range modes {
			t.Run(fmt.Sprintf("%s,RangeStream=%t", each.name, streams), func(t *testing.T) {
				setGate(t, features.EtcdRangeStream, streams)
				setGate(t, features.AllowUnsafeMalformedObjectDeletion, each.name != "GetListWithoutErrorAggregation")
				if strings.HasPrefix(each.name, "ListContinuation") || each.name == "ListPaginationRareObject" {
					setGate(t, features.ListFromCacheSnapshot, false) // its background reads would be counted
				}
				each.run(t.Context(), t, newStore(t, emptyServer(t).connect(t)))
			})
		}
	}
}

func setGate(t *testing.T, gate featuregate.Feature, isOn bool) {
	gatetesting.SetFeatureGateDuringTest(t, feature.DefaultFeatureGate, gate, isOn)
}

type test func(context.Context, *testing.T, *store)

func plain(run func(context.Context, *testing.T, storage.Interface)) test {
	return func(ctx context.Context, t *testing.T, s *store) { run(ctx, t, s) }
}

// All of the suite, except RunTestOptionalWatchBookmarksWithCorrectResourceVersion, which needs the watch cache.
var tests = []struct {
	name string
	run  test
}{
	{"CreateWithTTL", plain(suite.RunTestCreateWithTTL)},
	{"CreateWithKeyExist", plain(suite.RunTestCreateWithKeyExist)},
	{"UnconditionalDelete", plain(suite.RunTestUnconditionalDelete)},
	{"ConditionalDelete", plain(suite.RunTestConditionalDelete)},
	{"DeleteWithSuggestion", plain(suite.RunTestDeleteWithSuggestion)},
	{"DeleteWithSuggestionAndConflict", plain(suite.RunTestDeleteWithSuggestionAndConflict)},
	{"DeleteWithConflict", plain(suite.RunTestDeleteWithConflict)},
	{"DeleteWithSuggestionOfDeletedObject", plain(suite.RunTestDeleteWithSuggestionOfDeletedObject)},
	{"ValidateDeletionWithSuggestion", plain(suite.RunTestValidateDeletionWithSuggestion)},
	{"ValidateDeletionWithOnlySuggestionValid", plain(suite.RunTestValidateDeletionWithOnlySuggestionValid)},
	{"PreconditionalDeleteWithSuggestion", plain(suite.RunTestPreconditionalDeleteWithSuggestion)},
	{"PreconditionalDeleteWithOnlySuggestionPass", plain(suite.RunTestPreconditionalDeleteWithOnlySuggestionPass)},
	{"GetListRecursivePrefix", plain(suite.RunTestGetListRecursivePrefix)},
	{"GuaranteedUpdateWithTTL", plain(suite.RunTestGuaranteedUpdateWithTTL)},
	{"GuaranteedUpdateWithConflict", plain(suite.RunTestGuaranteedUpdateWithConflict)},
	{"GuaranteedUpdateWithSuggestionAndConflict", plain(suite.RunTestGuaranteedUpdateWithSuggestionAndConflict)},
	{"ListPaging", plain(suite.RunTestListPaging)},
	{"NamespaceScopedList", plain(suite.RunTestNamespaceScopedList)},
	{"KeySchema", plain(suite.RunTestKeySchema)},
	{"Watch", plain(suite.RunTestWatch)},
	{"DeleteTriggerWatch", plain(suite.RunTestDeleteTriggerWatch)},
	{"WatchFromNonZero", plain(suite.RunTestWatchFromNonZero)},
	{"DelayedWatchDelivery", plain(suite.RunTestDelayedWatchDelivery)},
	{"WatchContextCancel", plain(suite.RunTestWatchContextCancel)},
	{"WatcherTimeout", plain(suite.RunTestWatcherTimeout)},
	{"WatchInitializationSignal", plain(suite.RunTestWatchInitializationSignal)},
	{"ClusterScopedWatch", plain(suite.RunTestClusterScopedWatch)},
	{"NamespaceScopedWatch", plain(suite.RunTestNamespaceScopedWatch)},
	{"SendInitialEventsBackwardCompatibility", plain(suite.RunSendInitialEventsBackwardCompatibility)},
	{"WatchSemantics", plain(suite.RunWatchSemantics)},
	{"WatchSemanticInitialEventsExtended", plain(suite.RunWatchSemanticInitialEventsExtended)},
	{"WatchListMatchSingle", plain(suite.RunWatchListMatchSingle)},
	{"Create", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestCreate(ctx, t, s, s.checkKey)
	}},
	{"Get", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestGet(ctx, t, s, s.raiseRevision)
	}},
	{"DeleteOnce", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestDeleteOnce(ctx, t, s, "", s.codec)
	}},
	{"UpdateOnce", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestUpdateOnce(ctx, t, s, "", s.codec)
	}},
	{"OptimisticConcurrency", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestOptimisticConcurrency(ctx, t, s, false, s.lists)
	}},
	{"List", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestList(ctx, t, s, s.compact, false, s.lists)
	}},
	{"DeleteWithConflictAndMissingExpectedTransformOrDecodeError", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestDeleteWithConflictAndMissingExpectedTransformOrDecodeError(ctx, t, s, s.failing.Store)
	}},
	{"DeleteExpectedTransformOrDecodeError", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestDeleteExpectedTransformOrDecodeError(ctx, t, s, s.failing.Store)
	}},
	{"DeleteWithSuggestionAndMissingExpectedTransformOrDecodeError", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestDeleteWithSuggestionAndMissingExpectedTransformOrDecodeError(ctx, t, s)
	}},
	{"ConsistentList", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestConsistentList(ctx, t, s, s.raiseRevision, false, true, false)
	}},
	{"GetListNonRecursive", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestGetListNonRecursive(ctx, t, s.raiseRevision, s)
	}},
	{"GetListWithErrorAggregation", func(ctx context.Context, t *testing.T, s *store) {
		s.Interface = etcd3.NewStoreWithUnsafeCorruptObjectDeletion(s.Interface, pods)
		suite.RunTestGetListWithErrorAggregation(ctx, t, s, corruption(ctx))
	}},
	{"GetListWithoutErrorAggregation", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestGetListWithoutErrorAggregation(ctx, t, s, corruption(ctx))
	}},
	{"ListContinuation", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestListContinuation(ctx, t, s, s.checkCalls)
	}},
	{"ListPaginationRareObject", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestListPaginationRareObject(ctx, t, s, s.checkCalls)
	}},
	{"ListContinuationWithFilter", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestListContinuationWithFilter(ctx, t, s, s.checkCalls)
	}},
	{"ListInconsistentContinuation", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestListInconsistentContinuation(ctx, t, s, s.compact)
	}},
	{"ListResourceVersionMatch", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestListResourceVersionMatch(ctx, t, s)
	}},
	{"GuaranteedUpdate", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestGuaranteedUpdate(ctx, t, s, s.checkKey)
	}},
	{"GuaranteedUpdateChecksStoredData", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestGuaranteedUpdateChecksStoredData(ctx, t, s)
	}},
	{"TransformationFailure", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestTransformationFailure(ctx, t, s)
	}},
	{"Stats", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestStats(ctx, t, s, s.codec, s, false)
	}},
	{"CompactRevision", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestCompactRevision(ctx, t, s, s.raiseRevision, s.compact)
	}},
	{"WatchFromZero", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestWatchFromZero(ctx, t, s, s.compact)
	}},
	{"WatchDeleteEventObjectHaveLatestRV", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestWatchDeleteEventObjectHaveLatestRV(ctx, t, s, true, false, nil)
	}},
	{"WatchWithoutPrevKV", func(ctx context.Context, t *testing.T, s *store) {
		watches := suite.NewWatchRecorder(s.client.Watcher)
		s.client.Watcher = watches
		s.open(t, podOfKey)
		suite.RunTestWatchDeleteEventObjectHaveLatestRV(ctx, t, s, true, true, watches)
	}},
	{"WatchWithoutPrevKVReverseError", func(ctx context.Context, t *testing.T, s *store) {
		invalid := errors.New("invalid key")
		s.open(t, func(string) (string, string, error) { return "", "", invalid })
		suite.RunTestWatchWithoutPrevKVReverseError(ctx, t, s, invalid)
	}},
	{"WatchMultiKeyTransaction", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestWatchMultiKeyTransaction(ctx, t, s, s.client.Client)
	}},
	{"WatchResync", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestWatchResync(ctx, t, s, false, false, s.compact, nil, nil)
	}},
	{"WatchError", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestWatchError(ctx, t, s)
	}},
	{"WatchWithUnsafeDelete", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestWatchWithUnsafeDelete(ctx, t, s, corruption(ctx))
	}},
	{"ProgressNotify", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunOptionalTestProgressNotify(ctx, t, s, s.raiseRevision)
	}},
	{"WatchDispatchBookmarkEvents", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunTestWatchDispatchBookmarkEvents(ctx, t, s, false)
	}},
	{"WatchErrorIsBlockingFurtherEvents", func(ctx context.Context, t *testing.T, s *store) {
		suite.RunWatchErrorIsBlockingFurtherEvents(ctx, t, s)
	}},
}
