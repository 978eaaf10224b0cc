package apexkv

import "fmt"

const (
	usualWindowBytes = 256 << 10
	leastWindowBytes = 64
	mostWindowBytes  = 16 << 20

	optionPrefix   = 1
	optionPrevious = 2
	optionFromNow  = 4
	optionTicket   = 8
)

// A WatchRequest says what to watch, and from when. Default: from now, without previous values. Each method returns a
// changed copy.
type WatchRequest struct {
	key         string
	options     byte
	windowBytes int
	version     *uint64 // at most one of these two is set
	position    *WatchPosition
	token       uint64 // of a lock waiter, for which nodes omit the changes that do not concern it; or 0
}

// WatchKey watches one key.
func WatchKey(key string) WatchRequest {
	return WatchRequest{key: key, windowBytes: usualWindowBytes}
}

// WatchPrefix watches all keys that begin with a prefix of 0 to 4,096 bytes, in all groups.
func WatchPrefix(prefix string) WatchRequest {
	return WatchRequest{key: prefix, options: optionPrefix, windowBytes: usualWindowBytes}
}

// WithPrevious gives each event the value that the key had before.
func (r WatchRequest) WithPrevious() WatchRequest {
	r.options |= optionPrevious
	return r
}

// After begins with the first change whose version is higher. It is for a key, or for a prefix with a part in braces. If
// the key still has this version, the watch needs no history, however old the version is.
func (r WatchRequest) After(version uint64) WatchRequest {
	r.version, r.position = &version, nil
	return r
}

// AfterPosition goes on where an earlier watch of the same key or prefix was.
func (r WatchRequest) AfterPosition(position WatchPosition) WatchRequest {
	r.version, r.position = nil, &position
	return r
}

// WithWindow sets how many bytes of changes a node may send ahead of the reader, for each group: 64 to 16 MiB. Longer
// changes come in pieces. Default: 256 KiB.
func (r WatchRequest) WithWindow(bytes int) WatchRequest {
	r.windowBytes = bytes
	return r
}

func (r WatchRequest) isPrefix() bool  { return r.options&optionPrefix != 0 }
func (r WatchRequest) isFromNow() bool { return r.version == nil && r.position == nil }

func (r WatchRequest) check() error {
	_, hasTag := hashTag(r.key)
	switch {
	case !r.isPrefix() && checkKey(r.key) != nil:
		return checkKey(r.key)
	case r.windowBytes < leastWindowBytes || r.windowBytes > mostWindowBytes:
		return invalid("a window is 64 bytes to 16 MiB, not %d bytes", r.windowBytes)
	case r.isPrefix() && !hasTag && r.version != nil:
		return invalid("each group counts its own versions, so a prefix without a part in braces needs a position")
	case r.position != nil && r.position.IsZero():
		return invalid("the position is empty; take it from a watch, or leave AfterPosition out to watch from now")
	}
	return checkBound(r.key)
}

// starts tells where the watch begins in each of its groups. From now, the places are still zero.
func (r WatchRequest) starts(p placement, known identity) (map[uint64]place, error) {
	groups := []uint64{p.groupOf(r.key)}
	if r.isPrefix() {
		groups = p.groupsOfPrefix(r.key)
	}
	if !r.position.fits(known) {
		return nil, historyGone(groups[0], 0, "the position is of another cluster, or from before a restore")
	}
	starts := map[uint64]place{}
	for _, group := range groups {
		var start place
		if r.version != nil {
			start.version = *r.version
		} else if r.position != nil {
			var found bool
			if start, found = r.position.places[group]; !found {
				return nil, &FailedError{Message: fmt.Sprintf("MALFORMED: the position lacks group %d; it is of another watch", group)}
			}
		}
		starts[group] = start
	}
	return starts, nil
}
