package apexkv

import (
	"context"
	"sync"
)

const (
	mostPending      = 16384
	mostPendingBytes = 64 << 20
)

// pending bounds the requests that a client has under way. Further ones wait, in the order of their arrival.
type pending struct {
	first gate // the request that is inside gets the next room
	room  signal

	mu    sync.Mutex
	calls int
	bytes int // of their payloads
}

func newPending() *pending { return &pending{first: newGate(), room: newSignal()} }

// enter says whether a request has got room before the context ended. If so, it must leave.
func (p *pending) enter(ctx context.Context, bytes int) bool {
	if !p.first.enter(ctx) {
		return false
	}
	defer p.first.leave()
	for !p.add(bytes) {
		select {
		case <-p.room:
		case <-ctx.Done():
			return false
		}
	}
	return true
}

func (p *pending) add(bytes int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.calls == mostPending || p.bytes+bytes > mostPendingBytes {
		return false
	}
	p.calls++
	p.bytes += bytes
	return true
}

func (p *pending) leave(bytes int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calls--
	p.bytes -= bytes
	p.room.raise()
}
