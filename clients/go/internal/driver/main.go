// The conformance suite's driver for this client: reads calls, prints what came of them (clients/conformance).
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	apexkv "github.com/apexkv/apexkv/clients/go"
)

func main() {
	client, err := apexkv.New(os.Args[1])
	if err != nil {
		panic(err)
	}
	defer client.Close()
	seconds, err := strconv.ParseFloat(os.Args[2], 64)
	if err != nil {
		panic(err)
	}
	timeout := time.Duration(seconds * float64(time.Second))
	var together []chan string
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		line := lines.Text()
		if !strings.HasPrefix(line, "+") {
			fmt.Println(outcome(client, timeout, line))
			continue
		}
		said := make(chan string, 1)
		together = append(together, said)
		go func() { said <- outcome(client, timeout, line[1:]) }()
	}
	for _, said := range together {
		fmt.Println(<-said)
	}
}

func outcome(client *apexkv.Client, timeout time.Duration, line string) string {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	words := strings.Split(line, " ")
	for i, word := range words {
		words[i], _ = url.PathUnescape(word)
	}
	key := words[1]
	switch words[0] {
	case "GET":
		value, err := client.GetContext(ctx, key)
		if errors.Is(err, apexkv.ErrNotFound) {
			return "NOT_FOUND"
		}
		return said(err, "VALUE "+strings.ReplaceAll(url.QueryEscape(value), "+", "%20"))
	case "PUT":
		return said(client.PutContext(ctx, key, words[2]), "OK")
	case "DEL":
		deleted, err := client.DelContext(ctx, key)
		return said(err, either(deleted, "OK", "NOT_FOUND"))
	default:
		expected := &words[2]
		if words[2] == "-" {
			expected = nil
		}
		set, err := client.CompareAndSetContext(ctx, key, expected, words[3])
		return said(err, either(set, "OK", "CAS_FAILED"))
	}
}

func said(err error, otherwise string) string {
	var failed *apexkv.FailedError
	var unknown *apexkv.UnknownOutcomeError
	switch {
	case errors.As(err, &failed):
		return "FAILED " + strings.SplitN(failed.Message, ":", 2)[0]
	case errors.As(err, &unknown):
		return "UNKNOWN " + strings.SplitN(unknown.Message, ":", 2)[0]
	case err != nil:
		return err.Error()
	}
	return otherwise
}

func either(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}
