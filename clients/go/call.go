package apexkv

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"
)

const mostRedirects = 4 // followed without a pause; two nodes may name each other for a moment

// A call is one request with all its tries. At most one sending of it is under way.
type call struct {
	command  command
	payload  fields
	tail     string             // the end of the payload; copied only when the call is admitted, because it may be large
	decode   func(*answer) bool // takes a definite answer; false if it does not fit the command
	isWrite  bool
	readFrom ReadFrom
	eras     []*era // of the tokens and lease ids that it carries

	// A renewal of a lease or lock may be applied twice. So it has no session, and it does not count as pending.
	isRenewal bool
	isHedge   bool // a copy of a late renewal, which is sent on a new connection

	// Where it goes: to the group of a key, to one group, to one address, to the node for a key of a quorum keyspace,
	// or else to any node.
	key       string
	group     *group
	address   string
	quorumKey string

	session    *session // of a write that has a number
	number     uint64
	numberedAt time.Time

	node        *node // of the last sending
	isForwarded bool  // that node was asked to pass it on to the leader
	turn        int   // where the search for any node begins
	pauses      int
	redirects   int    // since the last pause
	trouble     string // what went wrong last
	isAnswered  bool
	answerBytes int

	// inDoubt: a sending of this write ended without saying whether it was applied. This never goes back, because a
	// refusal of a later sending says nothing about an earlier one. Such a write keeps its group, session and number.
	inDoubt bool
}

// endWith makes a string the last field of the payload.
func (k *call) endWith(value string) *call {
	k.payload, k.tail = k.payload.u32(uint32(len(value))), value
	return k
}

// A step is what follows a try.
type step int

const (
	finish step = iota
	retryNow
	retryLater
)

// do waits for room among the pending requests, and then pursues a call.
func (c *cluster) do(ctx context.Context, k *call) error {
	bytes := len(k.payload) + len(k.tail)
	if sessionBytes+bytes > maxPayloadBytes {
		return invalid("a request has at most 2 MiB, not %d bytes", sessionBytes+bytes)
	}
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	if !k.isRenewal {
		if !c.pending.enter(ctx, bytes) {
			return interrupted(ctx, "too many requests of this client are pending")
		}
		defer c.pending.leave(bytes)
	}
	k.payload, k.tail = append(k.payload, k.tail...), ""
	return c.pursue(ctx, k)
}

// pursue tries a call until it has a definite answer, no further try would help, or its time is over.
//
// Descriptions and sessions need no room, because the requests that have the room may wait for them.
func (c *cluster) pursue(ctx context.Context, k *call) error {
	defer c.settle(k)
	k.turn, k.trouble = rand.IntN(1<<16), "no node has answered"
	refusal := c.refusal.Load()
	for {
		if c.life.Err() != nil {
			return k.giveUp(closed("client"))
		}
		if k.isOutdated() {
			return k.giveUp(&FailedError{"FENCED: the lock or lease is of a cluster that has been replaced", ErrFenced})
		}
		if last := c.refusal.Load(); last != refusal {
			return last
		}
		if ctx.Err() != nil {
			if message, _ := c.refusedLogin(); message != "" {
				k.trouble = message
			}
			return k.giveUp(interrupted(ctx, k.trouble))
		}
		next, err := c.try(ctx, k)
		if next == finish {
			return err
		}
		if next == retryLater {
			c.pause(ctx, k)
		}
	}
}

// bounded gives a context the client's timeout, unless it has a deadline.
func (c *cluster) bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, hasDeadline := ctx.Deadline(); hasDeadline {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, c.timeout)
}

func (c *cluster) pause(ctx context.Context, k *call) {
	k.pauses++
	k.redirects = 0
	timer := time.NewTimer(backoff(k.pauses))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	case <-c.life.Done():
	}
}

func (c *cluster) try(ctx context.Context, k *call) (step, error) {
	if k.quorumKey != "" {
		c.connectAll()
	}
	if k.quorumKey != "" || k.address != "" && c.needsSeed(k.address) {
		if _, _, err := c.placed(ctx); err != nil {
			return finish, err
		}
	}
	if k.key != "" && k.session == nil {
		if err := c.prepare(ctx, k); hasMoved(err) {
			return retryLater, nil
		} else if err != nil {
			return finish, err
		}
	}
	n := c.route(k)
	if n == nil {
		return retryLater, nil
	}
	if !n.await(ctx) {
		k.trouble = n.trouble()
		return retryLater, nil
	}
	if k.group != nil && k.group.cluster != n.cluster { // the ids of its sessions belong to other clients there
		return c.startOver(k, "SESSION_EXPIRED: "+n.address+" is of another cluster now")
	}
	if k.isRenewal {
		n = c.bypass(ctx, k, n)
	}
	if ctx.Err() != nil || c.life.Err() != nil || k.isOutdated() {
		return retryNow, nil // to send it now would only make its outcome unknown
	}
	a, sent := c.send(ctx, k, n)
	if a != nil {
		if next, fits, err := c.answered(k, a); fits {
			return next, err
		}
		n.misfit(a)
	}
	k.inDoubt = k.inDoubt || k.isWrite && sent
	k.trouble = n.trouble()
	if !k.mayBeRepeated() && ctx.Err() == nil && c.life.Err() == nil { // else pursue tells why it ends
		return finish, &UnknownOutcomeError{Message: "UNKNOWN: no answer came (" + k.trouble + ")"}
	}
	return retryLater, nil
}

func (k *call) isOutdated() bool {
	for _, e := range k.eras {
		if e.life.Err() != nil {
			return true
		}
	}
	return false
}

// mayBeRepeated: a write in a quorum keyspace has no session. Sent again, it would get a new stamp.
func (k *call) mayBeRepeated() bool { return k.quorumKey == "" || !k.inDoubt }

// prepare finds the group of a call's key, and gives a write its number. The call is not in doubt.
func (c *cluster) prepare(ctx context.Context, k *call) error {
	placement, id, err := c.placed(ctx)
	if err != nil {
		return err
	}
	k.group = c.groupOf(id, placement.groupOf(k.key))
	if k.isWrite {
		return c.enrol(ctx, k)
	}
	return nil
}

// hasMoved says whether a request for one group failed because that group or its cluster is gone.
func hasMoved(err error) bool {
	var failed *FailedError
	if !errors.As(err, &failed) {
		return false
	}
	word := firstWord(failed.Message)
	return word == "WRONG_GROUP" || word == "SESSION_EXPIRED"
}

func (c *cluster) send(ctx context.Context, k *call, n *connection) (a *answer, sent bool) {
	cmd, payload := k.command, k.payload
	if k.session != nil {
		cmd, payload = cmdCommand, c.underSession(k)
	}
	if k.isForwarded { // the node may wait for a leader before it answers
		return n.ask(ctx, cmd, byte(k.readFrom), payload, 2*c.attemptTimeout)
	}
	if k.quorumKey != "" { // the node may wait for copies
		return n.ask(ctx, cmd, flagDirect, payload, 2*c.attemptTimeout)
	}
	return n.ask(ctx, cmd, byte(k.readFrom)|flagDirect, payload, c.attemptTimeout)
}

func (c *cluster) answered(k *call, a *answer) (next step, fits bool, err error) {
	if a.code != ansError && a.code != ansRedirect {
		k.answerBytes = len(a.data)
		if k.isAnswered = k.decode(a); k.isAnswered {
			c.answeredBy(k, a.sender)
		}
		return finish, k.isAnswered, nil
	}
	text := a.str()
	if !a.isDone() {
		return finish, false, nil
	}
	if a.code == ansError {
		next, err = c.refused(k, text)
		return next, true, err
	}
	k.trouble = "NO_LEADER: " + k.node.address + " redirects to '" + text + "'"
	if k.redirects++; k.group == nil || checkAddress(text) != nil || k.redirects > mostRedirects {
		c.leadsNot(k.group, k.node)
		return retryLater, true, nil
	}
	c.redirected(k.group, text)
	return retryNow, true, nil
}

// refused draws the conclusion from an error, by its word. See "Errors" in docs/reference/wire-protocol.md.
func (c *cluster) refused(k *call, message string) (step, error) {
	k.trouble = message
	switch firstWord(message) {
	case "UNKNOWN":
		if k.inDoubt = k.isWrite; !k.mayBeRepeated() {
			break
		}
		fallthrough
	case "NO_LEADER", "NO_QUORUM", "RECOVERING", "STOPPING":
		c.leadsNot(k.group, k.node)
		return retryLater, nil
	case "BUSY":
		return retryLater, nil
	case "LOG_FULL":
		if k.inDoubt { // the answer to the earlier sending may still come
			return retryLater, nil
		}
	case "WRONG_GROUP":
		c.misplaced()
		return c.startOver(k, message)
	case "SESSION_EXPIRED":
		if k.session != nil {
			c.sessionExpired(k)
			return c.startOver(k, message)
		}
	case "MALFORMED", "TOO_LARGE", "UNSUPPORTED", "REFUSED":
	default: // ALREADY_ANSWERED, or a word of a later server
		k.inDoubt = k.isWrite
	}
	return finish, k.giveUp(&FailedError{Message: message})
}

// startOver lets a call find its group and session anew. A write in doubt ends instead: only its old session could tell
// whether it was applied. So does a call that no other group can take.
func (c *cluster) startOver(k *call, message string) (step, error) {
	if k.inDoubt || k.key == "" {
		return finish, k.giveUp(&FailedError{Message: message})
	}
	k.trouble = message
	c.settle(k)
	return retryLater, nil
}

// giveUp is the outcome of a call without a definite answer.
func (k *call) giveUp(why *FailedError) error {
	if k.inDoubt {
		return &UnknownOutcomeError{why.Message, why.cause}
	}
	return why
}

// interrupted is the failure of a request whose context has ended.
func interrupted(ctx context.Context, trouble string) *FailedError {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return &FailedError{"TIMEOUT: it could not be done in time (" + trouble + ")", ctx.Err()}
	}
	return &FailedError{"CANCELLED: its context was cancelled", ctx.Err()}
}
