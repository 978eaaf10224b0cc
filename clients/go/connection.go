package apexkv

import (
	"bufio"
	"container/list"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

const (
	busyRequests      = 8                      // a connection is busy with this many in flight
	busyAge           = 100 * time.Millisecond // or with an older request than this
	minBytesPerSecond = 64 << 10               // slower watch frames do not keep an unanswered request's connection open
)

const unanswered = "it has not answered yet"

// A connection is one socket to a node. One goroutine writes it and another reads it, so no sender ever waits.
//
// It fails if it leaves a request unanswered for too long. So every sending ends: with an answer, or with the connection.
type connection struct {
	address string
	ready   chan struct{} // closed when a node of the right cluster has answered
	cluster clusterID     // of that node; set before ready is closed
	life    context.Context
	end     context.CancelFunc
	filled  signal // there are unsent bytes

	// See cluster.bypass. The cluster's mutex guards these.
	bypass, spare *connection
	hedges        int // that use this spare

	mu        sync.Mutex
	err       error // why its life has ended
	unsent    fields
	sequence  uint32
	exchanges map[uint32]*exchange // by sequence
	awaited   list.List            // the exchanges that have no answer yet, the oldest first
	silence   *time.Timer          // for the oldest of them
	overdueAt time.Time            // when silence fires
}

// An exchange is a request whose answers are awaited.
type exchange struct {
	receive  func(*answer)   // runs on the reading goroutine, and so holds up all later answers
	place    *list.Element   // among the awaited; nil after the first answer
	isWatch  bool            // further answers follow, until forget
	ended    <-chan struct{} // closed when nobody waits for it any more
	sentAt   time.Time
	patience time.Duration
}

func newConnection(address string) *connection {
	n := &connection{address: address, ready: make(chan struct{}), filled: newSignal(), exchanges: map[uint32]*exchange{}}
	n.life, n.end = context.WithCancel(context.Background())
	return n
}

// run connects, and sends and receives until the connection fails.
func (n *connection) run(name *hostName, s *settings) {
	socket, err := name.dial(n.life, s.dialer(), n.address)
	if err != nil {
		n.fail(err)
		return
	}
	stream := secured(socket, n.address, s.tls)
	go func() { n.fail(n.read(stream)) }()
	go func() { n.fail(n.write(stream, s.login)) }()
	<-n.life.Done()
	socket.Close()
}

func (n *connection) write(socket net.Conn, login fields) error {
	if _, err := socket.Write(login); err != nil {
		return err
	}
	for {
		select {
		case <-n.filled:
		case <-n.life.Done():
			return n.life.Err()
		}
		n.mu.Lock()
		data := n.unsent
		n.unsent = nil
		n.mu.Unlock()
		if _, err := socket.Write(data); err != nil {
			return err
		}
	}
}

func (n *connection) read(socket net.Conn) error {
	source := &progressReader{socket: socket, connection: n}
	in := bufio.NewReaderSize(source, 64<<10)
	for {
		a, err := source.next(in)
		if err == io.EOF {
			return errors.New("it closed the connection")
		} else if err != nil {
			return err
		} else if a.code == ansError && a.sequence == 0 { // why the node closes the connection
			return errors.New(a.str())
		}
		if a.code == ansProgress {
			n.progressed()
		} else if e := n.exchangeOf(a); e != nil {
			e.receive(a)
		}
	}
}

// A progressReader tells its connection when a read has ended inside a frame.
type progressReader struct {
	socket     net.Conn
	connection *connection
	isInFrame  bool
}

func (r *progressReader) Read(into []byte) (int, error) {
	if r.isInFrame {
		r.connection.progressed()
	}
	return r.socket.Read(into)
}

// next reads an answer through a buffer of this reader.
func (r *progressReader) next(in *bufio.Reader) (*answer, error) {
	r.isInFrame = false
	if _, err := in.Peek(1); err != nil {
		return nil, err
	}
	r.isInFrame = true
	return readAnswer(in)
}

// progressed notes that a frame is on its way. The oldest request may wait for it, so its patience begins now.
func (n *connection) progressed() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if oldest := n.awaited.Front(); oldest != nil && !isClosed(oldest.Value.(*exchange).ended) {
		n.timeOldest()
	}
}

// exchangeOf is nil if nobody awaits this answer.
func (n *connection) exchangeOf(a *answer) *exchange {
	n.mu.Lock()
	defer n.mu.Unlock()
	if a.isFurther {
		n.extendOldest(len(a.data))
	}
	e := n.exchanges[a.sequence]
	switch {
	case e == nil:
		return nil
	case a.isFurther && e.isWatch:
		return e
	case a.isFurther || e.place == nil:
		return nil
	}
	wasOldest := e.place == n.awaited.Front()
	n.awaited.Remove(e.place)
	e.place = nil
	if wasOldest {
		n.timeOldest()
	}
	if !e.isWatch {
		delete(n.exchanges, a.sequence)
	}
	return e
}

// timeOldest begins the patience of the oldest request. Until now it may only have waited behind others.
// One that has ended gets no more time: a queue of those would grow for ever.
func (n *connection) timeOldest() {
	if n.silence != nil {
		n.silence.Stop()
	}
	if n.awaited.Len() == 0 {
		return
	}
	oldest := n.awaited.Front().Value.(*exchange)
	patience := oldest.patience
	select {
	case <-oldest.ended:
		patience -= time.Since(oldest.sentAt)
	default:
	}
	n.overdueAt = time.Now().Add(patience)
	n.silence = time.AfterFunc(patience, func() { n.fail(errors.New("it left a request unanswered for too long")) })
}

// extendOldest gives the oldest request more time, even if it has ended: its answer may be queued behind a watch frame.
func (n *connection) extendOldest(payloadBytes int) {
	if n.awaited.Len() == 0 {
		return
	}
	n.overdueAt = n.overdueAt.Add(time.Duration(payloadBytes) * time.Second / minBytesPerSecond)
	if limit := time.Now().Add(n.awaited.Front().Value.(*exchange).patience); n.overdueAt.After(limit) {
		n.overdueAt = limit
	}
	n.silence.Reset(time.Until(n.overdueAt))
}

// send returns the sequence of the frame, or 0 if the connection had failed and nothing was sent.
func (n *connection) send(cmd command, flags byte, payload fields, e *exchange) uint32 {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.err != nil {
		return 0
	}
	n.sequence++
	for n.sequence == 0 || n.exchanges[n.sequence] != nil { // a watch can outlive 2^32 requests
		n.sequence++
	}
	n.exchanges[n.sequence] = e
	e.place, e.isWatch, e.sentAt = n.awaited.PushBack(e), cmd == cmdWatch, time.Now()
	if n.awaited.Len() == 1 {
		n.timeOldest()
	}
	if len(payload) > longRequestBytes {
		flags |= flagProgress
	}
	n.unsent = n.unsent.frame(cmd, flags, n.sequence, payload)
	n.filled.raise()
	return n.sequence
}

// ask sends a request and waits. There is no answer if the context or the connection ends first.
func (n *connection) ask(
	ctx context.Context, cmd command, flags byte, payload fields, patience time.Duration,
) (a *answer, sent bool) {
	answered := make(chan *answer, 1)
	e := &exchange{receive: func(a *answer) { answered <- a }, ended: ctx.Done(), patience: patience}
	if n.send(cmd, flags, payload, e) == 0 {
		return nil, false
	}
	select {
	case a = <-answered:
	case <-n.life.Done():
	case <-ctx.Done():
	}
	if len(answered) > 0 { // it came just before the end
		a = <-answered
	}
	return a, true
}

// forget drops the further answers of a watch.
func (n *connection) forget(sequence uint32) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if e := n.exchanges[sequence]; e != nil && e.place != nil {
		e.isWatch = false // its first answer is still due
	} else {
		delete(n.exchanges, sequence)
	}
}

// isBusy says whether a renewal could queue here: behind many requests, a slow request, or a watch backlog.
func (n *connection) isBusy() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	oldest := n.awaited.Front()
	isSlow := oldest != nil && time.Since(oldest.Value.(*exchange).sentAt) > busyAge
	hasWatches := len(n.exchanges) > n.awaited.Len() // only a watch stays after its first answer
	return n.awaited.Len() >= busyRequests || isSlow || hasWatches
}

// await says whether the connection became ready.
func (n *connection) await(ctx context.Context) bool {
	select {
	case <-n.ready:
		return true
	case <-n.life.Done():
	case <-ctx.Done():
	}
	return false
}

// fail ends the connection. Only the first reason counts.
func (n *connection) fail(reason error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.err != nil {
		return
	}
	n.err = reason
	n.awaited.Init()
	n.timeOldest()
	n.exchanges, n.unsent = nil, nil
	n.end()
}

func (n *connection) misfit(a *answer) {
	n.fail(fmt.Errorf("it gave an answer that does not fit: 0x%x", a.code))
}

// trouble tells why an answer has not come.
func (n *connection) trouble() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.err != nil:
		return n.address + ": " + n.err.Error()
	case isClosed(n.ready):
		return n.address + ": " + unanswered
	}
	return n.address + ": it is not connected yet"
}
