package apexkv

import (
	"context"
	"math/rand/v2"
	"time"
)

const (
	shortestPause = 5 * time.Millisecond
	longestPause  = 320 * time.Millisecond
)

// backoff is the pause after so many failures, from 1. It doubles each time, and varies by half of its length.
func backoff(failures int) time.Duration {
	mean := shortestPause
	for ; failures > 1 && mean < longestPause; failures-- {
		mean *= 2
	}
	return mean/2 + rand.N(mean)
}

// sleep says whether the whole time has passed before the context ended.
func sleep(ctx context.Context, duration time.Duration) bool {
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}

// A signal wakes one goroutine, now or when it next waits. Several wake-ups count as one.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// offer puts a value into a channel of capacity 1, in the place of one that nobody took. Only one goroutine may offer.
func offer[T any](channel chan T, value T) {
	select {
	case <-channel:
	default:
	}
	channel <- value
}

// A gate is a mutex whose wait ends with a context.
type gate chan struct{}

func newGate() gate { return make(gate, 1) }

func (g gate) enter(ctx context.Context) bool {
	select {
	case g <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (g gate) leave() { <-g }
