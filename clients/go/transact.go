package apexkv

import (
	"context"
	"fmt"
)

// A TransactionResult is what a transaction did.
type TransactionResult struct {
	Succeeded bool              // all comparisons held; if not, the operations after Otherwise ran
	Results   []OperationResult // one for each operation that ran, in order
}

// An OperationResult is the result of one operation of a transaction. Fields that it does not have are zero.
type OperationResult struct {
	Found  bool  // false if the operation needs its key, and that was absent
	Number int64 // the sum of an increment, the length of the value that was set, or a time to live in milliseconds
	Item         // of Get; a write has only the Version, which is the same for the transaction's writes in a group
}

// aborts tells why a transaction changed nothing, by the status of its answer.
var aborts = map[byte]FailedError{
	2: {"NOT_A_NUMBER: INCR needs a decimal number of 64 bits, such as -12", nil},
	3: {"OVERFLOW: the sum of INCR does not fit into 64 bits", nil},
	4: {"FENCED: the token does not hold the lock", ErrFenced},
	5: {"LEASE_ENDED: the lease has expired, was revoked, or never began", ErrFenced},
	6: {"LEASE_FULL: a lease has at most 1,024 keys; begin another one", nil},
	7: {"NOT_A_LOCK: a key with this name has another value; choose a free name", nil},
	8: {"LOCK_FULL: 256 clients hold or want this lock; try again later", nil},
	9: {"NAME_TAKEN: a key with this name has another value; choose a free name", nil},
}

// Transact runs a transaction, atomically and at most once. It also fails if it spans groups but may not, if a guard
// does not hold, or if an increment fails. A transaction that only reads never has an unknown outcome.
func (c *Client) Transact(ctx context.Context, t *Transaction) (TransactionResult, error) {
	guards := NewTransaction()
	for _, f := range c.fences {
		guards.WhileHolding(f.lock, f.token)
	}
	clauses := append(guards.clauses, t.clauses...)
	if err := firstError(guards.err, t.err); err != nil {
		return TransactionResult{}, err
	}
	if len(t.clauses) == 0 || len(clauses) > mostClauses {
		return TransactionResult{}, invalid("a transaction has 1 to 64 comparisons and operations, not %d", len(clauses))
	}

	k := &call{command: cmdTransact, key: clauses[0].key, isRenewal: t.isRenewal, isHedge: t.isHedge}
	for _, f := range c.fences {
		k.eras = append(k.eras, f.era)
	}
	if t.era != nil {
		k.eras = append(k.eras, t.era)
	}
	var inSection [sectionElse + 1]int
	for _, each := range clauses {
		k.payload = append(k.payload, k.tail...).str(each.key).u8(byte(each.section)).u8(byte(each.kind)).u64(uint64(each.number))
		k.endWith(each.value)
		k.isWrite = k.isWrite || each.kind.writes() && !t.isRenewal
		inSection[each.section]++
	}
	var aborted error
	result, err := fetch(ctx, c.cluster, k, func(a *answer) (result TransactionResult, fits bool) {
		aborted = nil
		switch status := a.u8(); status {
		case 0:
			result.Results = a.results(inSection[sectionElse])
		case 1:
			result = TransactionResult{true, a.results(inSection[sectionThen])}
		default:
			abort, isKnown := aborts[status]
			abort.Message += fmt.Sprintf(" (clause %d); nothing was changed", a.u8())
			aborted = &abort
			return result, isKnown && a.code == ansResults
		}
		return result, a.code == ansResults
	})
	return result, firstError(err, aborted)
}

func (r *reader) results(count int) []OperationResult {
	const notFound, done, number, item = 0, 1, 2, 3
	results := make([]OperationResult, count)
	for i := range results {
		result, kind := &results[i], r.u8()
		result.Found = kind != notFound
		switch kind {
		case notFound, done:
		case number:
			result.Version, result.Number = r.u64(), int64(r.u64())
		case item:
			result.Item = r.item()
		default:
			r.short = true
		}
	}
	return results
}
