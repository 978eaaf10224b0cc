package apexkv

import (
	"context"
	"errors"
	"math"
	"time"
)

// A Lock is a lock that this client holds. The client renews it until it is closed.
//
// A process can stand still for longer than the lock's time to live, and then another one gets the lock. No check in the
// process can prevent that. So write through Fenced: the server refuses these writes when the lock is lost. Give the Token
// to other systems, and let them refuse a lower one than they have seen.
//
// A lock is not reentrant. Any number of goroutines may use it.
type Lock struct {
	client   *Client
	name     string
	token    uint64
	renewals *renewals
}

// Name is the key in which the server keeps the lock's queue.
func (l *Lock) Name() string { return l.name }

// Token is the fencing token: it is higher than that of each earlier holder of this lock.
func (l *Lock) Token() uint64 { return l.token }

// Fenced returns a client whose writes are applied only while this lock is held.
func (l *Lock) Fenced() *Client { return l.client.fenced(fence{l.name, l.token, l.renewals.era}) }

// Lost is closed when the lock is gone without Close, or may be because no renewal was confirmed in time. It is also
// closed with the client. The lock is then not renewed any more.
func (l *Lock) Lost() <-chan struct{} { return l.renewals.lost }

// Close gives the lock to the next in line. After an error, the client goes on trying in the background.
func (l *Lock) Close() error { return l.renewals.release() }

// Lock waits for a lock until the context ends; see TryLock. A good time to live is 10 seconds.
func (c *Client) Lock(ctx context.Context, name string, timeToLive time.Duration) (*Lock, error) {
	return c.TryLock(ctx, name, timeToLive, Forever)
}

// TryLock waits for a lock. Clients get it in the order of their requests. The name is a key that nothing else uses. The
// lock outlives its last renewal by the time to live, which is 100 ms to a day.
//
// Patience is how long to wait for earlier clients; with 0 it does not wait at all. If they take longer, the error is
// ErrLocked. TryLock fails if 256 clients want the lock already. After any error the caller does not hold the lock.
//
// The context is only for the wait. When the wait ends without the lock, one more request gives up the place in the queue.
// That can take the client's timeout.
func (c *Client) TryLock(ctx context.Context, name string, timeToLive, patience time.Duration) (*Lock, error) {
	if err := checkRenewedLife(timeToLive); err != nil {
		return nil, err
	}
	wait, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for ctx.Err() == nil { // a ticket that is lost while it waits is replaced by a new one, at the end of the queue
		t := c.awaitTicket(ctx, name, timeToLive, patience > 0)
		if t.err != nil {
			return nil, t.err
		}
		if t.lock.awaitTurn(wait, t.othersEndMillis) {
			return t.lock, nil
		}
		_ = t.lock.Close() // it goes on trying by itself
		if wait.Err() != nil && ctx.Err() == nil {
			return nil, ErrLocked
		}
	}
	return nil, interrupted(ctx, "others hold or want the lock")
}

// A ticket is a place in the queue of a lock, or why there is none.
type ticket struct {
	lock            *Lock
	othersEndMillis int64 // when all earlier tickets expire, from now
	err             error
}

// awaitTicket lets the request go on if the context ends, and then gives the late ticket up. Otherwise that would block
// the lock for its whole time to live.
func (c *Client) awaitTicket(ctx context.Context, name string, timeToLive time.Duration, waits bool) ticket {
	taken := make(chan ticket)
	go func() {
		t := c.takeTicket(name, timeToLive, waits)
		select {
		case taken <- t:
		case <-ctx.Done():
			if t.err == nil {
				_ = t.lock.Close()
			}
		}
	}()
	select {
	case t := <-taken:
		return t
	case <-ctx.Done():
		return ticket{err: interrupted(ctx, "the request for the lock has no answer yet")}
	}
}

func (c *Client) takeTicket(name string, timeToLive time.Duration, waits bool) ticket {
	request := NewTransaction()
	if !waits {
		request.IfAbsent(name) // a ticket that does not wait would only be in the way of others
	}
	request.TakeTicket(name, timeToLive)
	request.Otherwise().RenewTicket(name, math.MaxInt64) // finds nothing, but fails if the key is no lock
	sentAt := time.Now()
	result, err := c.first(context.Background(), request)
	if err != nil || !result.Found {
		return ticket{err: firstError(err, ErrLocked)}
	}
	token := result.Version
	renewals := c.keep(sentAt, timeToLive, NewTransaction().RenewTicket(name, token), NewTransaction().DropTicket(name, token))
	return ticket{&Lock{c, name, token, renewals}, result.Number, nil}
}

// awaitTurn says whether the ticket holds the lock. Only the answer to a renewal tells that. So the ticket is renewed
// early when a watch shows that others have left, and when they are due to expire, which changes nothing by itself.
func (l *Lock) awaitTurn(ctx context.Context, othersEndMillis int64) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if othersEndMillis > 0 {
		go l.followQueue(ctx)
	}
	for othersEndMillis > 0 && ctx.Err() == nil && !isClosed(l.Lost()) {
		expiry := time.AfterFunc(time.Duration(othersEndMillis)*time.Millisecond, l.renewals.hurry.raise)
		select {
		case renewed := <-l.renewals.results:
			othersEndMillis = renewed.Number
		case <-l.Lost():
		case <-ctx.Done():
		}
		expiry.Stop()
	}
	return othersEndMillis == 0 && !isClosed(l.Lost())
}

// followQueue watches the lock until the context ends. While it has no watch, the usual renewals still find the turn.
func (l *Lock) followQueue(ctx context.Context) {
	for failures := 1; ; failures++ {
		if err := l.watchQueue(ctx); errors.Is(err, ErrClosed) || !sleep(ctx, backoff(failures)) {
			return
		}
	}
}

func (l *Lock) watchQueue(ctx context.Context) error {
	request := WatchKey(l.name)
	request.token = l.token
	watch, err := l.client.Watch(ctx, request)
	if err != nil {
		return err
	}
	defer watch.Close()
	l.renewals.hurry.raise() // the holder may have left before the watch began
	for asked := uint64(math.MaxUint64); ; {
		event, err := watch.Next(ctx)
		if err != nil {
			return err
		}
		if end, isSoon := othersEnd(event.Value, l.token); isSoon && end != asked { // a renewal is a write
			asked = end
			l.renewals.hurry.raise()
		}
	}
}

// othersEnd reads the value of a lock: the log time at which all tickets before a token have expired, and whether that
// is before this ticket's next renewal. The time is 0 if the ticket is the first, or is gone.
//
//	magic u32 · for each ticket: token u64 · timeToLiveMillis u64 · expiresAtMillis u64
func othersEnd(queue string, token uint64) (end uint64, isSoon bool) {
	in := reader{data: []byte(queue)}
	for in.u32(); !in.short; {
		each, timeToLive, expiresAt := in.u64(), in.u64(), in.u64()
		if each == token {
			return end, expiresAt > end+timeToLive*2/3
		}
		if expiresAt > end {
			end = expiresAt
		}
	}
	return 0, true
}
