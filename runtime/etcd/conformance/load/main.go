// Command load runs one turn of `apex bench etcd --go-client`. Its arguments are the servers' process ids.
// It prints operations per second, their median and p99 in milliseconds, and the CPU microseconds per
// operation of this client and of the servers. Any error or wrong response ends it with exit code 1.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

var (
	endpoint = flag.String("endpoint", "", "HOST:PORT of a member")
	workload = flag.String("workload", "", "get, put, txn, list or watch")
	size     = flag.Int("size", 10000, "keys or watchers")
	page     = flag.Int("page", 500, "keys in a page of a list")
	duration = flag.Duration("time", 3*time.Second, "length of the turn")
	cold     = flag.Bool("cold", false, "skips the warm-up")
)

func main() {
	flag.Parse()
	prepare, known := workloads[*workload]
	require(known && *endpoint != "", "give -endpoint and -workload; see -help")
	// The client shares its cores with the servers, and its small heap would be collected all the time.
	debug.SetGCPercent(1000)
	time.AfterFunc(*duration+2*time.Minute, func() { log.Fatal("the store does not respond") })

	workers := prepare()
	if !*cold {
		run(workers, min(*duration/4, time.Second))
	}
	client, servers, start := cpuMicros("self"), cpuMicros(flag.Args()...), time.Now()
	millis := run(workers, *duration)
	seconds, count := time.Since(start).Seconds(), float64(len(millis))
	client, servers = cpuMicros("self")-client, cpuMicros(flag.Args()...)-servers
	slices.Sort(millis)
	fmt.Printf("%.1f %.3f %.3f %.1f %.1f\n",
		count/seconds, millis[len(millis)/2], millis[len(millis)*99/100], client/count, servers/count)
}

// run repeats each worker's operation, at least once, and returns all latencies in milliseconds.
func run(workers []func(), length time.Duration) []float64 {
	latencies := make([][]float64, len(workers))
	end := time.Now().Add(length)
	var all sync.WaitGroup
	for i, operation := range workers {
		all.Go(func() {
			for start := time.Now(); latencies[i] == nil || start.Before(end); start = time.Now() {
				operation()
				latencies[i] = append(latencies[i], time.Since(start).Seconds()*1000)
			}
		})
	}
	all.Wait()
	return slices.Concat(latencies...)
}

// cpuMicros adds up utime and stime, which proc(5) gives in hundredths of a second.
func cpuMicros(pids ...string) (micros float64) {
	for _, pid := range pids {
		stat := string(must(os.ReadFile("/proc/" + pid + "/stat")))
		for _, ticks := range strings.Fields(stat[strings.LastIndex(stat, ")"):])[12:14] {
			micros += must(strconv.ParseFloat(ticks, 64)) * 10000
		}
	}
	return micros
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func require(holds bool, problem string) {
	if !holds {
		log.Fatal(problem)
	}
}
