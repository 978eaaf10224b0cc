package apexkv

import (
	"context"
	"strings"
	"time"
)

// A stream gets the changes of one group for one watch, on a goroutine of its own. They come from one node at a time, and
// after any trouble from the next one, exactly from where they ended.
//
// A round asks each node once, until one serves the watch. If none does and one has said that the history is gone, the
// watch ends. Otherwise another round follows.
type stream struct {
	watch    *Watch
	group    uint64
	taken    signal        // the reader has taken an event
	reports  chan progress // from the lag check
	hasBegun bool

	// The watch's mutex guards these. Only the stream writes its place.
	place        place // behind the last change that came
	waitingBytes int   // of its events that the reader has not taken
	isCutOff     bool  // the leader has left the last lag check unanswered; the lag check writes it

	tried     map[string]bool // the addresses of this round
	goneFloor *uint64         // the lowest floor that a node has told in this round
	failures  int             // since a node was last of use
}

func newStream(w *Watch, group uint64, start place) *stream {
	return &stream{
		watch: w, group: group, place: start,
		taken: newSignal(), reports: make(chan progress, 1), tried: map[string]bool{},
	}
}

// run returns why the watch must end; nil if it has ended already.
func (s *stream) run() error {
	c, life := s.watch.cluster, s.watch.life
	if s.watch.request.isFromNow() {
		s.findNow()
	}
	defer c.checkLagOf(s)()
	for left := ""; life.Err() == nil; {
		address, rest := c.nextReplica(s.group, s.tried, left)
		switch {
		case address != "":
			if address == left {
				rest += s.backoff()
			}
			if !sleep(life, rest) {
				return nil
			}
			if err := s.visit(c.connectTo(address)); err != nil {
				return err
			}
			left = address
		case s.goneFloor != nil:
			const why = "nodes keep only recent changes, while a group is watched; those of group %d begin after version %d"
			return historyGone(s.group, *s.goneFloor, why, s.group, *s.goneFloor)
		default:
			if message, isLockout := c.refusedLogin(); isLockout {
				return &FailedError{Message: message}
			}
			s.tried = map[string]bool{}
			sleep(life, s.backoff())
			c.refresh(life)
		}
	}
	return nil
}

// findNow asks the leader for the present version, until it answers or the watch ends.
func (s *stream) findNow() {
	for {
		index, err := s.watch.cluster.readIndex(s.watch.life, s.group)
		if err == nil {
			s.reach(place{index, 0})
			return
		}
		s.note(err.Error())
		if !sleep(s.watch.life, s.backoff()) {
			return
		}
	}
}

func (s *stream) backoff() time.Duration {
	s.failures++
	return backoff(s.failures)
}

func (s *stream) note(trouble string) { s.watch.update(func() { s.watch.trouble = trouble }) }
func (s *stream) reach(p place)       { s.watch.update(func() { s.place = p }) }

// endRound: a node has proved to be of use. To take the watch is not enough, because it may be cut off.
func (s *stream) endRound() {
	for address := range s.tried {
		delete(s.tried, address)
	}
	s.goneFloor, s.failures = nil, 0
}

// roomBytes is how much of the window the reader has left free.
func (s *stream) roomBytes() int {
	s.watch.mu.Lock()
	defer s.watch.mu.Unlock()
	return s.watch.request.windowBytes - smaller(s.waitingBytes, s.watch.request.windowBytes)
}

// A visit is what a stream has on one connection.
type visit struct {
	*stream
	connection  *connection
	receive     func(*answer)
	sequence    uint32 // of the WATCH
	isAsking    bool   // WATCH or WATCH_MORE has no answer yet
	isTaken     bool   // the node has taken the watch
	isUseless   bool   // the node lags or lacks the history
	creditBytes int
	partial     []byte // the beginning of a change
	repeats     int    // changes of the first version that came from an earlier node

	// How far the node has applied the log, and how far it must have soon.
	applied   uint64
	owed      uint64
	owedSince time.Time
}

// visit takes changes from one node until there is trouble. It returns an error only if the watch must end.
func (s *stream) visit(n *connection) error {
	life, leave := context.WithCancel(s.watch.life)
	defer leave()
	s.tried[n.address] = true
	if !n.await(life) {
		s.note(n.trouble())
		return nil
	}
	if n.cluster != s.watch.id {
		return historyGone(s.group, 0, "the cluster was created anew")
	}

	// The visit waits only in the select below, so the reader of the connection never waits long for it.
	answers := make(chan *answer)
	v := &visit{stream: s, connection: n, repeats: s.place.seen, receive: func(a *answer) {
		select {
		case answers <- a:
		case <-life.Done():
		}
	}}
	v.begin()
	defer v.leave()
	for {
		select {
		case a := <-answers:
			trouble := v.answered(a)
			if message := strings.TrimPrefix(trouble, n.address+": "); strings.HasPrefix(message, "REFUSED: not allowed") {
				return &FailedError{Message: message}
			}
			if trouble != "" {
				s.note(trouble)
				return nil
			}
		case report := <-s.reports:
			if err := v.check(report); err != nil {
				return err
			}
		case <-s.taken:
		case <-n.life.Done():
			s.note(n.trouble())
			return nil
		case <-life.Done():
			return nil
		}
		if s.roomBytes()-v.creditBytes >= s.watch.request.windowBytes/2 {
			v.askForMore()
		}
	}
}

func (v *visit) send(cmd command, payload fields) uint32 {
	v.isAsking = true
	return v.connection.send(cmd, flagDirect, payload, &exchange{receive: v.receive, patience: v.watch.cluster.attemptTimeout})
}

func (v *visit) begin() {
	request := v.watch.request
	options := request.options
	if request.isFromNow() && !v.hasBegun {
		options |= optionFromNow
	}
	if request.token != 0 {
		options |= optionTicket
	}
	v.creditBytes = v.roomBytes()
	payload := fields{}.u64(v.group).u64(v.place.version).u32(uint32(v.creditBytes)).u8(options).str(request.key)
	if request.token != 0 {
		payload = payload.u64(request.token)
	}
	v.sequence = v.send(cmdWatch, payload)
}

// leave frees the watch on the node. A node that took it and was of use may be asked again in this round.
func (v *visit) leave() {
	v.connection.forget(v.sequence)
	v.send(cmdUnwatch, fields{}.u32(v.sequence))
	v.tried[v.connection.address] = !v.isTaken || v.isUseless
}

// askForMore gives the node all credit that is free, perhaps none. The answer tells its progress.
func (v *visit) askForMore() {
	if v.isAsking {
		return
	}
	room := v.roomBytes()
	more := room - smaller(room, v.creditBytes)
	v.creditBytes += more
	v.send(cmdWatchMore, fields{}.u32(v.sequence).u32(uint32(more)))
}

// check asks the node for its progress if the stream is behind the leader. So its place also moves while its keys are
// quiet, and stays within the history.
func (v *visit) check(p progress) error {
	switch {
	case p.isKnown && p.index < p.before:
		const why = "version %d is not of this cluster: group %d is only at %d"
		return historyGone(v.group, p.index, why, p.before, v.group, p.index)
	case !p.isKnown || v.place.version < p.index:
		if !v.owes() {
			v.owed, v.owedSince = p.index, time.Now()
		}
		v.askForMore()
	case v.isTaken:
		v.endRound()
	}
	return nil
}

func (v *visit) owes() bool { return v.applied < v.owed && v.place.version < v.owed }

// answered returns why the node must be left, or nothing.
func (v *visit) answered(a *answer) (trouble string) {
	address := v.connection.address
	if a.code == ansError {
		return address + ": " + a.str()
	}
	group, complete, last := a.u64(), a.u64(), a.u64() // the last one is the floor, or what the node has applied
	fits := !a.short && group == v.group && (v.isTaken || !a.isFurther)
	if fits && a.code == ansHistoryGone {
		if v.isUseless = true; v.goneFloor == nil || last < *v.goneFloor {
			v.goneFloor = &last
		}
		return address + " lacks the history"
	}
	if !fits || a.code != ansChanges || !v.takeChanges(a.data, complete) {
		v.connection.misfit(a)
		return v.connection.trouble()
	}
	v.applied = last
	if a.isFurther {
		return ""
	}
	v.isAsking = false
	if v.isTaken && v.owes() && time.Since(v.owedSince) > v.watch.cluster.attemptTimeout/lagsAnAttempt {
		v.isUseless = true
		return address + " lags behind the leader"
	}
	v.isTaken = true
	if !v.hasBegun {
		v.hasBegun = true
		v.watch.update(func() { v.watch.unbegun-- })
	}
	return ""
}

// takeChanges says whether the bytes go on with the changes as the protocol demands.
func (v *visit) takeChanges(data []byte, complete uint64) bool {
	if v.creditBytes -= len(data); v.creditBytes < 0 {
		return false
	}
	v.partial = append(v.partial, data...)
	for len(v.partial) > 0 {
		event, bytes, ok := nextEvent(v.partial, v.watch.request.options&optionPrevious != 0)
		if ok && bytes == 0 {
			break
		}
		if !ok || !v.isTaken || event.Version <= v.place.version {
			return false
		}
		v.partial = v.partial[bytes:]
		if v.repeats > 0 && event.Version == v.place.version+1 {
			v.repeats--
		} else {
			v.deliver(event, bytes)
		}
	}
	if len(v.partial) == 0 {
		v.partial = nil // frees the bytes of a long change
	}
	if complete > v.place.version {
		v.repeats = 0
		v.reach(place{complete, 0})
		v.endRound()
	}
	return true
}

func (v *visit) deliver(event WatchEvent, bytes int) {
	event.Group, v.repeats = v.group, 0
	v.endRound()
	v.watch.update(func() {
		v.watch.waiting = append(v.watch.waiting, waitingEvent{event, v.stream, v.place, bytes})
		v.place = v.place.behind(event.Version)
		v.waitingBytes += bytes
	})
}
