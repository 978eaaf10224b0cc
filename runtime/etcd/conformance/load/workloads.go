package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	connections  = 8
	callers      = connections * 32
	watchStreams = 10
	listPrefix   = "/listed/" // written by PagedListWorkload
)

var ctx = context.Background()

// Each workload prepares the store, and returns one operation for each concurrent worker.
var workloads = map[string]func() []func(){"get": gets, "put": puts, "txn": txns, "list": lists, "watch": watches}

func connect() *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: []string{*endpoint}, Logger: zap.NewNop()}))
}

func randomValue(bytes int) string {
	value := make([]byte, bytes)
	must(rand.Read(value))
	return string(value)
}

type entry struct {
	key      string
	revision int64
}

// overKeys creates the missing keys. Each worker then cycles through its own share of them.
func overKeys(value string, operation func(*clientv3.Client, *entry)) []func() {
	require(*size >= callers, "-size must be at least the number of callers, 256")
	client, prefix := connect(), "/"+*workload+"/"
	revisions := map[string]int64{}
	for _, kv := range must(client.Get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())).Kvs {
		revisions[string(kv.Key)] = kv.ModRevision
	}
	workers := make([]func(), callers)
	var all sync.WaitGroup
	for worker := range workers {
		if worker%(callers/connections) == 0 {
			client = connect()
		}
		own := client
		all.Go(func() {
			var entries []entry
			for i := worker; i < *size; i += callers {
				key := fmt.Sprintf("%s%08d", prefix, i)
				revision, exists := revisions[key]
				if !exists {
					revision = must(own.Put(ctx, key, value)).Header.Revision
				}
				entries = append(entries, entry{key, revision})
			}
			next := 0
			workers[worker] = func() {
				operation(own, &entries[next%len(entries)])
				next++
			}
		})
	}
	all.Wait()
	return workers
}

func gets() []func() {
	return overKeys(randomValue(256), func(client *clientv3.Client, e *entry) {
		found := must(client.Get(ctx, e.key)).Kvs
		require(len(found) == 1 && found[0].ModRevision == e.revision, "a get has a wrong result")
	})
}

func puts() []func() {
	value := randomValue(256)
	return overKeys(value, func(client *clientv3.Client, e *entry) { must(client.Put(ctx, e.key, value)) })
}

// txns are Kubernetes' updates.
func txns() []func() {
	value := randomValue(4096)
	return overKeys(value, func(client *clientv3.Client, e *entry) {
		unchanged := clientv3.Compare(clientv3.ModRevision(e.key), "=", e.revision)
		response := must(client.Txn(ctx).If(unchanged).Then(clientv3.OpPut(e.key, value)).Else(clientv3.OpGet(e.key)).Commit())
		require(response.Succeeded, "a comparison has failed")
		e.revision = response.Header.Revision
	})
}

func lists() []func() {
	client, end := connect(), clientv3.WithRange(clientv3.GetPrefixRangeEnd(listPrefix))
	return []func(){func() {
		from, revision := listPrefix, int64(0)
		for left := *size; left > 0; left -= *page {
			response := must(client.Get(ctx, from, end, clientv3.WithLimit(int64(*page)), clientv3.WithRev(revision)))
			require(int(response.Count) == left && len(response.Kvs) == min(left, *page), "a page has a wrong length or count")
			from, revision = string(response.Kvs[len(response.Kvs)-1].Key)+"\x00", response.Header.Revision
		}
	}}
}

// watches time a put until the last watcher has its event.
func watches() []func() {
	const key = "/watched"
	var channels []clientv3.WatchChan
	for stream := range watchStreams {
		client := connect()
		for i := stream; i < *size; i += watchStreams {
			channel := client.Watch(ctx, key, clientv3.WithCreatedNotify())
			require((<-channel).Created, "a watch was refused")
			channels = append(channels, channel)
		}
	}
	writer, value := connect(), randomValue(256)
	return []func(){func() {
		revision := must(writer.Put(ctx, key, value)).Header.Revision
		for _, channel := range channels {
			events := (<-channel).Events
			require(len(events) == 1 && events[0].Kv.ModRevision == revision, "a watcher has a wrong event")
		}
	}}
}
