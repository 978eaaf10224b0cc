package apexkv

import (
	"context"
	"errors"
)

// bypass returns the connection for a renewal, which must not wait behind other requests. While main is busy, that is a
// second connection to the same address. It connects at its first use and ends with main. If it cannot be opened, main
// takes the renewal.
func (c *cluster) bypass(ctx context.Context, to *node, main *connection) *connection {
	if !main.isBusy() {
		return main
	}
	c.mu.Lock()
	n := main.bypass
	if n == nil || isClosed(n.ready) && n.life.Err() != nil {
		n = newConnection(to.address)
		main.bypass = n
		go c.serveBypass(to, main, n)
	}
	c.mu.Unlock()
	if n.await(ctx) {
		return n
	}
	return main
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
	main.bypass = nil
}

// admits says whether a node is known to be of the client's cluster.
func (c *cluster) admits(d *Description) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known.admits(d.identity())
}
