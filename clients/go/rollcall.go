package apexkv

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"time"
)

// Which cluster the client belongs to, and so which new connections may carry requests. See "The right cluster" in
// docs/reference/wire-protocol.md.
//
// If a node is not known to be of the client's cluster, and no connection to that cluster is open, all addresses are
// asked. Connections that have answered are held until then. Methods that do not take the cluster's mutex need it.

const (
	graceTime    = 250 * time.Millisecond // how long a new client waits for the other seeds when most of them agree
	settlingTime = 2 * time.Second        // how long nodes may take to learn the incarnation that their cluster has just got
	unsureTime   = 10 * time.Second       // how long an unsure answer counts: longer than the pause between two probes

	// How long an address rests after a node there was turned away.
	unclearRest  = 100 * time.Millisecond
	seedRest     = time.Second
	strangerRest = time.Minute

	notKnownYet = math.MaxUint64 // in the place of an incarnation

	maxRefoundings = 16 // how many refoundings a client may miss
)

// An identity says which cluster a node belongs to. People may give two clusters one id, so the incarnation counts too.
type identity struct {
	cluster     [16]byte
	incarnation uint64 // 0 if the cluster has none, or if the node does not know it yet
	isSure      bool   // false if it may be the latter
}

func (d *Description) identity() identity {
	if d.incarnation == notKnownYet {
		return identity{cluster: d.Cluster}
	}
	i := identity{d.Cluster, d.incarnation, d.incarnation != 0}
	for _, g := range d.Groups {
		i.isSure = i.isSure || g.Leader != 0
	}
	return i
}

// admits says whether a client of this cluster may use a node that tells the other identity.
func (i identity) admits(other identity) bool {
	return i.cluster == other.cluster && (!i.isSure || i.incarnation == other.incarnation)
}

// mayBecome says whether this may be the same cluster, before it got the other one's incarnation.
func (i identity) mayBecome(other identity) bool {
	return i.cluster == other.cluster && i.incarnation == 0
}

// excludes says whether the two cannot be of one cluster, now or later.
func (i identity) excludes(other identity) bool {
	return !i.mayBecome(other) && !other.mayBecome(i) && !i.admits(other)
}

// leadsTo says whether the other is this cluster with its first incarnation, refounded, or restored.
func (i identity) leadsTo(other identity) bool {
	if i.cluster != other.cluster {
		return binary.BigEndian.Uint32(other.cluster[4:]) == identity{cluster: i.cluster}.digest()
	}
	refoundings := (other.incarnation>>32 - i.incarnation>>32) & math.MaxInt32
	return i.incarnation == 0 || other.incarnation != 0 && refoundings >= 1 && refoundings <= maxRefoundings
}

func (i *identity) learn(other identity) {
	if i.mayBecome(other) && other.isSure {
		*i = other
	}
}

// Nodes that stay unsure may have left the cluster before it got its first incarnation, and will never tell that.
type unsureness struct{ first, last time.Time }

func (u *unsureness) heard(told identity) {
	now := time.Now()
	switch {
	case told.isSure:
		*u = unsureness{}
	case now.Sub(u.last) >= unsureTime:
		*u = unsureness{now, now}
	default:
		u.last = now
	}
}

func (u *unsureness) lasts() bool {
	return time.Since(u.first) >= settlingTime && time.Since(u.last) < unsureTime
}

// An era is the time that a client spends with one cluster. Another cluster may give out the same tokens and lease ids,
// so a request that carries one is sent only within its era.
type era struct {
	life context.Context
	end  context.CancelFunc
}

func newEra(client context.Context) *era {
	life, end := context.WithCancel(client)
	return &era{life, end}
}

func (c *cluster) era() *era {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.id.era
}

type greeting struct {
	identity
	from        *node
	connection  *connection
	description *Description
}

type rollCall struct {
	awaited map[*connection]bool
	held    []greeting
	grace   *time.Timer
}

// greeted takes the first answer on a new connection.
func (c *cluster) greeted(from *node, n *connection, d *Description) {
	c.mu.Lock()
	defer c.mu.Unlock()
	g := greeting{d.identity(), from, n, d}
	isInDoubt := c.members != nil && c.known.mayBecome(g.identity) && c.unsure.lasts()
	for _, each := range c.nodes {
		if isInDoubt && g.incarnation != 0 && each.isConnected() {
			each.connection.fail(errors.New("it stays unsure of its cluster"))
		}
	}
	cannotDecide := isInDoubt && !g.isSure && c.roll != nil
	switch {
	case n.life.Err() != nil:
	case c.members != nil && c.known.admits(g.identity) && !cannotDecide:
		others := c.endRollCall()
		c.welcome(g)
		c.turnAway(others...)
	case c.isAnyConnected():
		c.turnAway(g)
		if c.known.cluster == g.cluster {
			go c.refresh(c.life) // the open connections may tell the new incarnation by now
		}
	default:
		if c.roll == nil {
			c.askAllBut(from)
		}
		delete(c.roll.awaited, n)
		c.roll.held = append(c.roll.held, g)
		c.decide()
	}
}

func (c *cluster) isAnyConnected() bool {
	for _, n := range c.nodes {
		if n.isConnected() {
			return true
		}
	}
	return false
}

func (c *cluster) askAllBut(from *node) {
	c.roll = &rollCall{awaited: map[*connection]bool{}}
	for _, n := range c.nodes {
		if n != from {
			c.noteFailure(n)
			c.roll.awaited[c.connect(n)] = true
		}
	}
}

// ended notes that a connection was lost or could not be made.
func (c *cluster) ended(n *connection) {
	if c.roll == nil {
		return
	}
	delete(c.roll.awaited, n)
	var held []greeting
	for _, g := range c.roll.held {
		if g.connection != n {
			held = append(held, g)
		}
	}
	c.roll.held = held
	c.decide()
}

// hasVote: behind a forwarded port, the addresses that nodes told lead to anybody.
func (c *cluster) hasVote(g greeting) bool {
	return g.from.isSeed || c.known.cluster == g.cluster && (c.tellsAddresses || c.known.incarnation == 0)
}

func (c *cluster) decide() {
	var best greeting
	roll, isNew, votes := c.roll, c.members == nil, 0
	for _, vote := range roll.held {
		if !c.hasVote(vote) {
			continue
		}
		if votes++; votes == 1 || !best.isSure && best.admits(vote.identity) {
			best = vote
		} else if !vote.admits(best.identity) {
			c.disagree(best, vote)
			return
		}
	}
	switch {
	case len(roll.held) > 0 && len(roll.awaited) > 0:
		if isNew && 2*votes > c.seeds && roll.grace == nil {
			roll.grace = time.AfterFunc(graceTime, func() { c.waitNoLonger(roll) })
		}
	case votes == 0 || !isNew && (best.admits(c.known) || !c.known.leadsTo(best.identity)):
		c.turnAway(c.endRollCall()...)
	default:
		c.adopt(best)
	}
}

func (c *cluster) waitNoLonger(roll *rollCall) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.roll == roll {
		roll.awaited = nil
		c.decide()
	}
}

func (c *cluster) disagree(one, other greeting) {
	if c.settledAt.IsZero() {
		c.settledAt = time.Now().Add(settlingTime)
	}
	if c.members == nil && (one.excludes(other.identity) || time.Now().After(c.settledAt)) {
		both := one.from.address + " and " + other.from.address
		message := "WRONG_CLUSTER: " + both + " are of different clusters; give only the addresses of one"
		c.refusal.Store(&FailedError{Message: message})
	}
	for late := range c.roll.awaited { // its answer would begin the next roll call
		late.fail(errors.New("other addresses are of different clusters"))
	}
	c.turnAway(c.endRollCall()...)
}

func (c *cluster) adopt(best greeting) {
	answers := c.endRollCall()
	if c.members == nil || !c.known.mayBecome(best.identity) {
		c.beginAnew(best.from, best.cluster)
	}
	c.known = best.identity
	c.welcome(best)
	for _, g := range answers {
		switch {
		case g.connection == best.connection || g.connection.life.Err() != nil:
		case c.known.admits(g.identity):
			c.welcome(g)
		default:
			c.turnAway(g)
		}
	}
}

func (c *cluster) welcome(g greeting) {
	c.known.learn(g.identity)
	c.unsure.heard(g.identity)
	g.from.isTrusted, g.from.hasAnswered, g.from.failures, g.from.refusals = true, true, 0, 0
	if g.description.newestMember() >= c.newestMember { // else the node may be behind; the next refresh tells
		c.learnMembers(g.description, g.from)
	}
	c.learnGroups(g.description)
	g.connection.cluster = c.id
	close(g.connection.ready)
}

// endRollCall returns what was held.
func (c *cluster) endRollCall() (held []greeting) {
	if c.roll != nil {
		held, c.roll = c.roll.held, nil
	}
	return held
}

func (c *cluster) turnAway(answers ...greeting) {
	for _, g := range answers {
		rest, isStranger := unclearRest, c.members != nil && c.known.excludes(g.identity)
		if isStranger && g.from.isSeed {
			rest = seedRest
		} else if isStranger {
			rest, g.from.isTrusted = strangerRest, false
		}
		why := "it is not clear yet whether it is of this cluster"
		if isStranger {
			why = "a node of another cluster answers there; only a new client can use that cluster"
		}
		g.connection.fail(errors.New(why))
		c.noteFailure(g.from)
		g.from.hasAnswered, g.from.restsUntil = false, time.Now().Add(rest)
	}
}
