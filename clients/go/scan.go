package apexkv

import (
	"container/heap"
	"context"
	"strings"
	"sync"
)

const (
	mostPageKeys  = 512
	leastPageKeys = 16 // with many groups, first pages are short, because few of their keys may ever be wanted
	pagesAtOnce   = 32
)

// A Scan says which keys to read, and in which order. The zero value reads all keys with their values, the lowest first.
// Keys are ordered like Go's strings. Prefix, From and To have at most 4,096 bytes, and exclude no key if they are empty.
type Scan struct {
	Prefix    string // only keys that begin with it
	From      string // only keys that are at least this one, in both directions
	To        string // only keys below this one, in both directions
	Backwards bool   // the highest key first
	KeysOnly  bool   // without values and versions
	Limit     int    // at most so many keys, in the whole scan or in one page; 0 for no limit
}

// A KeyValue is one key of a scan. Its Item is zero if the scan is KeysOnly.
type KeyValue struct {
	Key string
	Item
}

// A Page has the first keys of a scan in one group, as they all were at one moment.
type Page struct {
	Items []KeyValue // at most 512; there may be fewer than the limit, even none, although more keys follow
	Index uint64     // the page shows the state after this entry of the group's log
	Rest  string     // where the scan goes on, see Scan.After; empty if no keys follow
}

// After returns the scan for the keys that follow a page of this one; false if the page was the last.
func (s Scan) After(page Page) (Scan, bool) {
	if s.Backwards {
		s.To = page.Rest
	} else {
		s.From = page.Rest
	}
	return s, page.Rest != ""
}

func (s Scan) check() error {
	if s.Limit < 0 {
		return invalid("a limit is 1 or more, or 0 for none, not %d", s.Limit)
	}
	return firstError(checkBound(s.Prefix), checkBound(s.From), checkBound(s.To))
}

// Groups lists the groups that may have keys of a scan, ascending. If the prefix has a part in braces, that is only one.
func (c *Client) Groups(ctx context.Context, scan Scan) ([]uint64, error) {
	if err := scan.check(); err != nil {
		return nil, err
	}
	d, err := c.Describe(ctx)
	if err != nil {
		return nil, err
	}
	return placement(d.Placement).groupsOfPrefix(scan.Prefix), nil
}

// ScanPage reads the first keys of a scan in one of its Groups. The read is linearizable.
func (c *Client) ScanPage(ctx context.Context, group uint64, scan Scan) (Page, error) {
	if err := scan.check(); err != nil {
		return Page{}, err
	}
	if group == 0 {
		return Page{}, invalid("a group is 1 or more, not 0")
	}
	payload, read := pageRequest(fields{}, group, scan)
	return fetchFromGroup(ctx, c.cluster, group, &call{command: cmdScan, payload: payload}, read)
}

// pageRequest appends the payload of SCAN to some fields, and tells how to read its answer.
func pageRequest(before fields, group uint64, scan Scan) (fields, func(*answer) (Page, bool)) {
	var options byte
	if scan.Backwards {
		options |= 1
	}
	if !scan.KeysOnly {
		options |= 2
	}
	limit := uint32(smaller(scan.Limit, mostPageKeys))
	payload := before.u64(group).u8(options).u32(limit).str(scan.Prefix).str(scan.From).str(scan.To)
	return payload, func(a *answer) (Page, bool) {
		page := Page{Index: a.u64()}
		fits := a.code == ansPage && a.u8() == options
		for count := a.u32(); count > 0 && !a.short; count-- {
			item := KeyValue{Key: a.str()}
			if !scan.KeysOnly {
				item.Item = a.item()
			}
			page.Items = append(page.Items, item)
		}
		page.Rest = a.str()
		return page, fits
	}
}

// Scan reads the keys of all groups, in one order:
//
//	users := client.Scan(ctx, apexkv.Scan{Prefix: "user:"})
//	for users.Next() {
//		fmt.Println(users.Item().Key, users.Item().Value)
//	}
//	return users.Err()
//
// Each page is linearizable, but the whole is no snapshot: it has each key at most once, and every key that exists for the
// whole time. The context is that of all pages.
func (c *Client) Scan(ctx context.Context, scan Scan) *Scanner {
	return &Scanner{source: c, ctx: ctx, scan: scan}
}

// Keys is Scan without values and versions.
func (c *Client) Keys(ctx context.Context, scan Scan) *Scanner {
	scan.KeysOnly = true
	return c.Scan(ctx, scan)
}

// A Scanner merges the pages of several groups. It asks for a page only when the next key depends on it, and holds at most
// one page of each group. It needs no closing. Only one goroutine at a time may use it.
type Scanner struct {
	source   pageSource
	ctx      context.Context
	scan     Scan
	hasBegun bool
	ready    cursorHeap // cursors that have items
	empty    []*cursor  // cursors that need a page
	taken    int
	item     KeyValue
	err      error
}

// A pageSource is a Client, or a quorum keyspace as if it were one group.
type pageSource interface {
	Groups(ctx context.Context, scan Scan) ([]uint64, error)
	ScanPage(ctx context.Context, group uint64, scan Scan) (Page, error)
}

// A cursor is how far a scan is in one group.
type cursor struct {
	group   uint64
	items   []KeyValue
	rest    Scan // its Limit is the size of the next page
	hasRest bool
}

// Next moves to the next key. It returns false at the end, or after an error. After an error you may call it again: it
// then goes on where it was.
func (s *Scanner) Next() bool {
	if s.scan.Limit > 0 && s.taken == s.scan.Limit {
		return false
	}
	if s.err = s.fill(); s.err != nil || len(s.ready) == 0 {
		return false
	}
	first := heap.Pop(&s.ready).(*cursor)
	s.item, first.items = first.items[0], first.items[1:]
	s.taken++
	s.enqueue(first)
	return true
}

// Item returns the key to which Next has moved.
func (s *Scanner) Item() KeyValue { return s.item }

// Err tells why Next returned false; nil if the scan is complete.
func (s *Scanner) Err() error { return s.err }

// fill reads pages until each group has an item or has ended.
func (s *Scanner) fill() error {
	if !s.hasBegun {
		groups, err := s.source.Groups(s.ctx, s.scan)
		if err != nil {
			return err
		}
		first := s.scan
		if first.Limit = mostPageKeys / len(groups); first.Limit < leastPageKeys {
			first.Limit = leastPageKeys
		}
		for _, group := range groups {
			s.enqueue(&cursor{group: group, rest: first, hasRest: true})
		}
		s.hasBegun = true
	}
	for len(s.empty) > 0 {
		asked := s.empty[:smaller(len(s.empty), pagesAtOnce)]
		s.empty = s.empty[len(asked):]
		errs := make([]error, len(asked))
		var pages sync.WaitGroup
		pages.Add(len(asked))
		for i := range asked {
			go func(i int) {
				defer pages.Done()
				errs[i] = s.readPage(asked[i])
			}(i)
		}
		pages.Wait()
		mayRetry := len(asked) > 1
		for i, each := range asked {
			// A page that timed out in flight may have queued behind the others, so it is asked alone.
			if mayRetry && errs[i] != nil && s.ctx.Err() == nil && strings.Contains(errs[i].Error(), unanswered) {
				errs[i] = s.readPage(each)
			}
			mayRetry = mayRetry && errs[i] == nil
			s.enqueue(each)
		}
		if err := firstError(errs...); err != nil {
			return err
		}
	}
	return nil
}

func (s *Scanner) readPage(c *cursor) error {
	if s.scan.Limit > 0 {
		c.rest.Limit = smaller(c.rest.Limit, s.scan.Limit-s.taken)
	}
	page, err := s.source.ScanPage(s.ctx, c.group, c.rest)
	if err != nil {
		return err
	}
	c.items = page.Items
	c.rest, c.hasRest = c.rest.After(page)
	c.rest.Limit = smaller(2*c.rest.Limit, mostPageKeys)
	return nil
}

func (s *Scanner) enqueue(c *cursor) {
	if len(c.items) > 0 {
		heap.Push(&s.ready, c)
	} else if c.hasRest {
		s.empty = append(s.empty, c)
	}
}

// A cursorHeap orders cursors by their first keys.
type cursorHeap []*cursor

func (h cursorHeap) Len() int      { return len(h) }
func (h cursorHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *cursorHeap) Push(c any)   { *h = append(*h, c.(*cursor)) }

func (h cursorHeap) Less(i, j int) bool {
	return (h[i].items[0].Key < h[j].items[0].Key) != h[i].rest.Backwards
}

func (h *cursorHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

func smaller(a, b int) int {
	if a < b {
		return a
	}
	return b
}
