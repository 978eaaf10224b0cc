package apexkv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The program around the README's examples that are no programs themselves.
const examplesProgram = `package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	apexkv "github.com/apexkv/apexkv/clients/go"
)

func main() {
	client, _ := apexkv.New("127.0.0.1:7001", apexkv.WithTimeout(30*time.Second))
	defer client.Close()
	for _, example := range []func(context.Context, *apexkv.Client) error{%s} {
		if err := example(context.Background(), client); err != nil {
			panic(err)
		}
	}
}
`

func TestTheReadmeExamplesPrintWhatTheySay(t *testing.T) {
	servers := realServers(t)
	readme := string(must(os.ReadFile("README.md")))
	examples := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(readme, -1)
	var functions string
	for _, example := range examples[1:] {
		if strings.Contains(example[1], `"carts"`) && os.Getenv("APEX_CARTS") == "" {
			continue
		}
		functions += "func(ctx context.Context, client *apexkv.Client) error {\n" + example[1] + "},\n"
	}

	// A module of its own, made as the README says.
	module := t.TempDir()
	run := func(command ...string) string {
		process := exec.Command(command[0], command[1:]...)
		process.Dir = module
		out, err := process.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		return string(out)
	}
	run("go", "mod", "init", "example")
	edit := strings.Fields(regexp.MustCompile("go mod edit .*").FindString(readme))
	edit[len(edit)-1] = strings.Replace(edit[len(edit)-1], "/path/to/apexkv", must(filepath.Abs("../..")), 1)
	run(edit...)

	for _, program := range []string{examples[0][1], fmt.Sprintf(examplesProgram, functions)} {
		var expected string
		for _, line := range regexp.MustCompile(`// prints: (.*\n)`).FindAllStringSubmatch(program, -1) {
			expected += line[1]
		}
		program = strings.Replace(program, "127.0.0.1:7001", servers, 1)
		if err := os.WriteFile(filepath.Join(module, "main.go"), []byte(program), 0o600); err != nil {
			t.Fatal(err)
		}
		if out := run("go", "run", "."); out != expected {
			t.Errorf("expected\n%sgot\n%s", expected, out)
		}
	}
}
