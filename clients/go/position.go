package apexkv

import (
	"encoding/binary"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A WatchPosition says how far a watch is in each of its groups. You can save its text, and go on from there in another
// process, also with a client in another language.
//
// "1:57,2:13+2" means: in group 1 all up to version 57; in group 2 all up to version 13, and the first two changes of
// version 14. A suffix such as "@9f3c2a1b" names the cluster, because another one gives the same versions.
//
// The zero value means "no position yet". Its text is empty, and a watch cannot begin there.
type WatchPosition struct {
	places  map[uint64]place // by group
	cluster uint32           // a digest; 0 if any cluster will do
}

// A place is how far a watch is in one group.
type place struct {
	version uint64 // all changes up to this one were seen
	seen    int    // and so many of the next version
}

// behind is the place behind the next change, which has this version.
func (p place) behind(version uint64) place {
	if version-1 == p.version {
		return place{p.version, p.seen + 1}
	}
	return place{version - 1, 1}
}

var (
	placePattern  = regexp.MustCompile(`^(\d{1,18}):(\d{1,18})(?:\+(\d{1,9}))?$`)
	digestPattern = regexp.MustCompile(`^(.*)@([[:xdigit:]]{8})$`)
)

// ParseWatchPosition reads what String wrote.
func ParseWatchPosition(text string) (WatchPosition, error) {
	if text == "" {
		return WatchPosition{}, nil
	}
	number := func(digits string, base int) uint64 {
		value, _ := strconv.ParseUint(digits, base, 64) // the patterns let only numbers through; none counts as 0
		return value
	}
	position, places := WatchPosition{places: map[uint64]place{}}, text
	if parts := digestPattern.FindStringSubmatch(text); parts != nil {
		places, position.cluster = parts[1], uint32(number(parts[2], 16))
	}
	for _, each := range strings.Split(places, ",") {
		parts := placePattern.FindStringSubmatch(each)
		if parts == nil {
			return WatchPosition{}, invalid("a position has a version for each group, such as 1:57,2:13, not %q", text)
		}
		position.places[number(parts[1], 10)] = place{number(parts[2], 10), int(number(parts[3], 10))}
	}
	return position, nil
}

// IsZero says whether this is the zero value, and not the position of a watch.
func (p WatchPosition) IsZero() bool { return len(p.places) == 0 }

func (p WatchPosition) String() string {
	var parts []string
	for _, group := range slices.Sorted(maps.Keys(p.places)) {
		part := fmt.Sprintf("%d:%d", group, p.places[group].version)
		if seen := p.places[group].seen; seen > 0 {
			part += fmt.Sprintf("+%d", seen)
		}
		parts = append(parts, part)
	}
	if p.cluster == 0 {
		return strings.Join(parts, ",")
	}
	return fmt.Sprintf("%s@%08x", strings.Join(parts, ","), p.cluster)
}

// MarshalText lets a position be a field of JSON and other formats.
func (p WatchPosition) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (p *WatchPosition) UnmarshalText(text []byte) (err error) {
	*p, err = ParseWatchPosition(string(text))
	return err
}

// digest is how a WatchPosition names the cluster, the same in all clients. It is never 0.
func (i identity) digest() uint32 {
	mix := func(z uint64) uint64 {
		z = (z ^ z>>30) * 0xBF58476D1CE4E5B9
		z = (z ^ z>>27) * 0x94D049BB133111EB
		return z ^ z>>31
	}
	mixed := mix(mix(binary.BigEndian.Uint64(i.cluster[:])) ^ binary.BigEndian.Uint64(i.cluster[8:]))
	if i.incarnation != 0 {
		mixed = mix(mixed ^ i.incarnation)
	}
	return uint32(mixed) | 1
}

// fits says whether a position may be of this cluster. One that an older client has made names only the id.
func (p *WatchPosition) fits(i identity) bool {
	return p == nil || p.cluster == 0 || p.cluster == i.digest() || p.cluster == identity{cluster: i.cluster}.digest()
}
