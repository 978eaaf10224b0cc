package apexkv

import (
	"context"
	"time"
)

const (
	sessionWindow = 1024 // writes of one group that may be unanswered at a time
	minLimit      = 64   // the smallest congestion window
	sessionBytes  = 33   // what COMMAND puts before an operation

	shortResultsBytes = 2048        // the quota of cached results has space for this much in every session
	pinningTime       = time.Second // a session that pins longer results is closed if no write follows
)

// A session numbers the writes of one group. A write keeps its number however often it is sent, and the group remembers
// its answer. So it is applied once (Raft, section 8). The cluster's mutex guards a session.
type session struct {
	id         uint64
	window     uint64
	limit      uint64 // the congestion window: how much of the window it uses now
	timeToLive time.Duration
	usedAt     time.Time // no later than the last use that the group noticed
	lowest     uint64    // no answer below this number is awaited
	next       uint64
	settled    map[uint64]bool // numbers above lowest whose answers are not awaited either
	room       signal

	cachedBytes int         // at least those of the received results that the group still caches
	pinning     *time.Timer // nil until it first pins results
}

func (s *session) decode(a *answer) bool {
	s.id, s.window, _ = a.u64(), uint64(a.u32()), a.u32()
	s.timeToLive = time.Duration(a.u64()) * time.Millisecond
	if s.window > sessionWindow {
		s.window = sessionWindow
	}
	s.limit = s.window
	return a.code == ansSession && a.isDone() && s.id > 0 && s.window > 0 && s.timeToLive > 0
}

// isStale says whether the session was unused for so long that the group may end it soon.
func (s *session) isStale() bool {
	return s.lowest == s.next && time.Since(s.usedAt) >= s.timeToLive/2
}

// pinsResults says whether the group caches long results that no pending write will confirm.
func (s *session) pinsResults() bool { return s.lowest == s.next && s.cachedBytes > shortResultsBytes }

// adaptLimit keeps slow writes from being replaced. So a backlog waits in the client, and not in the socket ahead of
// renewals.
func (s *session) adaptLimit(wasSlow bool) {
	if !wasSlow && s.limit < s.window {
		s.limit++
	}
	for wasSlow && s.limit > minLimit && s.limit > s.next-s.lowest {
		s.limit--
	}
}

// enrol gives a write the next number of its group's session. It opens a session, or waits for room, if it must.
func (c *cluster) enrol(ctx context.Context, k *call) error {
	if !k.group.writers.enter(ctx) {
		return interrupted(ctx, "it waited for a session")
	}
	defer k.group.writers.leave()
	for {
		s, err := c.sessionOf(ctx, k.group)
		if err != nil || c.number(k, s) {
			return err
		}
		select {
		case <-s.room:
		case <-ctx.Done():
			return interrupted(ctx, "it waited for the answers to earlier writes")
		}
	}
}

func (c *cluster) sessionOf(ctx context.Context, g *group) (*session, error) {
	c.mu.Lock()
	s := g.session
	isGood := s != nil && !s.isStale()
	c.mu.Unlock()
	if isGood {
		return s, nil
	}
	return c.openSession(ctx, g)
}

// openSession may be sent several times: an extra session expires by itself.
func (c *cluster) openSession(ctx context.Context, g *group) (*session, error) {
	s := &session{lowest: 1, next: 1, settled: map[uint64]bool{}, room: newSignal(), usedAt: time.Now()}
	payload := fields{}.u64(g.number).u32(sessionWindow).u32(0)
	if err := c.pursue(ctx, &call{command: cmdOpenSession, payload: payload, group: g, decode: s.decode}); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	g.session = s
	return s, nil
}

// number says whether the session had room for the write.
func (c *cluster) number(k *call, s *session) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.next-s.lowest >= s.limit {
		return false
	}
	if s.lowest == s.next {
		s.cachedBytes = 0 // it confirms all earlier results
	}
	k.session, k.number, k.numberedAt = s, s.next, time.Now()
	s.next++
	return true
}

// underSession is the payload of COMMAND for a write that has a number.
func (c *cluster) underSession(k *call) fields {
	c.mu.Lock()
	lowest := k.session.lowest
	c.mu.Unlock()
	head := make(fields, 0, sessionBytes+len(k.payload)).u64(k.group.number).u64(k.session.id).u64(k.number).u64(lowest)
	return append(head.u8(byte(k.command)), k.payload...)
}

// settle takes a write out of its session, if it is in one. It is never sent under that number again.
func (c *cluster) settle(k *call) {
	s := k.session
	if s == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if k.isAnswered && k.numberedAt.After(s.usedAt) {
		s.usedAt = k.numberedAt
	}
	for s.settled[k.number] = true; s.settled[s.lowest]; s.lowest++ {
		delete(s.settled, s.lowest)
	}
	s.adaptLimit(k.inDoubt || time.Since(k.numberedAt) > c.attemptTimeout/2)
	k.session = nil
	s.room.raise()
	if s.cachedBytes += k.answerBytes; !s.pinsResults() {
		return
	}
	if g := k.group; s.pinning == nil {
		s.pinning = time.AfterFunc(pinningTime, func() { c.closeIfPinning(g, s) })
	} else {
		s.pinning.Reset(pinningTime)
	}
}

func (c *cluster) closeIfPinning(g *group, s *session) {
	if !g.writers.enter(c.life) { // a write that is inside may have chosen the session already
		return
	}
	c.mu.Lock()
	isPinning := g.session == s && s.pinsResults()
	if isPinning {
		g.session = nil
	}
	c.mu.Unlock()
	g.writers.leave()
	if isPinning {
		decode := func(a *answer) bool { return a.code == ansOK && a.isDone() }
		closing := &call{command: cmdCloseSession, payload: fields{}.u64(g.number).u64(s.id), group: g, decode: decode}
		_ = c.do(c.life, closing) // if it fails, the session expires by itself
	}
}

// sessionExpired makes the next write open a new session. Other writes under the old one will hear the same.
func (c *cluster) sessionExpired(k *call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k.group.session == k.session {
		k.group.session = nil
	}
}
