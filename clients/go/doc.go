// Package apexkv is a client of ApexKV, a distributed, linearizable key-value store.
//
//	client, err := apexkv.New("127.0.0.1:7001")
//	if err != nil {
//		return err
//	}
//	defer client.Close()
//	err = client.Put("greeting", "hello")
//	value, err := client.Get("greeting") // "hello"
//
// Any number of goroutines may share a client. Their requests are pipelined, and have no order among each other.
//
// Keys have 1 to 4,096 bytes, and values at most 1 MiB. Both are strings, and may hold any bytes.
//
// # Contexts
//
// A method that waits takes a context first. The client retries a request until the context ends. If the context has no
// deadline, the client's timeout applies. Get, Put, Del, CompareAndSet and Metrics are short forms without a context:
// see GetContext and the others.
//
// # Outcomes
//
// A write that the client sends again is applied only once. A request without a definite answer ends with a
// [*FailedError] (not applied) or an [*UnknownOutcomeError] (perhaps applied).
//
// # Groups
//
// Each key belongs to one Raft group. A lease, a transaction and a fenced write stay within one group,
// unless the cluster allows cross-partition transactions. Keys with the same
// part in braces, such as "{cart}:items" and "{cart}:total", are always in the same group.
package apexkv

// A map of the code, from the bottom up:
//
//	wire.go, description.go  the bytes of frames
//	connection.go            one socket with pipelined requests
//	cluster.go, routing.go   what is known of nodes and groups, and which node gets a request
//	session.go               the numbers that make a repeated write safe
//	call.go                  one request with all its tries, on the goroutine of its caller
//
// All other files build the public operations from calls. Only stream.go also uses connections directly.
