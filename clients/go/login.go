package apexkv

import "strings"

// WithToken makes the client log in with a token. Nodes take a secret only with TLS, or on loopback.
func WithToken(token string) Option {
	return WithPassword("", strings.TrimSpace(token))
}

// WithPassword makes it log in with a password instead. A node needs about a second to check that for the first time.
func WithPassword(user, password string) Option {
	// With sequence 0, a success gets no answer.
	login := fields(nil).frame(cmdAuth, flagDirect, 0, fields(nil).str(user).str(password))
	return func(s *settings) { s.login = login }
}
