package apexkv

import "context"

const (
	checksAnAttempt = 6 // with the default attempt timeout, one check in 250 ms
	lagsAnAttempt   = 3 // and a node may lag for 500 ms
	idleFactor      = 4 // the pause is so many times as long while nothing happens in the group
)

// A lagCheck asks a group's leader now and then how far the group is, for all streams of that group. A node that is cut
// off does not know what it misses. So only this tells silence from a quiet key. The cluster's mutex guards it.
type lagCheck struct {
	streams map[*stream]bool
	end     context.CancelFunc
}

// progress is what a lagCheck reports to a stream.
type progress struct {
	before  uint64 // the stream's version before the leader was asked; the index cannot be lower
	index   uint64
	isKnown bool // whether the leader has answered
}

// checkLagOf sends reports to a stream until stop is called.
func (c *cluster) checkLagOf(s *stream) (stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	check := c.lagChecks[s.group]
	if check == nil {
		life, end := context.WithCancel(c.life)
		check = &lagCheck{map[*stream]bool{}, end}
		c.lagChecks[s.group] = check
		go c.runLagCheck(life, s.group, check)
	}
	check.streams[s] = true
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if delete(check.streams, s); len(check.streams) == 0 {
			check.end()
			delete(c.lagChecks, s.group)
		}
	}
}

func (c *cluster) runLagCheck(life context.Context, group uint64, check *lagCheck) {
	shortest := c.attemptTimeout / checksAnAttempt
	for pause, lastIndex := shortest, uint64(0); sleep(life, pause); {
		versions := c.versionsOf(check)
		index, err := c.readIndex(life, group)
		isIdle := err == nil && index == lastIndex
		for s, version := range versions {
			s.watch.mu.Lock()
			s.isCutOff = err != nil
			s.watch.mu.Unlock()
			offer(s.reports, progress{version, index, err == nil})
			isIdle = isIdle && version >= index
		}
		if pause, lastIndex = shortest, index; isIdle {
			pause *= idleFactor
		}
	}
}

func (c *cluster) versionsOf(check *lagCheck) map[*stream]uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	versions := map[*stream]uint64{}
	for s := range check.streams {
		s.watch.mu.Lock()
		versions[s] = s.place.version
		s.watch.mu.Unlock()
	}
	return versions
}

// readIndex asks a group's leader for a log index. Every write that was acknowledged before is at or below it.
func (c *cluster) readIndex(ctx context.Context, group uint64) (uint64, error) {
	k := &call{command: cmdReadIndex, payload: fields{}.u64(group)}
	return fetchFromGroup(ctx, c, group, k, func(a *answer) (uint64, bool) { return a.u64(), a.code == ansIndex })
}
