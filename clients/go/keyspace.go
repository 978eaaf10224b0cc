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

func (s *QuorumKeyspace) do(ctx context.Context, operation command, key string, rest fields) (Stamped, error) {
	if len(s.client.fences) > 0 {
		return Stamped{}, invalid("a quorum keyspace can't check a fencing token; use the client that is not fenced")
	}
	err := firstError(checkLength("a keyspace's name", s.name, maxNameBytes), checkLength("a key", key, maxQuorumKeyBytes))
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
