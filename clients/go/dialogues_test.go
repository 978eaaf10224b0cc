package apexkv

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

func TestDialogues(t *testing.T) {
	if os.Getenv("APEX_SERVERS") != "" {
		t.Skip("the dialogues bring their own cluster; run them without APEX_SERVERS")
	}
	driver := filepath.Join(t.TempDir(), "driver")
	if out, err := exec.Command("go", "build", "-o", driver, "./internal/driver").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	out, err := exec.Command("python3", "../conformance/run.py", driver).CombinedOutput()
	if err != nil || !regexp.MustCompile(`(?m)^[1-9]\d* passed, 0 failed$`).Match(out) {
		t.Errorf("%v\n%s", err, out)
	}
}
