package apexkv

import (
	"math/rand/v2"
	"time"
)

// Which node gets a request. A client may be unable to reach the addresses that nodes call each other by: in
// containers, or behind a forwarded port. Then requests go through a node that answers, which forwards them.
//
// Methods that do not take the cluster's mutex need it.

const (
	probePause           = time.Second // between two looks at a node that is out of reach
	refusedBackoffFactor = 8           // after a refused login; the result stays below the default timeout
	refusalsOfLockout    = 6           // fewer may come from a node that has not applied a new secret yet
)

// noteFailure lets a node rest if its connection has failed. It then leads nothing, as far as this client is concerned.
func (c *cluster) noteFailure(n *node) {
	if n.connection == nil || n.connection.life.Err() == nil {
		return
	}
	reason := n.connection.err.Error() // constant since the connection failed
	n.connection = nil
	n.failures++
	pause := backoff(n.failures)
	if firstWord(reason) == "REFUSED" {
		n.refusal = reason
		n.refusals++
		pause = refusedBackoffFactor * backoff(n.refusals)
	} else {
		n.refusals = 0
	}
	n.restsUntil = time.Now().Add(pause)
	for _, g := range c.groups {
		if g.leader == n {
			g.leader = nil
		}
	}
}

// refusedLogin returns the message of a node that has refused the login, while no node is connected.
// It is a lockout if a node that has admitted this client before keeps refusing.
func (c *cluster) refusedLogin() (message string, isLockout bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		if n.isConnected() {
			return "", false
		}
		if n.isTrusted && n.refusals > 0 && !isLockout {
			message, isLockout = n.refusal, n.hasAnswered && n.refusals >= refusalsOfLockout
		}
	}
	return message, isLockout
}

func (n *node) isConnected() bool {
	return n.connection != nil && isClosed(n.connection.ready) && n.connection.life.Err() == nil
}

func (n *node) isUsable() bool {
	return n.connection != nil || !time.Now().Before(n.restsUntil)
}

func (n *node) isOutOfReach() bool {
	return !n.isTrusted || n.failures > 0 && !n.hasAnswered
}

// route chooses the node for a call's next sending. It returns nil if all nodes rest that could take it.
func (c *cluster) route(k *call) *connection {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		c.noteFailure(n)
	}
	if c.members == nil {
		c.connectUsable() // so that silent seeds are found out together
	}
	k.node, k.isForwarded = c.choose(k)
	if k.node == nil || !k.node.isUsable() {
		return nil
	}
	return c.connect(k.node)
}

func (c *cluster) choose(k *call) (to *node, isForwarded bool) {
	if k.address != "" {
		return c.nodeAt(k.address, false), false
	}
	if k.quorumKey != "" {
		return c.coordinator(k), false
	}
	if k.readFrom != Leader && k.pauses == 0 && k.redirects == 0 {
		if seed := c.nextSeed(); seed != nil {
			return seed, false
		}
	}
	if k.group == nil || k.group.leader == nil || k.group.cluster != c.id {
		return c.anyNode(k), false
	}
	leader := k.group.leader
	if leader.isOutOfReach() {
		c.probe(leader)
		through := c.anyNode(k)
		return through, through != leader
	}
	if leader.isUsable() {
		return leader, false
	}
	return c.anyNode(k), false
}

// connectAll connects to all nodes at once, so that silent ones are found out together.
func (c *cluster) connectAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connectUsable()
}

func (c *cluster) connectUsable() {
	for _, n := range c.nodes {
		if n.isUsable() {
			c.connect(n)
		}
	}
}

// coordinator is the node for a key of a quorum keyspace, and the next one after each pause. Failed nodes are left out.
func (c *cluster) coordinator(k *call) *node {
	c.connectUsable()
	var sound []*node
	for i, first := 0, partitionOf(k.quorumKey, len(c.nodes)); i < len(c.nodes); i++ {
		if n := c.nodes[(first+i)%len(c.nodes)]; n.failures == 0 {
			sound = append(sound, n)
		}
	}
	if len(sound) == 0 {
		return nil
	}
	return sound[k.pauses%len(sound)]
}

// nextSeed gives the seeds in turn. One that has failed is left out until it answers again.
func (c *cluster) nextSeed() *node {
	for range c.nodes[:c.seeds] {
		seed := c.nodes[c.seedTurn]
		c.seedTurn = (c.seedTurn + 1) % c.seeds
		if seed.failures == 0 {
			return seed
		}
		c.probe(seed)
	}
	return nil
}

// anyNode first prefers a connected node. After a pause it goes round all nodes, because a connected one may be cut off
// from the others.
func (c *cluster) anyNode(k *call) *node {
	const connected, inReach, trusted, useless = 0, 1, 2, 3
	best, bestRank := 0, useless
	for i := range c.nodes {
		at := (k.turn + i) % len(c.nodes)
		n, rank := c.nodes[at], useless
		switch {
		case !n.isUsable():
		case n.isConnected() && k.pauses == 0:
			rank = connected
		case !n.isOutOfReach():
			rank = inReach
		case n.isTrusted:
			rank = trusted
		}
		if rank < bestRank {
			best, bestRank = at, rank
		}
		if k.pauses > 0 && n.isOutOfReach() {
			c.probe(n)
		}
	}
	if bestRank == useless {
		return nil
	}
	k.turn = best + 1
	return c.nodes[best]
}

// probe looks in the background whether a node can be reached by now.
func (c *cluster) probe(n *node) {
	if now := time.Now(); n.isUsable() && now.After(n.probeAt) {
		n.probeAt = now.Add(probePause)
		c.connect(n)
	}
}

// answeredBy learns the leader from a definite answer. A node that forwards passes the leader's answer on.
func (c *cluster) answeredBy(k *call, sender uint32) {
	if k.group == nil || k.readFrom != Leader {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	leader := k.node
	if k.isForwarded {
		leader = c.members[sender]
	}
	if leader != nil {
		k.group.leader = c.find(leader.address)
	}
}

func (c *cluster) redirected(g *group, address string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	g.leader = c.nodeAt(address, c.tellsAddresses)
}

// leadsNot notes that a node has said or shown that it does not lead a group.
func (c *cluster) leadsNot(g *group, n *node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if g != nil && g.leader == n {
		g.leader = nil
	}
}

// nextReplica chooses the node to ask for a watch, and tells how long it still rests. The leader comes first, because it
// has changes first. The node that the watch has just left comes last. The address is empty if all were tried.
func (c *cluster) nextReplica(group uint64, tried map[string]bool, left string) (address string, rest time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	const leads, follows, rests, wasLeft, useless = 0, 1, 2, 3, 4
	bestRank := useless
	for i, first := 0, rand.IntN(len(c.nodes)); i < len(c.nodes); i++ {
		n, rank := c.nodes[(first+i)%len(c.nodes)], follows
		c.noteFailure(n)
		switch g := c.groups[group]; {
		case !n.isTrusted:
			c.probe(n)
			continue
		case tried[n.address] || time.Until(n.restsUntil) > 2*longestPause:
			continue
		case n.address == left:
			rank = wasLeft
		case !n.isUsable():
			rank = rests
		case g != nil && g.leader == n:
			rank = leads
		}
		if rank < bestRank {
			address, rest, bestRank = n.address, time.Until(n.restsUntil), rank
		}
	}
	return address, rest
}

func (c *cluster) connectTo(address string) *connection {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.connect(c.nodeAt(address, false))
}
