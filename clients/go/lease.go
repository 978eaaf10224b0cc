package apexkv

import (
	"context"
	"time"
)

// A Lease is a set of keys that disappear together when their owner stops. The client renews the lease until it is closed.
// If the process ends or is cut off, the keys expire after the lease's time to live.
//
// A lease has at most 1,024 keys, its name included. Those outside the name's group vanish shortly after it ends.
// Any number of goroutines may use it.
type Lease struct {
	client   *Client
	name     string
	id       uint64
	era      *era
	renewals *renewals
}

// Lease begins a lease with a time to live of 100 ms to a day. The context is only for this beginning.
//
// The name is a key. An earlier lease with this name cannot be renewed any more. If the key has other data, Lease fails.
func (c *Client) Lease(ctx context.Context, name string, timeToLive time.Duration) (*Lease, error) {
	if err := checkRenewedLife(timeToLive); err != nil {
		return nil, err
	}
	sentAt := time.Now()
	granted, err := c.first(ctx, NewTransaction().Grant(name, timeToLive))
	if err != nil {
		return nil, err
	}
	l := &Lease{client: c, name: name, id: granted.Version, era: c.cluster.era()}
	l.renewals = c.keep(sentAt, timeToLive, l.Transaction().Renew(name, timeToLive), l.Transaction().Revoke(name))
	if isClosed(l.Lost()) {
		l.renewals.stop()
		return nil, &FailedError{"LEASE_ENDED: the cluster took longer to answer than the lease lives; try again", ErrFenced}
	}
	return l, nil
}

// Name is the lease's first key, whose value is empty.
func (l *Lease) Name() string { return l.name }

// ID tells the lease from earlier and later ones with the same name. Later ones have higher ids.
func (l *Lease) ID() uint64 { return l.id }

// Put sets a key that ends with this lease. It fails with ErrFenced if the lease has ended. A plain Put, Expire or Persist
// takes the key out of the lease again.
func (l *Lease) Put(ctx context.Context, key, value string) error {
	_, err := l.client.Transact(ctx, l.Transaction().PutLeased(key, value))
	return err
}

// Transaction begins a transaction that runs only while this lease lives, and may use PutLeased.
func (l *Lease) Transaction() *Transaction {
	t := NewTransaction().InLease(l.name, l.id)
	t.era = l.era
	return t
}

// Lost is closed when the lease has ended without Close, or may have because no renewal was confirmed in time. It is also
// closed with the client. The lease is then not renewed any more.
func (l *Lease) Lost() <-chan struct{} { return l.renewals.lost }

// Close removes the keys of the lease. After an error, the client goes on trying in the background.
func (l *Lease) Close() error { return l.renewals.release() }
