package apexkv

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"sort"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// These tests need a real cluster. They hold while its leaders are killed.

func realServers(t *testing.T) string {
	servers := os.Getenv("APEX_SERVERS")
	if servers == "" {
		t.Skip("APEX_SERVERS=HOST:PORT,... names a real cluster")
	}
	return servers
}

// realClient also returns a prefix that no other test or run uses.
func realClient(t *testing.T) (*Client, string) {
	client := must(New(realServers(t), WithTimeout(30*time.Second)))
	t.Cleanup(func() { client.Close() })
	return client, fmt.Sprintf("go:%d:", rand.IntN(1<<30))
}

func together(goroutines int, work func(number int)) {
	var all sync.WaitGroup
	all.Add(goroutines)
	for number := 0; number < goroutines; number++ {
		go func(number int) {
			defer all.Done()
			work(number)
		}(number)
	}
	all.Wait()
}

// repeat does some work again and again for APEX_SECONDS, on several goroutines.
func repeat(goroutines int, work func(number int)) {
	seconds, err := strconv.Atoi(os.Getenv("APEX_SECONDS"))
	if err != nil {
		seconds = 5
	}
	end := time.Now().Add(time.Duration(seconds) * time.Second)
	together(goroutines, func(number int) {
		for goesOn := true; goesOn; goesOn = time.Now().Before(end) {
			work(number)
		}
	})
}

func expectSum(t *testing.T, client *Client, key string, acknowledged int64) {
	t.Logf("%d additions", acknowledged)
	if sum := must(client.Get(key)); sum != fmt.Sprint(acknowledged) || acknowledged == 0 {
		t.Errorf("%d additions were acknowledged, but the sum is %s", acknowledged, sum)
	}
}

// All run at the same time, so that each meets all kills.
func TestUnderLoad(t *testing.T) {
	realServers(t)
	names := []string{
		"no addition is lost or applied twice",
		"a lock has one holder",
		"a watch sees each change once and in order",
	}
	tests := []func(*testing.T){count, countUnderALock, watchCounters}
	together(len(tests), func(i int) { t.Run(names[i], tests[i]) })
	expectNoGoroutines(t)
}

func count(t *testing.T) {
	client, key := realClient(t)
	var added atomic.Int64
	added.Store(must(client.Increment(background, key, 1)))
	repeat(4, func(number int) {
		if number == 0 {
			must(client.Increment(background, key, 1))
			added.Add(1)
		}
		value := must(client.Get(key))
		if must(client.CompareAndSet(key, &value, fmt.Sprint(must(strconv.Atoi(value))+1))) {
			added.Add(1)
		}
	})
	expectSum(t, client, key, added.Load())
}

// Only the lock keeps the read and the write of an addition together.
func countUnderALock(t *testing.T) {
	client, prefix := realClient(t)
	name, key := "{"+prefix+"}lock", "{"+prefix+"}sum"
	must(client.Increment(background, key, 0))
	var added atomic.Int64
	repeat(3, func(int) {
		lock := must(client.Lock(background, name, 10*time.Second))
		defer lock.Close()
		err := lock.Fenced().Put(key, fmt.Sprint(must(strconv.Atoi(must(client.Get(key))))+1))
		if err == nil {
			added.Add(1)
		} else if !errors.Is(err, ErrFenced) || !isClosed(lock.Lost()) {
			t.Errorf("a write under a lock that is not lost: %v", err)
		}
	})
	expectSum(t, client, key, added.Load())
}

// Each counter must be seen to go 1, 2, 3, up to its last value. The watch has a small window, and is begun again from its
// position now and then.
func watchCounters(t *testing.T) {
	const counters = 4
	client, prefix := realClient(t)
	request := WatchPrefix(prefix).WithPrevious().WithWindow(4096)
	watch := must(client.Watch(background, request))
	written := make(chan struct{})
	go func() {
		defer close(written)
		repeat(counters, func(i int) { must(client.Increment(background, fmt.Sprint(prefix, i), 1)) })
		together(counters, func(i int) { must(client.Del(fmt.Sprint(prefix, i))) })
	}()
	last, versions, events := map[string]int{}, map[uint64]uint64{}, 0
	for ended := 0; ended < counters; events++ {
		ctx, cancel := context.WithTimeout(background, time.Minute)
		event := must(watch.Next(ctx))
		cancel()
		before, _ := strconv.Atoi(event.Previous)
		isNext := event.Kind == EventDeleted || event.Value == fmt.Sprint(before+1)
		if !isNext || before != last[event.Key] || event.Version <= versions[event.Group] {
			t.Errorf("after %d at version %d came %v at version %d", last[event.Key], versions[event.Group], event, event.Version)
		}
		last[event.Key], versions[event.Group] = before+1, event.Version
		if event.Kind == EventDeleted {
			ended++
		}
		if events%500 == 499 {
			watch.Close()
			watch = must(client.Watch(background, request.AfterPosition(watch.Position())))
		}
	}
	<-written
	t.Logf("%d events", events)
}

// More writes at once than a session has room for, and more keys than a page has.
func TestManyWritesAtOnceAndAScanOfThem(t *testing.T) {
	client, prefix := realClient(t)
	keys := make([]string, 1500)
	together(len(keys), func(i int) {
		keys[i] = fmt.Sprint(prefix, i)
		if i%4 != 0 {
			keys[i] += "{one group}"
		}
		if sum := must(client.Increment(background, keys[i], 1)); sum != 1 {
			t.Errorf("one addition gave %d", sum)
		}
	})
	sort.Sort(sort.Reverse(sort.StringSlice(keys)))
	var found []string
	scanner := client.Keys(background, Scan{Prefix: prefix, Backwards: true})
	for scanner.Next() {
		found = append(found, scanner.Item().Key)
	}
	if scanner.Err() != nil || !reflect.DeepEqual(found, keys) {
		t.Errorf("the scan has %d keys, and is not the %d that were written: %v", len(found), len(keys), scanner.Err())
	}
	found = nil
	for _, item := range must(client.ScanAtomic(background, Scan{Prefix: prefix, Backwards: true})) {
		found = append(found, item.Key)
	}
	if !reflect.DeepEqual(found, keys) {
		t.Errorf("the atomic scan has %d keys, and is not the %d that were written", len(found), len(keys))
	}
	_, withoutPrefix := client.DeletePrefix(background, "")
	_, withoutEnd := client.DeleteRange(background, prefix, "")
	if !errors.Is(withoutPrefix, ErrInvalid) || !errors.Is(withoutEnd, ErrInvalid) {
		t.Errorf("deletions with an empty argument gave %v and %v", withoutPrefix, withoutEnd)
	}
	if count := must(client.DeletePrefix(background, prefix)); count != len(keys) {
		t.Errorf("%d of %d keys were deleted", count, len(keys))
	}
}

func TestANodeTellsOfItself(t *testing.T) {
	client, _ := realClient(t)
	d := must(client.Describe(background))
	if d.DiskMode == "" || d.Up <= 0 || d.Durability == "other" || len(d.Groups) == 0 || d.Groups[0].Role == "other" {
		t.Errorf("%+v", d)
	}
	for _, member := range d.Members {
		if node := must(client.DescribeAt(background, member.Address)).Node; node != member.Node {
			t.Errorf("%v answers as node %d", member, node)
		}
	}
	must(client.MetricsAt(background, d.Members[0].Address))
	if err := firstError(client.Ping(background), client.PingAt(background, d.Members[0].Address)); err != nil {
		t.Error(err)
	}
}
