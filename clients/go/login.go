package apexkv

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
)

var errBeyondLoopback = errors.New(
	"a token or password is not sent without TLS beyond loopback; add WithTLS, or accept the risk with WithAllowPlainText")

// WithToken makes the client log in with a token. Without WithTLS, it then connects only to loopback addresses.
func WithToken(token string) Option {
	return WithPassword("", strings.TrimSpace(token))
}

// WithPassword makes it log in with a password instead. A node needs about a second to check that for the first time.
func WithPassword(user, password string) Option {
	// With sequence 0, a success gets no answer.
	login := fields(nil).frame(cmdAuth, flagDirect, 0, fields(nil).str(user).str(password))
	return func(s *settings) { s.login = login }
}

// WithAllowPlainText makes the client send its secret without TLS also beyond loopback, as to a proxy that adds TLS.
func WithAllowPlainText() Option {
	return func(s *settings) { s.allowsPlainText = true }
}

func (s *settings) isLoopbackOnly() bool {
	return len(s.login) > 0 && s.tls == nil && !s.allowsPlainText
}

// dialer checks each address that a name resolves to, before it connects.
func (s *settings) dialer() *net.Dialer {
	if !s.isLoopbackOnly() {
		return new(net.Dialer)
	}
	return &net.Dialer{Control: func(_, address string, _ syscall.RawConn) error {
		if target, err := netip.ParseAddrPort(address); err != nil || !target.Addr().IsLoopback() {
			return errBeyondLoopback
		}
		return nil
	}}
}

// mayBeLoopback is also true for a name that has no address yet.
func (s *settings) mayBeLoopback(seed string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), s.attemptTimeout)
	defer cancel()
	host, _, _ := net.SplitHostPort(seed)
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	return err != nil || slices.ContainsFunc(found, netip.Addr.IsLoopback)
}
