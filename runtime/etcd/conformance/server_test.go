// Package conformance runs Kubernetes' storage suite and etcd's robustness validator on ApexKV, or on etcd as the control.
package conformance

import (
	"bytes"
	"context"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.uber.org/zap"
)

var (
	apexProgram = flag.String("apex", "../../../apex", "the launcher of ApexKV")
	etcdProgram = flag.String("etcd", "", "an etcd program to test instead")
)

// server is one member on loopback.
type server struct {
	client, peer, data string
	command            []string
	process            *exec.Cmd
	log                bytes.Buffer
}

// emptyServers returns a source of empty stores. A JVM starts slowly, so ApexKV is reused.
func emptyServers(t *testing.T) func(*testing.T) *server {
	start := func(t *testing.T) *server {
		return startCluster(t, 1, "--election-timeout=150", "--heartbeat-interval=30")[0]
	}
	if *etcdProgram != "" {
		return start
	}
	shared := start(t)
	shared.connect(t) // the client port opens before the member serves
	return func(t *testing.T) *server {
		shared.recreateKeyspace(t)
		return shared
	}
}

func startCluster(t *testing.T, size int, flags ...string) (members []*server) {
	program := []string{*apexProgram, "as-etcd"}
	if *etcdProgram != "" {
		program = []string{*etcdProgram}
	}
	var peers []string
	addresses := freeAddresses(t, 2*size)
	for i := range size {
		members = append(members, &server{client: addresses[i], peer: addresses[size+i], data: t.TempDir()})
		peers = append(peers, fmt.Sprintf("m%d=http://%s", i, members[i].peer))
	}
	for i, s := range members {
		s.command = slices.Concat(program, flags, []string{
			fmt.Sprint("--name=m", i), "--data-dir=" + s.data, "--watch-progress-notify-interval=1s",
			"--listen-client-urls=http://" + s.client, "--advertise-client-urls=http://" + s.client,
			"--listen-peer-urls=http://" + s.peer, "--initial-advertise-peer-urls=http://" + s.peer,
			"--initial-cluster=" + strings.Join(peers, ","),
		})
		s.start(t)
		t.Cleanup(func() {
			s.kill()
			if t.Failed() {
				t.Log(s.log.String())
			}
		})
	}
	for _, s := range members {
		s.awaitPort(t)
	}
	return members
}

func (s *server) start(t *testing.T) {
	s.process = exec.Command(s.command[0], s.command[1:]...)
	s.process.Stdout, s.process.Stderr = &s.log, &s.log
	s.process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // a panic skips the cleanup
	require.NoError(t, s.process.Start())
}

func (s *server) kill() {
	s.process.Process.Kill()
	s.process.Wait()
}

func (s *server) awaitPort(t *testing.T) {
	await(t, func() bool {
		connection, err := net.Dial("tcp", s.client)
		return err == nil && connection.Close() == nil
	})
}

func freeAddresses(t *testing.T, count int) (addresses []string) {
	for range count {
		listener := listen(t)
		defer listener.Close()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses
}

// listen avoids ephemeral ports, which the system may give away before the server binds them.
func listen(t *testing.T) (listener net.Listener) {
	await(t, func() bool {
		listener, _ = net.Listen("tcp", fmt.Sprint("127.0.0.1:", 10_000+rand.N(20_000)))
		return listener != nil
	})
	return listener
}

func await(t *testing.T, holds func() bool) {
	t.Helper()
	require.Eventually(t, holds, 2*time.Minute, 20*time.Millisecond)
}

func (s *server) connect(t *testing.T) *kubernetes.Client {
	client, err := kubernetes.New(clientv3.Config{Endpoints: []string{s.client}, Logger: zap.NewNop()})
	require.NoError(t, err)
	t.Cleanup(func() { client.Close() })
	await(t, func() bool {
		_, err := client.KV.Get(context.Background(), "any")
		return err == nil
	})
	return client
}

// The codes and offsets of docs/reference/wire-protocol.md and history-format.md.
const (
	magic          = 0xA9ECBD10
	historyRead    = 0x4C
	historyWrite   = 0x4D
	errorAnswer    = 0x13
	listKeyspaces  = 0x01
	createKeyspace = 0x10
	dropKeyspace   = 0x11
	idBeforeName   = 32
)

func (s *server) recreateKeyspace(t *testing.T) {
	rows := s.send(t, historyRead, listKeyspaces, 0, "")
	name := bytes.Index(rows, []byte("\x00\x00\x00\x04etcd"))
	s.send(t, historyWrite, dropKeyspace, uint32(binary.BigEndian.Uint64(rows[name-idBeforeName:])), "")
	s.send(t, historyWrite, createKeyspace, 0, "etcd")
}

// send sends one clause to the node, and returns the payload of the answer.
func (s *server) send(t *testing.T, command, kind byte, keyspace uint32, key string) []byte {
	type header struct {
		Magic            uint32
		Command          byte
		_                [3]byte
		Length, Sequence uint32
	}
	type clause struct {
		Keyspace, Owner uint32
		Kind            byte
		_               [13]byte
		GraceMillis     uint64
		KeyLength       uint32
	}
	payload, err := binary.Append(nil, binary.BigEndian,
		clause{Keyspace: keyspace, Kind: kind, GraceMillis: 10_000, KeyLength: uint32(len(key))})
	require.NoError(t, err)
	payload = append(append(payload, key...), make([]byte, 8)...) // no end, and no body
	node, err := net.Dial("tcp", s.peer)
	require.NoError(t, err)
	defer node.Close()
	frame := header{Magic: magic, Command: command, Length: uint32(len(payload)), Sequence: 1}
	require.NoError(t, binary.Write(node, binary.BigEndian, frame))
	require.NoError(t, binary.Write(node, binary.BigEndian, payload))
	require.NoError(t, binary.Read(node, binary.BigEndian, &frame))
	answer, err := io.ReadAll(io.LimitReader(node, int64(frame.Length)))
	require.NoError(t, err)
	require.True(t, frame.Command != errorAnswer && answer[0] == 0, "the node answers %q", answer)
	return answer
}
