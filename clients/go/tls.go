package apexkv

import (
	"crypto/tls"
	"net"
)

// WithTLS makes the client connect with TLS 1.3 only. Unless config has a ServerName, a node's certificate must be for the
// host that was dialled. A nil config trusts the system's authorities.
func WithTLS(config *tls.Config) Option {
	own := &tls.Config{}
	if config != nil {
		own = config.Clone()
	}
	own.MinVersion = tls.VersionTLS13
	return func(s *settings) { s.tls = own }
}

// secured is the socket itself if there is no config. The handshake comes with the first use.
func secured(socket net.Conn, address string, config *tls.Config) net.Conn {
	if config == nil {
		return socket
	}
	if config.ServerName == "" {
		config = config.Clone()
		config.ServerName, _, _ = net.SplitHostPort(address)
	}
	return tls.Client(socket, config)
}
