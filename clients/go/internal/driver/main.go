// The conformance suite's driver for this client: it reads calls and prints their outcomes, as
// clients/conformance/README.md says.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	apexkv "github.com/apexkv/apexkv/clients/go"
)

var ctx = context.Background()

type driver struct {
	client *apexkv.Client
	watch  *apexkv.Watch
	lease  *apexkv.Lease
	held   interface { // the last lease or lock
		io.Closer
		Lost() <-chan struct{}
	}
}

func main() {
	client := must(apexkv.New(os.Args[1], apexkv.WithTimeout(must(time.ParseDuration(os.Args[2]+"s")))))
	defer client.Close()
	d := &driver{client: client}
	var together []chan string
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 4<<20) // for the largest value, percent-encoded
	for lines.Scan() {
		switch line := lines.Text(); {
		case line == "WAIT":
			for _, said := range together {
				fmt.Println(<-said)
			}
			together = nil
		case strings.HasPrefix(line, "+"):
			said := make(chan string, 1)
			together = append(together, said)
			go func() { said <- outcome(d.call(line[1:])) }()
		default:
			fmt.Println(outcome(d.call(line)))
		}
	}
}

func outcome(said string, err error) string {
	var failed *apexkv.FailedError
	var unknown *apexkv.UnknownOutcomeError
	var gone *apexkv.HistoryGoneError
	switch {
	case err == nil:
		return said
	case errors.Is(err, apexkv.ErrNotFound):
		return "NOT_FOUND"
	case errors.Is(err, apexkv.ErrLocked):
		return "TAKEN"
	case errors.As(err, &failed):
		return either(errors.Is(err, apexkv.ErrFenced), "FENCED ", "FAILED ") + strings.Split(failed.Message, ":")[0]
	case errors.As(err, &unknown):
		return "UNKNOWN " + strings.Split(unknown.Message, ":")[0]
	case errors.As(err, &gone):
		return line("HISTORY_GONE", gone.Floor)
	}
	return err.Error()
}

func (d *driver) call(text string) (string, error) {
	c, w := d.client, words(text, " ")
	switch w[0] {
	case "GET":
		value, err := c.Get(w[1])
		return line("VALUE", word(value)), err
	case "ITEM":
		item, err := c.GetItem(ctx, w[1])
		return line("ITEM", word(item.Value), item.Version, item.Created), err
	case "PUT":
		return "OK", c.Put(w[1], w[2])
	case "DEL":
		return found(c.Del(w[1]))
	case "CAS":
		return compared(c.CompareAndSet(w[1], either(w[2] == "-", nil, &w[2]), w[3]))
	case "CAS_VERSION":
		return compared(c.CompareAndSetVersion(ctx, w[1], unsigned(w[2]), w[3]))
	case "CAD":
		return compared(c.CompareAndDelete(ctx, w[1], w[2]))
	case "CAD_VERSION":
		return compared(c.CompareAndDeleteVersion(ctx, w[1], unsigned(w[2])))
	case "DEL_PREFIX":
		count, err := c.DeletePrefix(ctx, w[1])
		return line("NUMBER", count), err
	case "DEL_RANGE":
		count, err := c.DeleteRange(ctx, w[1], w[2])
		return line("NUMBER", count), err
	case "INCR":
		sum, err := c.Increment(ctx, w[1], signed(w[2]))
		return line("NUMBER", sum), err
	case "APPEND":
		length, err := c.Append(ctx, w[1], w[2])
		return line("NUMBER", length), err
	case "GETSET":
		value, isFound, err := c.GetAndSet(ctx, w[1], w[2])
		return either(isFound, line("VALUE", word(value)), "NOT_FOUND"), err
	case "PUT_TTL":
		return "OK", c.PutExpiring(ctx, w[1], w[2], millis(w[3]))
	case "EXPIRE":
		return found(c.Expire(ctx, w[1], millis(w[2])))
	case "PERSIST":
		return found(c.Persist(ctx, w[1]))
	case "TTL":
		left, err := c.TimeToLive(ctx, w[1])
		return either(left == apexkv.Forever, "FOREVER", line("NUMBER", left.Milliseconds())), err
	case "TXN":
		return d.transact(strings.Split(text, " ")[1:])
	case "SCAN":
		return d.scan(options(w[1:]))
	case "SCAN_IN":
		return scanned(c.Keyspace(w[1]).Scan, c.Keyspace(w[1]).Keys, options(w[2:]))
	case "IN":
		s, err := inKeyspace(c.Keyspace(w[1]), w[2:])
		kind, value := either(s.Sloppy, "SLOPPY", "QUORUM"), either(s.Found, word(s.Value), "-")
		return line("STAMPED", s.Stamp.Time, s.Stamp.Origin, kind, value), err
	case "METRICS":
		m, err := c.Metrics()
		return line("METRICS", m.Gets, m.Puts, m.P99Get.Microseconds(), m.P99Put.Microseconds()), err
	case "PING":
		return "OK", c.PingAt(ctx, w[1])
	case "READING":
		d.client = c.Reading(map[string]apexkv.ReadFrom{"ANY_REPLICA": apexkv.AnyReplica, "STALE": apexkv.Stale}[w[1]])
		return "OK", nil
	case "FENCED":
		d.client = c.Fenced(w[1], unsigned(w[2]))
		return "OK", nil
	case "WATCH":
		return "OK", d.beginWatch(w[1], options(w[2:]))
	case "NEXT":
		return d.next(millis(w[1]))
	case "UNWATCH":
		return "OK", d.watch.Close()
	case "LEASE":
		lease, err := c.Lease(ctx, w[1], millis(w[2]))
		if err != nil {
			return "", err
		}
		d.lease, d.held = lease, lease
		return line("OK", lease.ID()), nil
	case "LEASE_PUT":
		return "OK", d.lease.Put(ctx, w[1], w[2])
	case "LOCK":
		lock, err := c.TryLock(ctx, w[1], millis(w[2]), millis(w[3]))
		if err != nil {
			return "", err
		}
		d.held = lock
		return line("OK", lock.Token()), nil
	case "LOST":
		return d.lost(millis(w[1])), nil
	case "RELEASE":
		return "OK", d.held.Close()
	}
	panic("unknown call: " + text)
}

func inKeyspace(space *apexkv.QuorumKeyspace, w []string) (apexkv.Stamped, error) {
	if w[0] == "PUT" {
		return space.Put(ctx, w[1], w[2])
	}
	return either(w[0] == "GET", space.GetStamped, space.Del)(ctx, w[1])
}

func (d *driver) transact(clauses []string) (string, error) {
	t := apexkv.NewTransaction()
	for _, clause := range clauses {
		switch w := words(clause, ","); w[0] {
		case "absent":
			t.IfAbsent(w[1])
		case "present":
			t.IfPresent(w[1])
		case "value":
			t.IfValue(w[1], w[2])
		case "version":
			t.IfVersion(w[1], unsigned(w[2]))
		case "get":
			t.Get(w[1])
		case "put":
			t.Put(w[1], w[2])
		case "del":
			t.Delete(w[1])
		case "incr":
			t.Increment(w[1], signed(w[2]))
		case "append":
			t.Append(w[1], w[2])
		case "else":
			t.Otherwise()
		default:
			panic("unknown clause: " + clause)
		}
	}
	ran, err := d.client.Transact(ctx, t)
	said := either(ran.Succeeded, "THEN", "ELSE")
	for _, r := range ran.Results {
		said += either(r.Found, fmt.Sprintf(" %d,%d,%d,%s", r.Version, r.Created, r.Number, word(r.Value)), " -")
	}
	return said, err
}

func (d *driver) scan(o map[string]string) (string, error) {
	if !has(o, "atomic") {
		return scanned(d.client.Scan, d.client.Keys, o)
	}
	scan := scanOf(o)
	scan.KeysOnly = has(o, "keys")
	items, err := d.client.ScanAtomic(ctx, scan)
	said := "KEYS"
	for _, item := range items {
		said += " " + word(item.Key) + either(scan.KeysOnly, "", "="+word(item.Value))
	}
	return said, err
}

func scanOf(o map[string]string) apexkv.Scan {
	scan := apexkv.Scan{Prefix: o["prefix"], From: o["from"], To: o["to"], Backwards: has(o, "backwards")}
	if has(o, "limit") {
		scan.Limit = int(signed(o["limit"]))
	}
	return scan
}

func scanned(withValues, keysOnly func(context.Context, apexkv.Scan) *apexkv.Scanner, o map[string]string) (string, error) {
	said, keys := []string{"KEYS"}, either(has(o, "keys"), keysOnly, withValues)(ctx, scanOf(o))
	for keys.Next() {
		said = append(said, word(keys.Item().Key)+either(has(o, "keys"), "", "="+word(keys.Item().Value)))
	}
	return strings.Join(said, " "), keys.Err()
}

func (d *driver) beginWatch(key string, o map[string]string) error {
	request := either(has(o, "prefix"), apexkv.WatchPrefix, apexkv.WatchKey)(key)
	if has(o, "previous") {
		request = request.WithPrevious()
	}
	if has(o, "after") {
		request = request.After(unsigned(o["after"]))
	}
	if has(o, "window") {
		request = request.WithWindow(int(signed(o["window"])))
	}
	if has(o, "position") {
		request = request.AfterPosition(must(apexkv.ParseWatchPosition(o["position"])))
	}
	if has(o, "resume") {
		request = request.AfterPosition(must(apexkv.ParseWatchPosition(d.watch.Position().String())))
	}
	watch, err := d.client.Watch(ctx, request)
	if err == nil {
		d.watch = watch
	}
	return err
}

func (d *driver) next(patience time.Duration) (string, error) {
	wait, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	e, err := d.watch.Next(wait)
	var failed *apexkv.FailedError
	if errors.Is(err, context.DeadlineExceeded) && !errors.As(err, &failed) {
		return "NONE", nil
	}
	value, previous := either(e.Kind == apexkv.EventPut, word(e.Value), "-"), either(e.PreviousVersion != 0, word(e.Previous), "-")
	return line(e.Kind, word(e.Key), value, e.Version, previous), err
}

func (d *driver) lost(patience time.Duration) string {
	select {
	case <-d.held.Lost():
		return "LOST"
	case <-time.After(patience):
		return "HELD"
	}
}

func words(text, separator string) []string {
	words := strings.Split(text, separator)
	for i := range words {
		words[i] = must(url.PathUnescape(words[i]))
	}
	return words
}

func options(words []string) map[string]string {
	options := map[string]string{}
	for _, each := range words {
		name, value, _ := strings.Cut(each, "=")
		options[name] = value
	}
	return options
}

func has(options map[string]string, name string) bool {
	_, found := options[name]
	return found
}

func found(yes bool, err error) (string, error)    { return either(yes, "OK", "NOT_FOUND"), err }
func compared(yes bool, err error) (string, error) { return either(yes, "OK", "CAS_FAILED"), err }
func line(words ...any) string                     { return strings.TrimSuffix(fmt.Sprintln(words...), "\n") }
func word(text string) string                      { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
func signed(word string) int64                     { return must(strconv.ParseInt(word, 10, 64)) }
func unsigned(word string) uint64                  { return must(strconv.ParseUint(word, 10, 64)) }
func millis(word string) time.Duration             { return time.Duration(signed(word)) * time.Millisecond }

func either[T any](condition bool, yes, no T) T {
	if condition {
		return yes
	}
	return no
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
