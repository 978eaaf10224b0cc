package apexkv

import "context"

const (
	maxNameBytes      = 32
	maxQuorumKeyBytes = 4090

	stampedFound  = 1
	stampedSloppy = 2
)

// A QuorumKeyspace is not linearizable. Keys have 1 to 4,090 bytes.
//
// A write that may have been applied is never sent again: it ends with an UnknownOutcomeError.
type QuorumKeyspace struct {
	client *Client
	name   string
}

// A WriteStamp orders the writes of a key. The one with the higher stamp wins.
type WriteStamp struct {
	Time   uint64 // Unix milliseconds × 65,536 + a count
	Origin uint32 // decides between equal times
}

// Stamped is an answer of a quorum keyspace.
type Stamped struct {
	Stamp  WriteStamp // of this write, or of the one that this read has found
	Sloppy bool       // there was no quorum of copies, so the keyspace's promises do not hold
	Found  bool       // a read has found a value
	Value  string
}

// Keyspace returns a quorum keyspace, which uses this client's connections. If the client is fenced, its requests end
// with ErrInvalid.
func (c *Client) Keyspace(name string) *QuorumKeyspace {
	return &QuorumKeyspace{c, name}
}

// Get returns the value of a key, or ErrNotFound.
func (s *QuorumKeyspace) Get(ctx context.Context, key string) (string, error) {
	stamped, err := s.GetStamped(ctx, key)
	if err == nil && !stamped.Found {
		return "", ErrNotFound
	}
	return stamped.Value, err
}

// GetStamped returns the value of a key with its stamp. An absent key is no error, because that answer may be sloppy too.
func (s *QuorumKeyspace) GetStamped(ctx context.Context, key string) (Stamped, error) {
	return s.do(ctx, cmdGet, key, nil)
}

// Put sets a key to a value, unless it has a write with a higher stamp.
func (s *QuorumKeyspace) Put(ctx context.Context, key, value string) (Stamped, error) {
	if err := checkValue(value); err != nil {
		return Stamped{}, err
	}
	return s.do(ctx, cmdPut, key, fields{}.str(value))
}

// Del removes a key, unless it has a write with a higher stamp. It does not tell whether the key had a value.
func (s *QuorumKeyspace) Del(ctx context.Context, key string) (Stamped, error) {
	return s.do(ctx, cmdDel, key, nil)
}

// Scan reads keys in their order, like Client.Scan. Each key is read as Get reads it, but never sloppily. Its Version and
// Created are the Time and the Origin of its stamp. The scan fails if a partition has too few copies.
func (s *QuorumKeyspace) Scan(ctx context.Context, scan Scan) *Scanner {
	return &Scanner{source: oneGroup{s}, ctx: ctx, scan: scan}
}

// Keys is Scan without values and stamps.
func (s *QuorumKeyspace) Keys(ctx context.Context, scan Scan) *Scanner {
	scan.KeysOnly = true
	return s.Scan(ctx, scan)
}

// ScanPage reads the first keys of a scan. Scan.After tells how to go on.
func (s *QuorumKeyspace) ScanPage(ctx context.Context, scan Scan) (Page, error) {
	if err := firstError(s.check(), scan.check()); err != nil {
		return Page{}, err
	}
	payload, read := pageRequest(fields{}.str(s.name).u8(byte(cmdScan)), 0, scan)
	// All pages go to one node.
	return fetch(ctx, s.client.cluster, &call{command: cmdInKeyspace, payload: payload, quorumKey: s.name}, read)
}

// oneGroup gives a Scanner the pages of a keyspace.
type oneGroup struct{ keyspace *QuorumKeyspace }

func (oneGroup) Groups(_ context.Context, scan Scan) ([]uint64, error) {
	return []uint64{0}, scan.check()
}

func (g oneGroup) ScanPage(ctx context.Context, _ uint64, scan Scan) (Page, error) {
	return g.keyspace.ScanPage(ctx, scan)
}

func (s *QuorumKeyspace) check() error {
	if len(s.client.fences) > 0 {
		return invalid("a quorum keyspace can't check a fencing token; use the client that is not fenced")
	}
	return checkLength("a keyspace's name", s.name, maxNameBytes)
}

func (s *QuorumKeyspace) do(ctx context.Context, operation command, key string, rest fields) (Stamped, error) {
	err := firstError(s.check(), checkLength("a key", key, maxQuorumKeyBytes))
	if err != nil {
		return Stamped{}, err
	}
	payload := append(fields{}.str(s.name).u8(byte(operation)).str(key), rest...)
	k := &call{command: cmdInKeyspace, payload: payload, quorumKey: key, isWrite: operation != cmdGet}
	return fetch(ctx, s.client.cluster, k, func(a *answer) (Stamped, bool) {
		stamp, flags := WriteStamp{a.u64(), a.u32()}, a.u8()
		return Stamped{stamp, flags&stampedSloppy != 0, flags&stampedFound != 0, a.str()}, a.code == ansStamped
	})
}
