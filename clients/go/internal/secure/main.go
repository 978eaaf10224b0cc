// Command secure is the Go program of clients/conformance/tls.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	apexkv "github.com/apexkv/apexkv/clients/go"
)

func main() {
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func run(address string, files []string) error {
	options := []apexkv.Option{apexkv.WithTimeout(4 * time.Second)}
	if len(files) > 0 {
		config, err := configOf(files)
		if err != nil {
			return err
		}
		options = append(options, apexkv.WithTLS(config))
	}
	if token, isSet := os.LookupEnv("TOKEN"); isSet {
		options = append(options, apexkv.WithToken(token))
	}
	client, err := apexkv.New(address, options...)
	if err != nil {
		return err
	}
	defer client.Close()
	// Past its key limit, the JDK answers every record with a KeyUpdate until ours arrives, and Go 1.26
	// closes the connection after 16 in a row. In production that costs one retry per 128 GiB. Under the
	// test's tiny limit every retry would fail too, so the value is written in parts of under 16 records.
	part := strings.Repeat("0123456789", 10_000)
	value := strings.Repeat(part, 10)
	err = client.Put("tls:go", part)
	for i := 1; i < 10 && err == nil; i++ {
		_, err = client.Append(context.Background(), "tls:go", part)
	}
	if err != nil {
		return err
	}
	got, err := client.Get("tls:go")
	if err == nil && got != value {
		return errors.New("another value came back")
	}
	return err
}

func configOf(files []string) (*tls.Config, error) {
	authorities, err := os.ReadFile(files[0])
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(authorities)
	if len(files) > 1 {
		certificate, err := tls.LoadX509KeyPair(files[1], files[2])
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	return config, nil
}
