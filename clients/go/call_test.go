package apexkv

import (
	"bufio"
	"context"
	"errors"
	"net"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"
)

func TestARequestWaitsForRoomAmongThePendingOnes(t *testing.T) {
	for _, bound := range []struct{ calls, bytes int }{{mostPending, 0}, {1, mostPendingBytes}} {
		client := clientOfNobody(t, WithTimeout(10*time.Millisecond))
		pending := client.cluster.pending
		for i := 0; i < bound.calls; i++ {
			pending.enter(background, bound.bytes)
		}
		var failed *FailedError
		if err := client.Put("k", "v"); !errors.As(err, &failed) || !strings.Contains(failed.Message, "are pending") {
			t.Errorf("%v: expected a failure for lack of room, got %v", bound, err)
		}
		if _, err := client.Describe(background); strings.Contains(err.Error(), "are pending") {
			t.Errorf("%v: a description has waited for room", bound)
		}

		patient, cancel := context.WithTimeout(background, 10*time.Second)
		defer cancel()
		go pending.leave(bound.bytes)
		if !pending.enter(patient, bound.bytes) {
			t.Errorf("%v: the room of a request that has ended is not given to the next", bound)
		}
	}
}

// The copies of many waiting writes would starve the goroutine of a renewal.
func TestAWriteCopiesItsValueOnlyWhenItIsAdmitted(t *testing.T) {
	client := clientOfNobody(t, WithTimeout(time.Millisecond))
	client.cluster.pending.enter(background, mostPendingBytes)
	value := strings.Repeat("v", 1<<20)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for _, each := range []*Client{client, client.Fenced("lock", 1)} {
		_ = each.Put("k", value)
		_, _ = each.CompareAndSet("k", nil, value)
	}
	runtime.ReadMemStats(&after)
	if bytes := after.TotalAlloc - before.TotalAlloc; bytes >= uint64(len(value)) {
		t.Errorf("writes that were not admitted have allocated %d bytes", bytes)
	}
}

func TestARenewalPassesTheQueueOfWritesAndTheLimitOfPendingRequests(t *testing.T) {
	node := exec.Command("python3", "../conformance/cluster.py")
	output := bufio.NewReader(must(node.StdoutPipe()))
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	defer node.Wait()
	defer node.Process.Kill()
	client := must(New(strings.TrimSpace(must(output.ReadString('\n')))))
	defer client.Close()
	lock := must(client.Lock(background, "l", time.Hour))
	c := client.cluster
	for i := 0; i < mostPending; i++ {
		c.pending.enter(background, 0)
	}
	placement, id, _ := c.placed(background)
	c.groupOf(id, placement.groupOf("l")).writers.enter(background) // like a write that waits for a full window

	lock.renewals.hurry.raise()
	select {
	case <-lock.renewals.results:
	case <-time.After(10 * time.Second):
		t.Error("the renewal was not confirmed")
	}
}

func TestSlowWritesAreNotReplacedAndFastOnesWidenTheWindowAgain(t *testing.T) {
	c := clientOfNobody(t, WithAttemptTimeout(time.Hour), WithTimeout(time.Hour)).cluster
	s := &session{window: 1024, limit: 1024, lowest: 1, next: 1, settled: map[uint64]bool{}, room: newSignal()}
	var sent []*call
	fill := func() {
		for k := new(call); c.number(k, s); k = new(call) {
			sent = append(sent, k)
		}
	}
	answer := func(took time.Duration) {
		sent[0].numberedAt = time.Now().Add(-took)
		c.settle(sent[0])
		sent = sent[1:]
		fill()
	}
	fill()
	for i := 0; i < 1024; i++ {
		answer(time.Hour)
	}
	afterSlow := len(sent)
	if answer(0); afterSlow != 64 || len(sent) != 65 {
		t.Errorf("%d writes are in flight after slow ones, and %d after a fast one", afterSlow, len(sent))
	}
}

func TestARequestThatHasEndedTakesNoRoom(t *testing.T) {
	client := clientOfNobody(t, WithTimeout(time.Millisecond))
	_ = client.Put("k", "v")
	if p := client.cluster.pending; p.calls != 0 || p.bytes != 0 {
		t.Errorf("%d requests and %d bytes are pending", p.calls, p.bytes)
	}
}

// Otherwise the client would take that node's cluster for its own, and write there.
func TestANodeThatIsNoSeedIsNotAskedBeforeASeedHasAnswered(t *testing.T) {
	stranger := must(net.Listen("tcp", "127.0.0.1:0"))
	defer stranger.Close()
	client := clientOfNobody(t, WithTimeout(50*time.Millisecond))
	if err := client.PingAt(background, stranger.Addr().String()); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("expected a timeout, got %v", err)
	}
	own := must(net.Dial("tcp", stranger.Addr().String()))
	defer own.Close()
	first := must(stranger.Accept())
	defer first.Close()
	if first.RemoteAddr().String() != own.LocalAddr().String() {
		t.Error("the client has connected")
	}
}

func TestARefreshForgetsTheNewestServerAfterItHasLeftButAGreetingDoesNot(t *testing.T) {
	c := clientOfNobody(t).cluster
	seed := c.nodes[0]
	before := &Description{Placement: []uint64{1}, Members: []Member{{1, seed.address}, {2, "127.0.0.1:2"}}}
	after := &Description{Placement: before.Placement, Members: before.Members[:1]}
	c.greeted(seed, newConnection(seed.address), before)
	c.greeted(seed, newConnection(seed.address), after)
	if len(c.members) != 2 {
		t.Errorf("after the greeting of a node that may be behind, the members are %v", c.members)
	}
	c.described(seed, after)
	if len(c.members) != 1 || len(c.nodes) != 1 {
		t.Errorf("after a refresh, the members are %v, and the nodes %v", c.members, c.nodes)
	}
}
