package apexkv

import (
	"errors"
	"testing"
)

func TestASecretNeedsTLSOrASeedOnLoopback(t *testing.T) {
	const remote = "192.0.2.1:7001"
	if _, err := New(remote, WithToken("t")); !errors.Is(err, ErrInvalid) {
		t.Errorf("a token without TLS: %v", err)
	}
	must(New(remote, WithToken("t"), WithTLS(nil))).Close()
	must(New(remote, WithToken("t"), WithAllowPlainText())).Close()
	must(New(remote+",localhost:1", WithToken("t"))).Close()
}

func TestASecretGoesToNoLearnedAddressBeyondLoopback(t *testing.T) {
	client := must(New("127.0.0.1:1", WithPassword("u", "p")))
	defer client.Close()
	learned := newConnection("192.0.2.1:7001")
	learned.run(new(hostName), &client.cluster.settings)
	if !errors.Is(learned.err, errBeyondLoopback) {
		t.Error(learned.err)
	}
}
