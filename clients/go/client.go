package apexkv

import (
	"context"
	"crypto/tls"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Client is a client of one cluster. Any number of goroutines may share it.
type Client struct {
	cluster  *cluster
	readFrom ReadFrom
	fences   []fence // guards of all its writes and transactions
}

// A fence is the name of a lock, and a token.
type fence struct {
	lock  string
	token uint64
	era   *era
}

type settings struct {
	timeout        time.Duration
	attemptTimeout time.Duration
	tls            *tls.Config // nil for plain text
	login          fields      // what each connection begins with; may be empty

	allowsPlainText bool
}

// An Option changes a setting of New.
type Option func(*settings)

// WithTimeout sets how long a request may take with all its tries, if its context has no deadline. Default: 5 s.
func WithTimeout(timeout time.Duration) Option {
	return func(s *settings) { s.timeout = timeout }
}

// WithAttemptTimeout sets how long the client waits for a silent node before it asks another one. Default: 1.5 s.
func WithAttemptTimeout(timeout time.Duration) Option {
	return func(s *settings) { s.attemptTimeout = timeout }
}

// New makes a client that knows one or more addresses, "host:port,host:port". It connects with the first request, and
// learns the other nodes by itself.
func New(addresses string, options ...Option) (*Client, error) {
	seeds := strings.Split(addresses, ",")
	for i := range seeds {
		seeds[i] = strings.TrimSpace(seeds[i])
		if err := checkAddress(seeds[i]); err != nil {
			return nil, err
		}
	}
	s := settings{timeout: 5 * time.Second, attemptTimeout: 1500 * time.Millisecond}
	for _, option := range options {
		option(&s)
	}
	for _, timeout := range []time.Duration{s.timeout, s.attemptTimeout} {
		if timeout < time.Millisecond {
			return nil, invalid("a timeout is at least 1 ms, not %v", timeout)
		}
	}
	if s.isLoopbackOnly() && !slices.ContainsFunc(seeds, s.mayBeLoopback) {
		return nil, invalid("%v", errBeyondLoopback)
	}
	return &Client{cluster: newCluster(seeds, s)}, nil
}

func checkAddress(address string) error {
	host, port, _ := net.SplitHostPort(address)
	if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 || host == "" {
		return invalid("%q is not an address: expected host:port, for example 127.0.0.1:7001", address)
	}
	return nil
}

// Close ends all requests and watches, and closes the connections. Later requests fail with ErrClosed. Locks and leases
// are not renewed any more, so close them first. The error is always nil. On a fenced client, Close does nothing.
func (c *Client) Close() error {
	if len(c.fences) == 0 {
		c.cluster.close()
	}
	return nil
}

// ReadFrom says who answers Get and GetItem. Except for Leader, the client sends reads to the addresses of New, in turn.
// So name the nearest server to save time, or all servers to spread the load.
type ReadFrom byte

const (
	// Leader is the leader of the key's group. The read is linearizable. This is the default.
	Leader ReadFrom = 0

	// AnyReplica answers after it has asked the leader how far the log is committed. The read is linearizable.
	AnyReplica ReadFrom = 4

	// Stale is any voting replica, at once, also without a leader. The read is not linearizable: the value may be of any
	// age, and older than one that was read before.
	Stale ReadFrom = 8
)

// Reading returns this client with another source for Get and GetItem. Both share connections and sessions, so closing
// one closes the other.
func (c *Client) Reading(from ReadFrom) *Client {
	return &Client{c.cluster, from, c.fences}
}

// Fenced returns this client with a fencing token on all its writes and transactions. They fail with ErrFenced unless the
// token holds the lock when they are applied. The lock and their keys must be in one group, unless the cluster allows
// cross-partition transactions.
func (c *Client) Fenced(lock string, token uint64) *Client {
	return c.fenced(fence{lock, token, c.cluster.era()})
}

func (c *Client) fenced(f fence) *Client {
	return &Client{c.cluster, c.readFrom, append([]fence{f}, c.fences...)}
}

// Ping returns when some node has answered.
func (c *Client) Ping(ctx context.Context) error {
	return c.ping(ctx, "")
}

// PingAt returns when the node at an address, "host:port", has answered.
func (c *Client) PingAt(ctx context.Context, address string) error {
	if err := checkAddress(address); err != nil {
		return err
	}
	return c.ping(ctx, address)
}

func (c *Client) ping(ctx context.Context, address string) error {
	decode := func(a *answer) bool { return a.code == ansPong && a.isDone() }
	return c.cluster.do(ctx, &call{command: cmdPing, address: address, decode: decode})
}

// Metrics is MetricsContext without a context.
func (c *Client) Metrics() (Metrics, error) {
	return c.MetricsContext(context.Background())
}

// MetricsContext asks some node what it counted since it was started.
func (c *Client) MetricsContext(ctx context.Context) (Metrics, error) {
	return c.metrics(ctx, "")
}

// MetricsAt asks the node at an address, "host:port", what it counted since it was started.
func (c *Client) MetricsAt(ctx context.Context, address string) (Metrics, error) {
	if err := checkAddress(address); err != nil {
		return Metrics{}, err
	}
	return c.metrics(ctx, address)
}

func (c *Client) metrics(ctx context.Context, address string) (Metrics, error) {
	return fetch(ctx, c.cluster, &call{command: cmdMetrics, address: address}, func(a *answer) (Metrics, bool) {
		return a.metrics(), a.code == ansMetrics
	})
}

// Describe asks some node what it knows of itself and the cluster.
func (c *Client) Describe(ctx context.Context) (Description, error) {
	return c.cluster.describe(ctx, "")
}

// DescribeAt asks the node at an address, "host:port", what it knows of itself and the cluster.
func (c *Client) DescribeAt(ctx context.Context, address string) (Description, error) {
	if err := checkAddress(address); err != nil {
		return Description{}, err
	}
	return c.cluster.describe(ctx, address)
}

// fetch does a call, and returns what read makes of its answer. An answer fits only if read uses all its bytes.
func fetch[T any](ctx context.Context, c *cluster, k *call, read func(*answer) (T, bool)) (result T, err error) {
	k.decode = func(a *answer) bool {
		value, fits := read(a)
		if fits = fits && a.isDone(); fits {
			result = value
		}
		return fits
	}
	err = c.do(ctx, k)
	return result, err
}

// fetchFromGroup is fetch for a call that only one group can answer.
func fetchFromGroup[T any](
	ctx context.Context, c *cluster, group uint64, k *call, read func(*answer) (T, bool),
) (result T, err error) {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	_, id, err := c.placed(ctx)
	if err != nil {
		return result, err
	}
	k.group = c.groupOf(id, group)
	return fetch(ctx, c, k, read)
}
