package apexkv

import "fmt"

// An EventKind tells what happened to a key.
type EventKind byte

const (
	EventPut     EventKind = 1 // it got a value, by any command
	EventDeleted EventKind = 2 // it was deleted
	EventExpired EventKind = 3 // it was removed because its time to live was over
)

// String is PUT, DELETED or EXPIRED.
func (k EventKind) String() string {
	switch k {
	case EventPut:
		return "PUT"
	case EventDeleted:
		return "DELETED"
	case EventExpired:
		return "EXPIRED"
	}
	return fmt.Sprintf("EventKind(%d)", byte(k))
}

// A WatchEvent is one change of a watched key.
type WatchEvent struct {
	Kind            EventKind
	Group           uint64 // each group counts its own versions
	Version         uint64 // all changes of one transaction in a group have the same
	Key             string
	Value           string // empty unless the kind is EventPut
	PreviousVersion uint64 // 0 if the key was absent, or if the watch did not ask for previous values
	Previous        string
}

// String is the event without its version: "PUT color red (was blue)".
func (e WatchEvent) String() string {
	text := e.Kind.String() + " " + e.Key
	if e.Kind == EventPut {
		text += " " + e.Value
	}
	if e.PreviousVersion != 0 {
		text += " (was " + e.Previous + ")"
	}
	return text
}

// nextEvent reads the first change of a stream of bytes, and tells its length. That is 0 if more bytes must come. It is
// not ok if the bytes are no change.
func nextEvent(data []byte, hasPrevious bool) (event WatchEvent, bytes int, ok bool) {
	in, ok := reader{data: data}, true
	bounded := func(mostBytes uint32) []byte {
		length := in.u32()
		ok = ok && length <= mostBytes
		return in.take(length)
	}
	event.Version, event.Kind = in.u64(), EventKind(in.u8())
	key, value := bounded(maxKeyBytes), bounded(maxValueBytes)
	if hasPrevious {
		event.PreviousVersion, event.Previous = in.u64(), string(bounded(maxValueBytes))
	}
	if in.short {
		return WatchEvent{}, 0, ok
	}
	event.Key, event.Value = string(key), string(value)
	return event, len(data) - len(in.data), ok && event.Kind >= EventPut && event.Kind <= EventExpired
}
