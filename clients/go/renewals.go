package apexkv

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	leastRenewedLife = 100 * time.Millisecond // a shorter time to live would not outlast an election
	mostRenewedLife  = 24 * time.Hour
	releasePause     = time.Second
)

// renewals keep a lease, or the ticket of a lock, alive: they renew it after each third of its time to live.
//
// The server lets it live for at least 10/11 of that time after a renewal was sent. So it counts as lost 9/10 of that time
// after the sending of the last renewal that was confirmed.
type renewals struct {
	client     *Client
	era        *era
	timeToLive time.Duration
	renewal    *Transaction // its first result tells whether the thing was found
	ending     *Transaction
	lost       chan struct{}
	results    chan OperationResult // of the last renewal, until somebody takes it
	hurry      signal               // renew now
	released   chan struct{}
	stop       context.CancelFunc
	releasing  sync.Once
}

func checkRenewedLife(timeToLive time.Duration) error {
	if timeToLive < leastRenewedLife || timeToLive > mostRenewedLife {
		return invalid("the time to live of a lease or lock is 100 ms to a day, not %v", timeToLive)
	}
	return nil
}

// keep begins to renew a thing whose first request was sent at a time, and has been answered.
func (c *Client) keep(sentAt time.Time, timeToLive time.Duration, renewal, ending *Transaction) *renewals {
	era := c.cluster.era()
	renewal.era, ending.era = era, era
	renewal.isRenewal = true
	life, stop := context.WithCancel(era.life)
	r := &renewals{
		client: c, era: era, timeToLive: timeToLive, renewal: renewal, ending: ending, stop: stop, hurry: newSignal(),
		lost: make(chan struct{}), released: make(chan struct{}), results: make(chan OperationResult, 1),
	}
	if time.Now().After(r.mayEndAt(sentAt)) {
		close(r.lost)
		return r
	}
	go func() {
		defer stop()
		for lives := true; lives; {
			sentAt, lives = r.renew(life, sentAt)
		}
		if !isClosed(r.released) {
			close(r.lost)
		}
	}()
	return r
}

func (r *renewals) mayEndAt(sentAt time.Time) time.Time { return sentAt.Add(r.timeToLive / 10 * 9) }

// renew waits until the next renewal is due, and tries it until the thing may have ended.
func (r *renewals) renew(life context.Context, lastSentAt time.Time) (sentAt time.Time, lives bool) {
	ctx, cancel := context.WithDeadline(life, r.mayEndAt(lastSentAt))
	defer cancel()
	due := time.NewTimer(time.Until(lastSentAt.Add(r.timeToLive / 3)))
	defer due.Stop()
	select {
	case <-due.C:
	case <-r.hurry:
	case <-ctx.Done():
	}
	for {
		sentAt = time.Now()
		result, err := r.hedged(ctx)
		if result.Found {
			offer(r.results, result)
			return sentAt, true
		}
		if err == nil || errors.Is(err, ErrFenced) || !sleep(ctx, r.timeToLive/20) {
			return sentAt, false
		}
	}
}

// hedged sends a renewal. A connection may hang for longer than the thing lives, so a late one is also sent on a new one.
func (r *renewals) hedged(ctx context.Context) (OperationResult, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type outcome struct {
		result OperationResult
		err    error
	}
	outcomes := make(chan outcome, 2)
	send := func(t Transaction, isHedge bool) {
		t.isHedge = isHedge
		result, err := r.client.first(ctx, &t)
		outcomes <- outcome{result, err}
	}
	go send(*r.renewal, false)
	defer time.AfterFunc(r.timeToLive/6, func() { send(*r.renewal, true) }).Stop()
	first := <-outcomes
	return first.result, first.err
}

// release stops the renewals, and sends the request that ends the thing. If that fails, it is sent again in the
// background, once for each second of the time to live. Only the first call does anything.
func (r *renewals) release() (err error) {
	r.releasing.Do(func() {
		close(r.released)
		r.stop()
		if err = r.sendEnding(); err == nil {
			return
		}
		go func() {
			for left := r.timeToLive / releasePause; left > 0 && sleep(r.client.cluster.life, releasePause); left-- {
				if r.sendEnding() == nil {
					return
				}
			}
		}()
	})
	return err
}

// sendEnding leaves the client's fences out. The thing must also end if an outer lock has ended before it.
func (r *renewals) sendEnding() error {
	unfenced := &Client{cluster: r.client.cluster}
	if _, err := unfenced.Transact(context.Background(), r.ending); !errors.Is(err, ErrFenced) {
		return err
	}
	return nil // it had ended already
}
