package apexkv

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
)

const (
	keysPerDeletion = 60 // leaves clauses for fencing tokens

	optionValues  = 2
	optionAtomic  = 4
	optionRestart = 8
	rowRemoved    = -2 // in place of a row's time to live
)

// DeletePrefix removes the keys that begin with a prefix, which must not be empty. It returns how many this call removed.
//
// Every key that exists throughout the call is removed, with its watch event. The deletion is not atomic, and a key that is
// written meanwhile may stay. After an *UnknownOutcomeError only some keys may be removed; call it again to remove the rest.
func (c *Client) DeletePrefix(ctx context.Context, prefix string) (int, error) {
	if err := checkLength("a prefix to delete", prefix, maxKeyBytes); err != nil {
		return 0, err
	}
	return c.deleteAll(ctx, Scan{Prefix: prefix, KeysOnly: true})
}

// DeleteRange is DeletePrefix for the keys that are at least from, and below to. Neither may be empty.
func (c *Client) DeleteRange(ctx context.Context, from, to string) (int, error) {
	if err := firstError(checkKey(from), checkKey(to)); err != nil {
		return 0, err
	}
	return c.deleteAll(ctx, Scan{From: from, To: to, KeysOnly: true})
}

func (c *Client) deleteAll(ctx context.Context, scan Scan) (count int, err error) {
	groups, err := c.Groups(ctx, scan)
	for i := 0; i < len(groups) && err == nil; i++ {
		err = c.deleteInGroup(ctx, groups[i], scan, &count)
	}
	if err == nil || count == 0 {
		return count, err
	}
	message := err.Error()
	if failed, ok := errors.AsType[*FailedError](err); ok {
		message = failed.Message
	} else if unknown, ok := errors.AsType[*UnknownOutcomeError](err); ok {
		message = unknown.Message
	}
	message = fmt.Sprintf("%s; at least %d keys of the range are deleted", message, count)
	return count, &UnknownOutcomeError{message, errors.Unwrap(err)}
}

// deleteInGroup needs no cross-partition transactions.
func (c *Client) deleteInGroup(ctx context.Context, group uint64, scan Scan, count *int) error {
	for hasRest := true; hasRest; {
		page, err := c.ScanPage(ctx, group, scan)
		if err != nil {
			return err
		}
		for batch := range slices.Chunk(page.Items, keysPerDeletion) {
			deletions := NewTransaction()
			for _, item := range batch {
				deletions.Delete(item.Key)
			}
			done, err := c.Transact(ctx, deletions)
			if err != nil {
				return err
			}
			for _, result := range done.Results {
				if result.Found {
					*count++
				}
			}
		}
		scan, hasRest = scan.After(page)
	}
	return nil
}

// ScanAtomic returns the keys of a scan in all groups, as they were at one moment during this call. It reads the whole range
// into memory, even with a limit. A key that expires during the call may be included. It fails if writers outpace it, or while
// the cluster is held at level 4.
func (c *Client) ScanAtomic(ctx context.Context, scan Scan) ([]KeyValue, error) {
	groups, err := c.Groups(ctx, scan)
	if err != nil {
		return nil, err
	}
	var options byte = optionAtomic
	if !scan.KeysOnly {
		options |= optionValues
	}
	items := map[string]KeyValue{}
	for group, continuation := groups[0], ""; ; group = binary.BigEndian.Uint64([]byte(continuation[:8])) {
		payload := fields{}.u64(group).u8(options).u32(0).str(scan.Prefix).str(scan.From).str(scan.To).str(continuation)
		page, err := fetchFromGroup(ctx, c.cluster, group, &call{command: cmdScan, payload: payload}, readAtomicPage)
		if err != nil {
			return nil, err
		}
		page.applyTo(items)
		if continuation = page.continuation; continuation == "" {
			break
		}
	}
	keys := slices.Sorted(maps.Keys(items))
	if scan.Backwards {
		slices.Reverse(keys)
	}
	if scan.Limit > 0 {
		keys = keys[:min(len(keys), scan.Limit)]
	}
	sorted := make([]KeyValue, len(keys))
	for i, key := range keys {
		sorted[i] = items[key]
	}
	return sorted, nil
}

// An atomicPage is one answer of an atomic scan.
type atomicPage struct {
	restarts     bool        // the rows of all earlier pages are void
	rows         []atomicRow // a later row of a key replaces an earlier one
	continuation string      // begins with the group of the next request; empty in the last page
}

type atomicRow struct {
	KeyValue
	isRemoved bool
}

func readAtomicPage(a *answer) (atomicPage, bool) {
	a.u64() // the index
	options := a.u8()
	page := atomicPage{restarts: options&optionRestart != 0}
	for count := a.u32(); count > 0 && !a.short; count-- {
		item := KeyValue{Key: a.str()}
		if options&optionValues != 0 {
			item.Item = a.item()
		}
		page.rows = append(page.rows, atomicRow{item, int64(a.u64()) == rowRemoved})
	}
	page.continuation = a.str()
	return page, a.code == ansPage && options&optionAtomic != 0 && (page.continuation == "" || len(page.continuation) >= 8)
}

func (p atomicPage) applyTo(items map[string]KeyValue) {
	if p.restarts {
		clear(items)
	}
	for _, row := range p.rows {
		if row.isRemoved {
			delete(items, row.Key)
		} else {
			items[row.Key] = row.KeyValue
		}
	}
}
