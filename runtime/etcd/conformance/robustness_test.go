package conformance

import (
	"context"
	"flag"
	"io"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest"
	"golang.org/x/time/rate"
	"google.golang.org/grpc/grpclog"
)

var faultRounds = flag.Int("rounds", 1, "how often the leader and a follower are each paused and killed")

const (
	revisionsBetweenFaults = 100
	pauseDuration          = 3 * time.Second // longer than any election timeout
)

// gRPC would log each refused connection to a killed member.
func init() { grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, io.Discard)) }

// TestRobustness runs the traffic and the validator of etcd's robustness tests on three members.
func TestRobustness(t *testing.T) {
	traffic.RequestTimeout = 5 * time.Second // a paused leader's late responses must be validated too
	t.Run("Etcd", func(t *testing.T) { checkRobustness(t, traffic.EtcdPutDeleteLease) })
	t.Run("Kubernetes", func(t *testing.T) { checkRobustness(t, traffic.Kubernetes) })
}

func checkRobustness(t *testing.T, workload traffic.Traffic) {
	logger := zaptest.NewLogger(t, zaptest.Level(zap.WarnLevel))
	members := startCluster(t, 3)
	reports := record(t, logger, members, workload)
	var directories []string
	for _, member := range members {
		member.kill()
		directories = append(directories, member.data)
	}
	operations, watches := traffic.CalculateStats(reports, 0, time.Hour), traffic.CalculateWatchStats(reports, 0, time.Hour)
	t.Logf("%d operations succeeded, %d failed; %d watches got %d events",
		operations.Successes, operations.Failures, watches.Requests, watches.Events)

	persisted := persistedRequests(t, reports)
	if *etcdProgram != "" {
		logged, err := report.PersistedRequests(logger, directories)
		require.NoError(t, err)
		require.Equal(t, model.NewReplay(logged).Events, model.NewReplay(persisted).Events, "etcd's WAL differs")
	}
	config := validate.Config{ExpectRevisionUnique: workload.ExpectUniqueRevision()}
	result := validate.ValidateAndReturnVisualize(logger, config, reports, persisted, 2*time.Minute)
	require.NoError(t, result.Error())
	for _, check := range []validate.Result{result.Linearization.Result, result.Watch, result.Serializable} {
		require.Equal(t, validate.Success, check.Status, "a check was skipped")
	}
}

// record returns what the clients saw during the faults.
func record(t *testing.T, logger *zap.Logger, members []*server, workload traffic.Traffic) []report.ClientReport {
	ctx := t.Context()
	var endpoints []string
	for _, member := range members {
		member.connect(t).Close()
		endpoints = append(endpoints, member.client)
	}
	ids, began := identity.NewIDProvider(), time.Now()
	clients, watchers := client.NewSet(ids, began), client.NewSet(ids, began)
	require.NoError(t, traffic.CheckEmptyDatabaseAtStart(ctx, logger, endpoints, clients))
	lastRevision, watched := make(chan int64, 1), make(chan error, 1)
	defer close(lastRevision)
	go func() {
		watched <- client.CollectClusterWatchEvents(ctx, client.CollectClusterWatchEventsParam{
			Lg: logger, Endpoints: endpoints, MaxRevisionChan: lastRevision, ClientSet: watchers,
		})
	}()

	var running, compacting sync.WaitGroup
	finish, finishCompaction := make(chan struct{}), make(chan struct{})
	profile := traffic.KeyValueMedium
	limiter := rate.NewLimiter(rate.Limit(profile.MaximalQPS), profile.BurstableQPS)
	keys, storage := traffic.NewKeyStore(10, "key"), traffic.NewKubernetesStorage()
	require.NoError(t, traffic.SimulateKeyValueTraffic(ctx, &running, &profile, endpoints, clients, workload,
		traffic.RunTrafficLoopParam{
			QPSLimiter: limiter, IDs: ids, KeyStore: keys, Storage: storage, Finish: finish,
			LeaseIDStorage:                     identity.NewLeaseIDStorage(),
			NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(profile.MaxNonUniqueRequestConcurrency),
		}))
	require.NoError(t, traffic.SimulateWatchTraffic(ctx, &running, &traffic.WatchDefault, endpoints, clients, workload,
		traffic.RunWatchLoopParam{
			Config: traffic.WatchDefault, QPSLimiter: limiter, KeyStore: keys, Storage: storage, Finish: finish, Logger: logger,
		}))
	require.NoError(t, traffic.SimulateCompactionTraffic(ctx, &compacting, &traffic.CompactionDefault, endpoints, clients, workload,
		traffic.RunCompactLoopParam{Period: traffic.CompactionDefault.Period, Finish: finishCompaction}))

	awaitProgress(t, members[0])
	for range *faultRounds {
		for _, isLeader := range []bool{true, false} {
			pause(t, find(t, members, isLeader))
			restart(t, find(t, members, isLeader))
		}
	}
	// persistedRequests needs the events of unacknowledged writes, so a compaction must not overtake all watches.
	close(finishCompaction)
	compacting.Wait()
	awaitProgress(t, members[0])
	restart(t, members...)
	close(finish)
	running.Wait()

	last, err := clients.NewClient(endpoints)
	require.NoError(t, err)
	response, err := last.Put(ctx, "last", "write")
	require.NoError(t, err)
	lastRevision <- response.Header.Revision
	await(t, func() bool { return len(watched) > 0 })
	require.NoError(t, <-watched)
	return slices.Concat(watchers.Reports(), clients.Reports())
}

func find(t *testing.T, members []*server, isLeader bool) *server {
	connection := members[0].connect(t)
	defer connection.Close()
	var index int
	await(t, func() bool {
		index = slices.IndexFunc(members, func(member *server) bool {
			status, err := connection.Status(t.Context(), member.client)
			return err == nil && (status.Leader == status.Header.MemberId) == isLeader
		})
		return index >= 0
	})
	return members[index]
}

func pause(t *testing.T, member *server) {
	t.Log(time.Now().Format(time.TimeOnly), "pausing", member.client)
	require.NoError(t, member.process.Process.Signal(syscall.SIGSTOP))
	time.Sleep(pauseDuration)
	require.NoError(t, member.process.Process.Signal(syscall.SIGCONT))
	awaitProgress(t, member)
}

func restart(t *testing.T, members ...*server) {
	for _, member := range members {
		t.Log(time.Now().Format(time.TimeOnly), "killing", member.client)
		member.kill()
	}
	for _, member := range members {
		member.start(t)
	}
	for _, member := range members {
		member.awaitPort(t)
	}
	awaitProgress(t, members[0])
}

// awaitProgress counts revisions instead of seconds, so that a slow machine validates as many writes as a fast one.
func awaitProgress(t *testing.T, member *server) {
	connection := member.connect(t)
	defer connection.Close()
	var goal int64
	await(t, func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), traffic.RequestTimeout)
		defer cancel()
		response, err := connection.KV.Get(ctx, "any")
		if err == nil && goal == 0 {
			goal = response.Header.Revision + revisionsBetweenFaults
		}
		return err == nil && response.Header.Revision >= goal
	})
}
