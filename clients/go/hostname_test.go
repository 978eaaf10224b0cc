package apexkv

import (
	"context"
	"errors"
	"net"
	"testing"
)

func TestALookUpThatFailsKeepsTheLastAddress(t *testing.T) {
	node := must(net.Listen("tcp", "127.0.0.1:0"))
	defer node.Close()
	down := func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("it is down") }
	dialer := &net.Dialer{Resolver: &net.Resolver{PreferGo: true, Dial: down}}
	var name hostName
	if _, err := name.dial(background, dialer, "apex.test:1"); err == nil {
		t.Fatal("a name was found without a name server")
	}
	for _, address := range []string{node.Addr().String(), "apex.test:1", "apex.test:1", "apex.test:1"} {
		must(name.dial(background, dialer, address)).Close()
	}
}
