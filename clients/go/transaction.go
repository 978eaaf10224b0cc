package apexkv

import (
	"math"
	"time"
)

const (
	mostClauses    = 64
	mostTimeToLive = 36525 * 24 * time.Hour
)

// A Transaction has comparisons, operations for the case that all of them hold, and operations for the other case. The
// server does all of it in one atomic step. Write the three parts in this order:
//
//	apexkv.NewTransaction().
//		IfAbsent("seat:{7}:owner").
//		Put("seat:{7}:owner", "ada").
//		Increment("seat:{7}:sales", 1).
//		Otherwise().
//		Get("seat:{7}:owner")
//
// Each operation sees what earlier ones did. All keys must be in one group, unless the cluster allows
// cross-partition transactions. There are at most 64 comparisons and
// operations. Each method changes the transaction and returns it. If an argument is invalid, Client.Transact says so.
// A transaction can be sent many times, also at once.
type Transaction struct {
	clauses []clause
	section section // of the last clause
	err     error   // the first invalid argument
	era     *era    // of one that a lock or lease has made

	isRenewal, isHedge bool // see call
}

type clause struct {
	section section
	kind    clauseKind
	key     string
	number  int64
	value   string
}

type section byte

const (
	sectionIf section = iota
	sectionThen
	sectionElse
)

type clauseKind byte

const (
	kindAbsent clauseKind = iota
	kindValue
	kindVersion
	kindPresent
	kindFence
	kindLease
)

const (
	kindGet clauseKind = 0x10 + iota
	kindPut
	kindDelete
	kindIncrement
	kindAppend
	kindExpire
	kindPersist
	kindTimeToLive
	kindGrant
	kindPutLeased
	kindRenew
	kindRevoke
	kindLock
	kindRenewLock
	kindUnlock
)

func (k clauseKind) compares() bool { return k < kindGet }
func (k clauseKind) writes() bool   { return k > kindGet && k != kindTimeToLive }

// NewTransaction begins a transaction without comparisons and operations.
func NewTransaction() *Transaction { return &Transaction{} }

// IfAbsent holds if the key is absent.
func (t *Transaction) IfAbsent(key string) *Transaction { return t.add(kindAbsent, key, 0, "") }

// IfPresent holds if the key is present.
func (t *Transaction) IfPresent(key string) *Transaction { return t.add(kindPresent, key, 0, "") }

// IfValue holds if the key has this value.
func (t *Transaction) IfValue(key, value string) *Transaction { return t.add(kindValue, key, 0, value) }

// IfVersion holds if the key has this version, which is 1 or more.
func (t *Transaction) IfVersion(key string, version uint64) *Transaction {
	return t.add(kindVersion, key, t.index("version", version), "")
}

// WhileHolding is a guard: the whole transaction fails with ErrFenced, unless this token holds the lock.
func (t *Transaction) WhileHolding(lock string, token uint64) *Transaction {
	return t.add(kindFence, lock, t.index("token", token), "")
}

// InLease is a guard: the whole transaction fails with ErrFenced, unless the lease lives. The id 0 means any lease that
// has this name now. A transaction has at most one.
func (t *Transaction) InLease(name string, id uint64) *Transaction {
	return t.add(kindLease, name, int64(id), "")
}

// Get reads a key. The result has its value and versions, if it is found.
func (t *Transaction) Get(key string) *Transaction { return t.add(kindGet, key, 0, "") }

// Put sets a key, which then does not expire. The result has its new version.
func (t *Transaction) Put(key, value string) *Transaction { return t.add(kindPut, key, 0, value) }

// PutExpiring sets a key that expires after 1 ms to 100 years. The result has its new version.
func (t *Transaction) PutExpiring(key, value string, timeToLive time.Duration) *Transaction {
	return t.add(kindPut, key, t.millis(timeToLive), value)
}

// PutLeased sets a key that belongs to the lease of InLease, and so ends with it.
func (t *Transaction) PutLeased(key, value string) *Transaction {
	return t.add(kindPutLeased, key, 0, value)
}

// Delete removes a key. The result tells whether it was found.
func (t *Transaction) Delete(key string) *Transaction { return t.add(kindDelete, key, 0, "") }

// Increment adds to the decimal number in a key; an absent key counts as 0. The number of the result is the sum. If the
// value is no number, or the sum does not fit, the whole transaction fails.
func (t *Transaction) Increment(key string, delta int64) *Transaction {
	return t.add(kindIncrement, key, delta, "")
}

// Append adds bytes at the end of a value; an absent key counts as empty. The number of the result is the new length.
func (t *Transaction) Append(key, value string) *Transaction { return t.add(kindAppend, key, 0, value) }

// Expire lets a key expire after 1 ms to 100 years from now. The result tells whether it was found.
func (t *Transaction) Expire(key string, timeToLive time.Duration) *Transaction {
	return t.add(kindExpire, key, t.millis(timeToLive), "")
}

// Persist lets a key never expire. The result tells whether it was found.
func (t *Transaction) Persist(key string) *Transaction { return t.add(kindPersist, key, 0, "") }

// TimeToLive reads how long a key still lives. The number of the result is that time in milliseconds, or -1 if the key
// does not expire.
func (t *Transaction) TimeToLive(key string) *Transaction { return t.add(kindTimeToLive, key, 0, "") }

// Grant begins a lease that nobody renews; see Client.Lease for one that is renewed. The version of the result is its id.
// Like Renew and Revoke, it must be the only operation.
func (t *Transaction) Grant(name string, timeToLive time.Duration) *Transaction {
	return t.add(kindGrant, name, t.millis(timeToLive), "")
}

// Renew lets a lease live for this time from now. The result tells whether it was found.
func (t *Transaction) Renew(name string, timeToLive time.Duration) *Transaction {
	return t.add(kindRenew, name, t.millis(timeToLive), "")
}

// Revoke removes all keys of a lease. The result tells whether it was found.
func (t *Transaction) Revoke(name string) *Transaction { return t.add(kindRevoke, name, 0, "") }

// TakeTicket joins the queue of a lock, and does not wait; see Client.Lock for that. The version of the result is the
// ticket's token. Its number is 0 if the ticket holds the lock. Otherwise it tells after how many milliseconds all earlier
// tickets expire, unless they are renewed.
func (t *Transaction) TakeTicket(name string, timeToLive time.Duration) *Transaction {
	return t.add(kindLock, name, t.millis(timeToLive), "")
}

// RenewTicket lets a ticket live for its whole time again. The result is that of TakeTicket, if it is found.
func (t *Transaction) RenewTicket(name string, token uint64) *Transaction {
	return t.add(kindRenewLock, name, t.index("token", token), "")
}

// DropTicket removes a ticket, whether it holds or waits. The result tells whether it was found.
func (t *Transaction) DropTicket(name string, token uint64) *Transaction {
	return t.add(kindUnlock, name, t.index("token", token), "")
}

// Otherwise begins the operations that run if a comparison does not hold.
func (t *Transaction) Otherwise() *Transaction {
	if t.section == sectionElse {
		t.note(invalid("a transaction has one else-part, this is the second"))
	}
	t.section = sectionElse
	return t
}

func (t *Transaction) add(kind clauseKind, key string, number int64, value string) *Transaction {
	t.note(firstError(checkKey(key), checkValue(value)))
	if kind.compares() && t.section != sectionIf {
		t.note(invalid("comparisons come before all operations, this one after"))
	}
	if !kind.compares() && t.section == sectionIf {
		t.section = sectionThen
	}
	t.clauses = append(t.clauses, clause{t.section, kind, key, number, value})
	return t
}

func (t *Transaction) note(err error) { t.err = firstError(t.err, err) }

// index checks a position in the log.
func (t *Transaction) index(what string, index uint64) int64 {
	if index < 1 || index > math.MaxInt64 {
		t.note(invalid("a %s is 1 to 2^63-1, not %d", what, index))
	}
	return int64(index)
}

// millis rounds up, so that no key expires sooner than it was asked to.
func (t *Transaction) millis(timeToLive time.Duration) int64 {
	if timeToLive <= 0 || timeToLive > mostTimeToLive {
		t.note(invalid("a time to live is 1 ms to 100 years, not %v", timeToLive))
	}
	return (timeToLive + time.Millisecond - 1).Milliseconds()
}
