package apexkv

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

const (
	refreshPause = 5 * time.Second        // between two questions for new servers
	farewellTime = 250 * time.Millisecond // how long Close waits for the ends of sessions
)

// A cluster is what a client knows of nodes and groups, and its connections to them.
//
// Each connection begins with DESCRIBE, and carries requests only if a node of the right cluster answers. See "The right
// cluster" in docs/reference/wire-protocol.md.
type cluster struct {
	settings
	life       context.Context // ends with Close
	end        context.CancelFunc
	describing gate
	pending    *pending
	refusal    atomic.Pointer[FailedError] // a new one each time that the seeds of a new client disagree

	mu             sync.Mutex // guards what follows, and all nodes, groups and sessions
	nodes          []*node    // the seeds come first
	seeds          int
	seedTurn       int
	id             clusterID
	known          identity
	roll           *rollCall // nil while none is under way
	settledAt      time.Time
	unsure         unsureness
	members        map[uint32]*node // nil until a node has described the cluster
	newestMember   uint32           // a server that joins gets a higher number
	tellsAddresses bool             // the last node that described the members calls itself by the address that was used
	placement      placement        // nil while it is not known
	groups         map[uint64]*group
	lagChecks      map[uint64]*lagCheck
}

// A node is an address, and the connection to it if there is one.
type node struct {
	address     string
	isSeed      bool   // the user gave the address; the others are what nodes call each other
	isTrusted   bool   // it leads to this cluster as far as is known; behind a forwarded port, told addresses do not
	hasAnswered bool   // ever, for this cluster
	failures    int    // connections that were lost in a row
	refusals    int    // consecutive connections that the node closed with REFUSED
	refusal     string // its last message
	restsUntil  time.Time
	probeAt     time.Time
	connection  *connection
	name        hostName
}

// A group is one Raft group of one cluster.
type group struct {
	cluster clusterID
	number  uint64
	leader  *node // nil if it is not known; a wrong one costs a redirect
	session *session
	writers gate // the write that is inside opens the session, or waits for room in it
}

func newCluster(seeds []string, s settings) *cluster {
	c := &cluster{settings: s, describing: newGate(), pending: newPending(), lagChecks: map[uint64]*lagCheck{}}
	c.life, c.end = context.WithCancel(context.Background())
	c.id.era = newEra(c.life)
	for _, address := range seeds {
		c.nodeAt(address, true).isSeed = true
	}
	c.seeds = len(c.nodes)
	go func() {
		for sleep(c.life, refreshPause) {
			c.refresh(c.life)
		}
	}()
	return c
}

// refresh asks which servers the cluster has now. It leaves a client alone that has never connected.
func (c *cluster) refresh(ctx context.Context) {
	c.mu.Lock()
	isKnown := c.members != nil
	c.mu.Unlock()
	if isKnown {
		_, _ = c.describe(ctx, "") // the next refresh tries again
	}
}

// describe asks the node at an address, or any node, and learns from the answer.
func (c *cluster) describe(ctx context.Context, address string) (Description, error) {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	var d Description
	k := &call{command: cmdDescribe, address: address, decode: d.decode}
	if err := c.pursue(ctx, k); err != nil {
		return Description{}, err
	}
	c.described(k.node, &d)
	return d, nil
}

func (c *cluster) described(from *node, d *Description) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.known.excludes(d.identity()) {
		c.known.learn(d.identity())
		c.unsure.heard(d.identity())
		c.learnMembers(d, from)
		c.learnGroups(d)
	} else if from.isConnected() {
		from.connection.fail(errors.New("its cluster was refounded"))
	}
}

// needsSeed says whether a seed must answer before an address is used. Only a seed may tell which cluster this is.
func (c *cluster) needsSeed(address string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.find(address)
	return c.members == nil && (n == nil || !n.isSeed)
}

// placed tells which group has which keys. If that is not known, one caller asks for all.
func (c *cluster) placed(ctx context.Context) (placement, clusterID, error) {
	known := func() (placement, clusterID) {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.placement, c.id
	}
	if p, id := known(); p != nil {
		return p, id, nil
	}
	refusal := c.refusal.Load()
	if !c.describing.enter(ctx) {
		return nil, clusterID{}, interrupted(ctx, "no node has described the cluster")
	}
	defer c.describing.leave()
	for {
		if p, id := known(); p != nil {
			return p, id, nil
		}
		if last := c.refusal.Load(); last != refusal {
			return nil, clusterID{}, last
		}
		if _, err := c.describe(ctx, ""); err != nil {
			return nil, clusterID{}, err
		}
	}
}

// misplaced makes requests wait for a new description, because a node said that a key is in another group.
func (c *cluster) misplaced() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.placement = nil
}

// groupOf finds a group. One that the client does not know is not kept: a node will refuse its requests.
func (c *cluster) groupOf(id clusterID, number uint64) *group {
	c.mu.Lock()
	defer c.mu.Unlock()
	if g := c.groups[number]; g != nil && g.cluster == id {
		return g
	}
	return &group{cluster: id, number: number, writers: newGate()}
}

// serve is the life of a connection: it connects, asks who is there, and lets the node rest after the end.
func (c *cluster) serve(to *node, n *connection) {
	go n.run(&to.name, &c.settings)
	var d Description
	if a, _ := n.ask(c.life, cmdDescribe, flagDirect, nil, c.attemptTimeout); a == nil {
		n.fail(ErrClosed) // unless it has failed already
	} else if !d.decode(a) {
		n.fail(errors.New("it did not say of which cluster it is"))
	} else {
		c.greeted(to, n, &d)
	}
	<-n.life.Done()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.noteFailure(to)
	c.ended(n)
}

// The methods from here to close need the mutex.

// beginAnew forgets the cluster that was known, because a seed answers for another one.
func (c *cluster) beginAnew(seed *node, id [16]byte) {
	if c.members != nil {
		for _, other := range c.nodes {
			if other != seed && other.connection != nil {
				other.connection.fail(errors.New("the cluster was created anew"))
			}
		}
		c.nodes = c.nodes[:c.seeds]
		if !seed.isSeed { // a member of a cluster that was refounded
			c.nodes = append(c.nodes, seed)
		}
		c.id.era.end()
		c.id.era = newEra(c.life)
	}
	c.id.bytes, c.newestMember, c.groups = id, 0, map[uint64]*group{}
}

// learnGroups takes over the groups that a node has described; leaders only where none is known.
func (c *cluster) learnGroups(d *Description) {
	c.placement = append(placement(nil), d.Placement...)
	for _, number := range d.Placement {
		if c.groups[number] == nil {
			c.groups[number] = &group{cluster: c.id, number: number, writers: newGate()}
		}
	}
	for _, status := range d.Groups {
		if g := c.groups[status.Group]; g != nil && g.leader == nil {
			g.leader = c.members[status.Leader]
		}
	}
}

func (c *cluster) learnMembers(d *Description, from *node) {
	c.newestMember, c.tellsAddresses = d.newestMember(), false
	for _, member := range d.Members {
		c.tellsAddresses = c.tellsAddresses || member == Member{d.Node, from.address}
	}
	c.members = map[uint32]*node{}
	isMember := map[*node]bool{}
	for _, member := range d.Members {
		n := c.nodeAt(member.Address, false)
		n.isTrusted = n.isTrusted || c.tellsAddresses
		c.members[member.Node], isMember[n] = n, true
	}
	var kept []*node
	for _, n := range c.nodes {
		if n.isSeed || isMember[n] || n.connection != nil {
			kept = append(kept, n)
		}
	}
	c.nodes = kept
	for _, g := range c.groups {
		if g.leader != nil && c.find(g.leader.address) != g.leader {
			g.leader = nil
		}
	}
}

func (c *cluster) find(address string) *node {
	for _, n := range c.nodes {
		if n.address == address {
			return n
		}
	}
	return nil
}

// nodeAt finds or adds a node. isTrusted counts only for a new one.
func (c *cluster) nodeAt(address string, isTrusted bool) *node {
	n := c.find(address)
	if n == nil {
		n = &node{address: address, isTrusted: isTrusted}
		c.nodes = append(c.nodes, n)
	}
	return n
}

// connect returns the connection to a node, which may not be ready yet.
func (c *cluster) connect(to *node) *connection {
	if to.connection == nil {
		to.connection = newConnection(to.address)
		if c.life.Err() != nil {
			to.connection.fail(ErrClosed)
		}
		go c.serve(to, to.connection)
	}
	return to.connection
}

// close ends all requests and connections. Before that it closes the sessions, as far as that can be done at once.
func (c *cluster) close() {
	c.end()
	ctx, cancel := context.WithTimeout(context.Background(), farewellTime)
	defer cancel()
	var farewells sync.WaitGroup
	c.mu.Lock()
	for _, g := range c.groups {
		if g.session == nil || g.leader == nil || !g.leader.isConnected() {
			continue
		}
		farewells.Add(1)
		go func(n *connection, payload fields) {
			defer farewells.Done()
			n.ask(ctx, cmdCloseSession, flagDirect, payload, c.attemptTimeout)
		}(g.leader.connection, fields{}.u64(g.number).u64(g.session.id))
		g.session = nil
	}
	c.mu.Unlock()
	farewells.Wait()

	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		if n.connection != nil {
			n.connection.fail(ErrClosed)
		}
	}
}
