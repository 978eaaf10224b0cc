package apexkv

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// Metrics is what one node counted since it was started.
type Metrics struct {
	Gets, Puts     uint64        // reads and writes that it answered
	P99Get, P99Put time.Duration // the 99th percentile of the time from request to answer
}

// A Description is what one node knows of itself and its cluster.
type Description struct {
	Cluster        [16]byte // the cluster's id
	Node           uint32   // the node that answered
	State          string   // "recovering", "serving", "stopping" or "other"
	Durability     string   // "durable", "strict", "unsafe" or "other"
	BootCounter    uint64   // how often the node was started with this data
	Up             time.Duration
	LogBytes       uint64
	LogBudgetBytes uint64 // the size of the log at which the node refuses writes
	SnapshotBytes  uint64
	Metrics        Metrics
	DiskMode       string   // how the node writes; "full (...)" if its disk is full
	Placement      []uint64 // the group of each partition
	Members        []Member
	Groups         []GroupStatus

	incarnation uint64
}

// A Member is one node of a cluster.
type Member struct {
	Node    uint32
	Address string // "host:port"
}

// A GroupStatus is what one node knows of a group.
type GroupStatus struct {
	Group  uint64
	Leader uint32 // 0 if the node knows none
	Role   string // "follower", "pre-candidate", "candidate", "leader", "learner", "no replica" or "other"

	Term, Commit, Applied, LastIndex uint64

	Stalled  bool // the node has no memory for the entry after Applied
	Refusing bool // it leads, and refuses values because its memory is full
	InDoubt  bool // a crash with unsafe durability may have taken entries that it has not got back yet
}

func (r *reader) metrics() Metrics {
	micros := func() time.Duration { return time.Duration(r.u64()) * time.Microsecond }
	return Metrics{r.u64(), r.u64(), micros(), micros()}
}

// oneOf reads a byte that picks a name. A later server may know more names.
func (r *reader) oneOf(names ...string) string {
	if i := int(r.u8()); i < len(names) {
		return names[i]
	}
	return "other"
}

// decode says whether the answer is a description that this client understands.
func (d *Description) decode(a *answer) bool {
	*d = Description{}
	version := a.u32() >> 16
	a.row(d.readNode)
	a.table(func(row *reader) {
		group := row.u64()
		row.short = row.short || group == 0 // no group has this number
		d.Placement = append(d.Placement, group)
	})
	a.table(func(row *reader) { d.Members = append(d.Members, Member{row.u32(), row.str()}) })
	a.table(d.readGroup)
	return a.code == ansDescription && version == 2 && !a.short && len(d.Placement) > 0 && len(d.Members) > 0
}

func (d *Description) newestMember() uint32 { return d.Members[len(d.Members)-1].Node }

func (d *Description) readNode(row *reader) {
	copy(d.Cluster[:], row.take(16))
	d.Node = row.u32()
	d.State = row.oneOf("recovering", "serving", "stopping")
	d.Durability = row.oneOf("durable", "strict", "unsafe")
	row.take(2)
	d.BootCounter, d.Up = row.u64(), time.Duration(row.u64())
	d.LogBytes, d.LogBudgetBytes = row.u64(), row.u64()
	d.Metrics, d.DiskMode = row.metrics(), row.str()
	d.SnapshotBytes, d.incarnation = row.u64(), row.u64()
}

func (d *Description) readGroup(row *reader) {
	g := GroupStatus{Group: row.u64(), Leader: row.u32()}
	g.Role = row.oneOf("follower", "pre-candidate", "candidate", "leader", "learner", "no replica")
	memory, doubt, _ := row.u8(), row.u8(), row.u8()
	g.Stalled, g.Refusing, g.InDoubt = memory&1 != 0, memory&2 != 0, doubt != 0
	g.Term, g.Commit, g.Applied, g.LastIndex = row.u64(), row.u64(), row.u64(), row.u64()
	d.Groups = append(d.Groups, g)
}

// A clusterID tells a cluster from all others, also from an earlier one at the same addresses.
type clusterID struct {
	bytes [16]byte
	era   *era
}

// A placement has the group of each partition.
type placement []uint64

// hashTag finds the part between the first { and the next }. If a key has one, only that part is hashed.
func hashTag(key string) (tag string, found bool) {
	_, behind, _ := strings.Cut(key, "{")
	tag, _, found = strings.Cut(behind, "}")
	return tag, found && tag != ""
}

// groupOf hashes with FNV-1a and a final mix, like every server and client.
func (p placement) groupOf(key string) uint64 {
	return p[partitionOf(key, len(p))]
}

func partitionOf(key string, partitions int) int {
	if tag, found := hashTag(key); found {
		key = tag
	}
	h := uint64(0xcbf29ce484222325)
	for _, b := range []byte(key) {
		h = (h ^ uint64(b)) * 0x100000001b3
	}
	h = (h ^ h>>33) * 0xff51afd7ed558ccd
	h = (h ^ h>>33) * 0xc4ceb9fe1a85ec53
	return int((h ^ h>>33) % uint64(partitions))
}

// groupsOfPrefix lists the groups that can have keys with a prefix, ascending.
func (p placement) groupsOfPrefix(prefix string) []uint64 {
	if _, found := hashTag(prefix); found {
		return []uint64{p.groupOf(prefix)}
	}
	groups := map[uint64]bool{}
	for _, group := range p {
		groups[group] = true
	}
	return slices.Sorted(maps.Keys(groups))
}
