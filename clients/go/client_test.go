package apexkv

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"runtime"
	"strings"
	"testing"
	"time"
)

var background = context.Background()

// must ends the test binary after an error, from any goroutine.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func errorOf[T any](_ T, err error) error { return err }

func clientOfNobody(t *testing.T, options ...Option) *Client {
	client := must(New("127.0.0.1:1", options...))
	t.Cleanup(func() { client.Close() })
	return client
}

func TestInvalidArgumentsAreRefusedWithAReason(t *testing.T) {
	c, mebibyte := clientOfNobody(t), strings.Repeat("x", 1<<20)
	tooMany := NewTransaction()
	for i := 0; i < 64; i++ {
		tooMany.Get("k")
	}
	for reason, err := range map[string]error{
		"expected host:port":               errorOf(New("nowhere")),
		`"a:70000" is not an address`:      c.PingAt(background, "a:70000"),
		"a timeout is at least 1 ms":       errorOf(New("a:1", WithAttemptTimeout(0))),
		"a key has 1 to 4096 bytes, not 0": errorOf(c.Get("")),
		"at most 1048576 bytes":            c.Put("k", mebibyte+"x"),
		"a request has at most 2 MiB":      errorOf(c.CompareAndSet("k", &mebibyte, mebibyte)),
		"a version is 1 to":                errorOf(c.CompareAndSetVersion(background, "k", 0, "v")),
		"a token is 1 to":                  c.Fenced("lock", 0).Put("k", "v"),
		"1 ms to 100 years, not 0s":        c.PutExpiring(background, "k", "v", 0),
		"operations, not 0":                errorOf(c.Transact(background, NewTransaction())),
		"operations, not 65":               errorOf(c.Fenced("lock", 1).Transact(background, tooMany)),
		"comparisons come before":          errorOf(c.Transact(background, NewTransaction().Get("k").IfAbsent("k"))),
		"one else-part":                    errorOf(c.Transact(background, NewTransaction().Otherwise().Otherwise())),
		"a limit is 1 or more":             errorOf(c.ScanPage(background, 1, Scan{Limit: -1})),
		"a prefix or bound has at most":    errorOf(c.Groups(background, Scan{To: mebibyte})),
		"needs a position":                 errorOf(c.Watch(background, WatchPrefix("p").After(7))),
		"the position is empty":            errorOf(c.Watch(background, WatchKey("k").AfterPosition(WatchPosition{}))),
		"a window is 64 bytes":             errorOf(c.Watch(background, WatchKey("k").WithWindow(63))),
		"100 ms to a day, not 1ms":         errorOf(c.Lease(background, "k", time.Millisecond)),
		"100 ms to a day, not 25h":         errorOf(c.Lock(background, "k", 25*time.Hour)),
		"name has 1 to 32 bytes, not 0":    errorOf(c.Keyspace("").Get(background, "k")),
		"1 to 4090 bytes":                  errorOf(c.Keyspace("carts").Get(background, mebibyte[:4091])),
		"can't check a fencing token":      errorOf(c.Fenced("lock", 1).Keyspace("carts").Del(background, "k")),
		"such as 1:57,2:13":                errorOf(ParseWatchPosition("1:57,")),
	} {
		if !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), reason) {
			t.Errorf("expected %q, got %v", reason, err)
		}
	}
}

func TestARequestThatWasNeverSentHasFailedAndTellsWhy(t *testing.T) {
	cancelled, cancel := context.WithCancel(background)
	cancel()
	soon, cancel := context.WithTimeout(background, 10*time.Millisecond)
	defer cancel()
	patient, ended := clientOfNobody(t, WithTimeout(time.Hour)), clientOfNobody(t)
	ended.Close()
	for _, each := range []struct {
		err, cause error
		message    string
	}{
		{errorOf(patient.Lock(soon, "k", time.Second)), context.DeadlineExceeded, "TIMEOUT"},
		{patient.PutContext(cancelled, "k", "v"), context.Canceled, "CANCELLED"},
		{clientOfNobody(t, WithTimeout(300*time.Millisecond)).Put("k", "v"), context.DeadlineExceeded, "in time (127.0.0.1:1"},
		{ended.Put("k", "v"), ErrClosed, "CLOSED"},
	} {
		var failed *FailedError
		if !errors.As(each.err, &failed) || !errors.Is(each.err, each.cause) || !strings.Contains(failed.Message, each.message) {
			t.Errorf("expected a failure with %q and the cause %q, got %#v", each.message, each.cause, each.err)
		}
	}
}

func TestCloseEndsRequestsAndGoroutines(t *testing.T) {
	client := clientOfNobody(t, WithTimeout(time.Hour))
	ended := make(chan error)
	for i := 0; i < 10; i++ {
		go func() { ended <- client.Put("k", "v") }()
	}
	client.Close()
	for i := 0; i < 10; i++ {
		if err := <-ended; !errors.Is(err, ErrClosed) {
			t.Errorf("expected ErrClosed, got %v", err)
		}
	}
	expectNoGoroutines(t)
}

// expectNoGoroutines waits until no goroutine runs code of a client.
func expectNoGoroutines(t *testing.T) {
	stacks := make([]byte, 1<<20)
	for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(10 * time.Millisecond) {
		all := string(stacks[:runtime.Stack(stacks, true)])
		if !strings.Contains(all, "clients/go.(*") && !strings.Contains(all, "clients/go.newCluster") {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("goroutines are left:\n%s", all)
		}
	}
}

func TestAPositionKeepsItsTextInJSON(t *testing.T) {
	var position WatchPosition
	for _, text := range []string{`"1:57,2:13+2,10:0@0f3c2a1b"`, string(must(json.Marshal(WatchPosition{})))} {
		if err := json.Unmarshal([]byte(text), &position); err != nil || string(must(json.Marshal(position))) != text {
			t.Errorf("%s became %v, %v", text, position, err)
		}
	}
}

// Otherwise a client whose requests are shorter than an attempt would ask a silent leader for ever.
func TestASilentLeaderIsForgottenAlsoIfNoRequestWaitsForIt(t *testing.T) {
	silent := must(net.Listen("tcp", "127.0.0.1:0"))
	defer silent.Close()
	c := clientOfNobody(t, WithAttemptTimeout(10*time.Millisecond)).cluster
	g := &group{number: 1}
	c.groups = map[uint64]*group{1: g}
	c.redirected(g, silent.Addr().String())
	<-c.connectTo(silent.Addr().String()).life.Done()
	c.route(&call{})
	c.mu.Lock()
	defer c.mu.Unlock()
	if g.leader != nil {
		t.Errorf("%s is still the leader", g.leader.address)
	}
}
