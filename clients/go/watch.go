package apexkv

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	cutOff = "NO_LEADER: the leader of a watched group does not answer, so changes may be missing; the watch goes on"

	deadlineSlack = 10 * time.Millisecond // a context's time begins a moment before the call
)

const identityPause = 50 * time.Millisecond

// A Watch has the changes of a key or prefix. Each comes once, and those of one group come in the order of their versions.
// After a lost connection the watch goes on at another node. While no node can serve it, no events come.
//
// Only one goroutine at a time may call Next. Any goroutine may call Position and Close.
type Watch struct {
	cluster *cluster
	id      clusterID
	digest  uint32 // for its positions
	request WatchRequest
	life    context.Context // of its streams
	end     context.CancelFunc
	streams []*stream
	news    signal // an event waits, or a stream has begun

	mu       sync.Mutex     // guards what follows, and the progress of its streams
	waiting  []waitingEvent // at most a window and one event for each group
	unbegun  int            // streams that no node has taken yet
	trouble  string         // what went wrong last
	err      error          // why a stream has ended the watch
	isClosed bool
}

type waitingEvent struct {
	WatchEvent
	stream *stream
	before place
	bytes  int
}

// Watch begins a watch, and returns when all its groups have taken it. The context is only for this beginning: the watch
// lasts until it is closed.
//
// A watch from now sees every write that begins after this returns, and none that was acknowledged before this call. So to
// follow keys, watch first and then read them. If it is to begin after a version that is too old, the error is a
// *HistoryGoneError.
func (c *Client) Watch(ctx context.Context, request WatchRequest) (*Watch, error) {
	if err := request.check(); err != nil {
		return nil, err
	}
	ctx, cancel := c.cluster.bounded(ctx)
	defer cancel()
	placement, id, err := c.cluster.placed(ctx)
	if err != nil {
		return nil, err
	}
	known, err := c.cluster.identityFor(ctx, request.position)
	if err != nil {
		return nil, err
	}
	starts, err := request.starts(placement, known)
	if err != nil {
		return nil, err
	}
	w := &Watch{cluster: c.cluster, id: id, digest: known.digest(), request: request, news: newSignal(), unbegun: len(starts)}
	w.trouble = "no node has answered"
	w.life, w.end = context.WithCancel(c.cluster.life)
	for group, start := range starts {
		s := newStream(w, group, start)
		w.streams = append(w.streams, s)
		go func() { w.finish(s.run()) }()
	}
	if err := w.awaitBeginning(ctx); err != nil {
		w.Close()
		return nil, err
	}
	return w, nil
}

// identityFor waits until it is known whether a position is of this cluster. A node that starts does not know that.
func (c *cluster) identityFor(ctx context.Context, position *WatchPosition) (identity, error) {
	for isFresh := false; ; {
		c.mu.Lock()
		known := c.known
		c.mu.Unlock()
		if !isFresh && known.isSure && known.incarnation == 0 && !position.fits(known) {
			// The cluster may have got its first incarnation since.
			if _, err := c.describe(ctx, ""); err != nil {
				return known, err
			}
			isFresh = true
			continue
		}
		if known.isSure || position.fits(known) {
			return known, nil
		}
		select {
		case <-ctx.Done():
			return known, interrupted(ctx, "no node knows yet which cluster it belongs to")
		case <-time.After(identityPause):
			c.refresh(ctx)
		}
	}
}

func (w *Watch) awaitBeginning(ctx context.Context) error {
	for {
		w.mu.Lock()
		unbegun, trouble, err := w.unbegun, w.trouble, w.ending()
		w.mu.Unlock()
		switch {
		case unbegun == 0:
			return nil
		case err != nil:
			return err
		case ctx.Err() != nil:
			return interrupted(ctx, trouble)
		}
		w.awaitNews(ctx)
	}
}

// Next waits for the next event. If the context ends first, it returns the context's error, and the watch goes on.
// If it has waited for twice the client's timeout until a deadline, and IsCutOff, a *FailedError with NO_LEADER
// wraps that error.
//
// Other errors are final: a *HistoryGoneError after all events before the gap, ErrClosed, or a *FailedError with
// REFUSED if the permission or the login was revoked.
func (w *Watch) Next(ctx context.Context) (WatchEvent, error) {
	for began := time.Now(); ; {
		if event, found, err := w.take(); found || err != nil {
			return event, err
		}
		if err := ctx.Err(); err != nil {
			isLong := time.Since(began)+deadlineSlack >= 2*w.cluster.timeout
			if errors.Is(err, context.DeadlineExceeded) && isLong && w.IsCutOff() {
				return WatchEvent{}, &FailedError{cutOff, err}
			}
			return WatchEvent{}, err
		}
		w.awaitNews(ctx)
	}
}

// IsCutOff tells whether the leader of a watched group has not answered within the client's timeout. Then no events come,
// although keys may change. It is false again when the leader answers. Any goroutine may call it.
func (w *Watch) IsCutOff() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, s := range w.streams {
		if s.isCutOff {
			return true
		}
	}
	return false
}

func (w *Watch) awaitNews(ctx context.Context) {
	select {
	case <-w.news:
	case <-w.life.Done():
	case <-ctx.Done():
	}
}

func (w *Watch) take() (event WatchEvent, found bool, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.waiting) == 0 || w.isClosed {
		return WatchEvent{}, false, w.ending()
	}
	first := w.waiting[0]
	w.waiting[0], w.waiting = waitingEvent{}, w.waiting[1:]
	first.stream.waitingBytes -= first.bytes
	first.stream.taken.raise()
	return first.WatchEvent, true, nil
}

// ending tells why no more events come, or nil. It needs the mutex.
func (w *Watch) ending() error {
	switch {
	case w.isClosed:
		return closed("watch")
	case w.err == nil && w.life.Err() != nil:
		return closed("client")
	}
	return w.err
}

// Position is behind the last event that Next has returned. A new watch with WatchRequest.AfterPosition begins with the
// next one. It also works after Close.
func (w *Watch) Position() WatchPosition {
	w.mu.Lock()
	defer w.mu.Unlock()
	places := map[uint64]place{}
	for _, s := range w.streams {
		places[s.group] = s.place
	}
	for i := len(w.waiting) - 1; i >= 0; i-- {
		places[w.waiting[i].Group] = w.waiting[i].before
	}
	return WatchPosition{places, w.digest}
}

// Close ends the watch without waiting, and frees it on its nodes. The error is always nil.
func (w *Watch) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.isClosed = true
	w.end()
	return nil
}

// finish ends all streams, because one has ended.
func (w *Watch) finish(why error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.life.Err() == nil {
		w.err = why
		w.end()
	}
}

// update runs a change of the watch under its mutex, and wakes the reader.
func (w *Watch) update(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
	w.news.raise()
}
