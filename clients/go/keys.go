package apexkv

import (
	"context"
	"math"
	"time"
)

// Forever is the time to live of a key that does not expire, and the patience that never ends.
const Forever = time.Duration(math.MaxInt64)

// An Item is a value with its key's history. Versions are positions in the log of a group, so they only grow.
type Item struct {
	Value   string
	Version uint64 // each write of the key gives it a higher one
	Created uint64 // the version that the key had when it was created
}

// Get is GetContext without a context.
func (c *Client) Get(key string) (string, error) {
	return c.GetContext(context.Background(), key)
}

// GetContext returns the value of a key, or ErrNotFound.
func (c *Client) GetContext(ctx context.Context, key string) (string, error) {
	return read(ctx, c, cmdGet, key, ansValue, (*reader).str)
}

// GetItem returns the value of a key with its version, or ErrNotFound.
func (c *Client) GetItem(ctx context.Context, key string) (Item, error) {
	return read(ctx, c, cmdGetItem, key, ansItem, (*reader).item)
}

func read[T any](
	ctx context.Context, c *Client, cmd command, key string, code byte, take func(*reader) T,
) (none T, err error) {
	if err := checkKey(key); err != nil {
		return none, err
	}
	isAbsent := false
	k := &call{command: cmd, key: key, payload: fields{}.str(key), readFrom: c.readFrom}
	value, err := fetch(ctx, c.cluster, k, func(a *answer) (T, bool) {
		if isAbsent = a.code == ansNotFound; isAbsent {
			return none, true
		}
		return take(&a.reader), a.code == code
	})
	if err == nil && isAbsent {
		return none, ErrNotFound
	}
	return value, err
}

// Put is PutContext without a context.
func (c *Client) Put(key, value string) error {
	return c.PutContext(context.Background(), key, value)
}

// PutContext sets a key to a value. The key then does not expire.
func (c *Client) PutContext(ctx context.Context, key, value string) error {
	k := &call{command: cmdPut, payload: fields{}.str(key)}
	_, err := c.write(ctx, NewTransaction().Put(key, value), k.endWith(value), ansOK)
	return err
}

// Del is DelContext without a context.
func (c *Client) Del(key string) (bool, error) {
	return c.DelContext(context.Background(), key)
}

// DelContext removes a key; false if there was nothing to remove.
func (c *Client) DelContext(ctx context.Context, key string) (bool, error) {
	return c.write(ctx, NewTransaction().Delete(key), &call{command: cmdDel, payload: fields{}.str(key)}, ansNotFound)
}

// CompareAndSet is CompareAndSetContext without a context.
func (c *Client) CompareAndSet(key string, expected *string, value string) (bool, error) {
	return c.CompareAndSetContext(context.Background(), key, expected, value)
}

// CompareAndSetContext sets a key if it holds what is expected, or if it is absent and expected is nil; false if not.
func (c *Client) CompareAndSetContext(ctx context.Context, key string, expected *string, value string) (bool, error) {
	if expected == nil {
		return c.compareAndSet(ctx, NewTransaction().IfAbsent(key), key, fields{0}, value)
	}
	return c.compareAndSet(ctx, NewTransaction().IfValue(key, *expected), key, fields{1}.str(*expected), value)
}

// CompareAndSetVersion sets a key if nobody has set it since GetItem told this version; false if somebody has. Unlike a
// comparison of values, it notices a value that changed and changed back.
func (c *Client) CompareAndSetVersion(ctx context.Context, key string, version uint64, value string) (bool, error) {
	return c.compareAndSet(ctx, NewTransaction().IfVersion(key, version), key, fields{2}.u64(version), value)
}

func (c *Client) compareAndSet(
	ctx context.Context, condition *Transaction, key string, expected fields, value string,
) (bool, error) {
	k := &call{command: cmdCAS, payload: append(fields{}.str(key), expected...)}
	return c.write(ctx, condition.Put(key, value), k.endWith(value), ansCASFailed)
}

// write sends PUT, DEL or CAS, and says whether it changed something. Each is a short form of a transaction, its meaning.
// A fenced client sends that instead. The command is answered with OK, or with the code that is given.
func (c *Client) write(ctx context.Context, meaning *Transaction, k *call, otherwise byte) (bool, error) {
	if meaning.err != nil || len(c.fences) > 0 {
		result, err := c.first(ctx, meaning)
		return result.Found, err
	}
	k.key, k.isWrite = meaning.clauses[0].key, true
	return fetch(ctx, c.cluster, k, func(a *answer) (bool, bool) {
		return a.code == ansOK, a.code == ansOK || a.code == otherwise
	})
}

// first runs a transaction, and returns the result of its first operation. It is not Found if a comparison did not hold.
func (c *Client) first(ctx context.Context, t *Transaction) (OperationResult, error) {
	result, err := c.Transact(ctx, t)
	if err != nil || !result.Succeeded {
		return OperationResult{}, err
	}
	return result.Results[0], nil
}

// Increment adds to the decimal number in a key, and returns the sum. An absent key counts as 0. It fails if the value is
// no number, or if the sum does not fit.
func (c *Client) Increment(ctx context.Context, key string, delta int64) (int64, error) {
	result, err := c.first(ctx, NewTransaction().Increment(key, delta))
	return result.Number, err
}

// Append adds bytes at the end of a value, and returns its length. An absent key counts as empty.
func (c *Client) Append(ctx context.Context, key, value string) (int, error) {
	result, err := c.first(ctx, NewTransaction().Append(key, value))
	return int(result.Number), err
}

// GetAndSet sets a key, and returns the value that it had, if it had one.
func (c *Client) GetAndSet(ctx context.Context, key, value string) (previous string, found bool, err error) {
	result, err := c.first(ctx, NewTransaction().Get(key).Put(key, value))
	return result.Value, result.Found, err
}

// CompareAndDelete removes a key if it holds what is expected; false if it does not.
func (c *Client) CompareAndDelete(ctx context.Context, key, expected string) (bool, error) {
	result, err := c.first(ctx, NewTransaction().IfValue(key, expected).Delete(key))
	return result.Found, err
}

// CompareAndDeleteVersion removes a key if it has this version; false if it has not.
func (c *Client) CompareAndDeleteVersion(ctx context.Context, key string, version uint64) (bool, error) {
	result, err := c.first(ctx, NewTransaction().IfVersion(key, version).Delete(key))
	return result.Found, err
}

// PutExpiring sets a key that expires after 1 ms to 100 years.
func (c *Client) PutExpiring(ctx context.Context, key, value string, timeToLive time.Duration) error {
	_, err := c.first(ctx, NewTransaction().PutExpiring(key, value, timeToLive))
	return err
}

// Expire lets a key expire after 1 ms to 100 years from now; false if it is absent.
func (c *Client) Expire(ctx context.Context, key string, timeToLive time.Duration) (bool, error) {
	result, err := c.first(ctx, NewTransaction().Expire(key, timeToLive))
	return result.Found, err
}

// Persist lets a key never expire; false if it is absent.
func (c *Client) Persist(ctx context.Context, key string) (bool, error) {
	result, err := c.first(ctx, NewTransaction().Persist(key))
	return result.Found, err
}

// TimeToLive tells how long a key still lives: Forever if it does not expire, ErrNotFound if it is absent.
func (c *Client) TimeToLive(ctx context.Context, key string) (time.Duration, error) {
	result, err := c.first(ctx, NewTransaction().TimeToLive(key))
	switch {
	case err != nil:
		return 0, err
	case !result.Found:
		return 0, ErrNotFound
	case result.Number < 0:
		return Forever, nil
	}
	return time.Duration(result.Number) * time.Millisecond, nil
}
