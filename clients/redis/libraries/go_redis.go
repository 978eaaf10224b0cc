// go-redis 5, which is the version in Debian 12, with its default settings. The argument is the port.
package main

import (
	"fmt"
	"log"
	"os"
	"sort"
	"time"

	redis "gopkg.in/redis.v5"
)

func expect(expected string, command fmt.Stringer) {
	if command.String() != expected {
		log.Fatalf("got %q, expected %q", command, expected)
	}
}

func main() {
	client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + os.Args[1]})
	client.Del("{go}:n")
	expect("set {go}:a hello ex 600: OK", client.Set("{go}:a", "hello", 10*time.Minute))
	expect("setnx {go}:a other: false", client.SetNX("{go}:a", "other", 0))
	transaction := client.TxPipeline()
	sum, value := transaction.Incr("{go}:n"), transaction.Get("{go}:a")
	transaction.Exec()
	expect("incr {go}:n: 1", sum)
	expect("get {go}:a: hello", value)
	expect("mget {go}:n {go}:none: [1 <nil>]", client.MGet("{go}:n", "{go}:none"))
	var keys []string
	for scan := client.Scan(0, "{go}:*", 1).Iterator(); scan.Next(); {
		keys = append(keys, scan.Val())
	}
	if sort.Strings(keys); fmt.Sprint(keys) != "[{go}:a {go}:n]" {
		log.Fatalf("the scan found %v", keys)
	}
	fmt.Println("go-redis 5")
}
