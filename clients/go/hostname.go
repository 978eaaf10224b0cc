package apexkv

import (
	"context"
	"errors"
	"net"
	"sync"
)

// A hostName remembers where it led. A name server that is down must not make a running node unreachable.
type hostName struct {
	mu           sync.Mutex
	last         string // "ip:port" of the last connection
	isUnanswered bool   // the last look-up has failed, or has not ended in time
}

// dial connects by name, or to the last address if the look-up fails. After such a look-up, that address comes first.
func (h *hostName) dial(ctx context.Context, dialer *net.Dialer, address string) (net.Conn, error) {
	h.mu.Lock()
	last, skipsLookUp := h.last, h.isUnanswered && h.last != ""
	h.isUnanswered = !skipsLookUp
	h.mu.Unlock()
	if skipsLookUp {
		return dialer.DialContext(ctx, "tcp", last)
	}
	socket, err := dialer.DialContext(ctx, "tcp", address)
	var lookUp *net.DNSError
	if errors.As(err, &lookUp) && last != "" {
		return dialer.DialContext(ctx, "tcp", last)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isUnanswered = lookUp != nil; err == nil {
		h.last = socket.RemoteAddr().String()
	}
	return socket, err
}
