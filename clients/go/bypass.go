package apexkv

import (
	"context"
	"errors"
)

// bypass returns the connection for a renewal, which must not wait behind other requests. While main is busy, that is a
// second connection to the same address. It connects at its first use and ends with main. If it cannot be opened, main
// takes the renewal.
//
// A hedge takes the spare, because both other connections may hang. It is a bypass that ends with its last hedge's context.
func (c *cluster) bypass(ctx context.Context, k *call, main *connection) *connection {
	slot := &main.bypass
	if k.isHedge {
		slot = &main.spare
	} else if !main.isBusy() {
		return main
	}
	c.mu.Lock()
	n := *slot
	if n == nil || isClosed(n.ready) && n.life.Err() != nil {
		n = newConnection(k.node.address)
		*slot = n
		go c.serveBypass(k.node, main, n)
	}
	if k.isHedge {
		n.hedges++
		context.AfterFunc(ctx, func() { c.leaveSpare(main, n) })
	}
	c.mu.Unlock()
	if n.await(ctx) {
		return n
	}
	return main
}

func (c *cluster) leaveSpare(main, n *connection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.hedges--; n.hedges == 0 {
		n.fail(errors.New("no hedge needs it"))
		main.dropBypass(n)
	}
}

// dropBypass needs the cluster's mutex.
func (n *connection) dropBypass(bypass *connection) {
	switch bypass {
	case n.bypass:
		n.bypass = nil
	case n.spare:
		n.spare = nil
	}
}

// serveBypass is the life of a bypass. It takes no part in roll calls, and its failure says nothing about the node.
func (c *cluster) serveBypass(to *node, main, n *connection) {
	go n.run(&to.name, &c.settings)
	var d Description
	if a, _ := n.ask(main.life, cmdDescribe, flagDirect, nil, c.attemptTimeout); a != nil && d.decode(a) && c.admits(&d) {
		close(n.ready)
		select {
		case <-n.life.Done():
		case <-main.life.Done():
			n.fail(main.err) // constant since main failed
		}
		return
	}
	n.fail(errors.New("it is not known to be of this cluster")) // unless it has failed already
	sleep(main.life, longestPause)
	c.mu.Lock()
	defer c.mu.Unlock()
	main.dropBypass(n)
}

// admits says whether a node is known to be of the client's cluster.
func (c *cluster) admits(d *Description) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known.admits(d.identity())
}
