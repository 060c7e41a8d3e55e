//go:build interop

package verify

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// transcript returns the commands (after "$ ") of a part of a document, and their output.
func transcript(t *testing.T, file, from, to string) (script, output string) {
	text, err := os.ReadFile(file)
	must(t, err)
	_, part, _ := strings.Cut(string(text), from)
	part, _, _ = strings.Cut(part, to)
	for _, block := range regexp.MustCompile(`(?m)^    \$ .*\n(    .*\n)*`).FindAllString(part, -1) {
		for line := range strings.Lines(block) {
			if command, ok := strings.CutPrefix(line[4:], "$ "); ok {
				script += command
			} else {
				output += line[4:]
			}
		}
	}
	if script == "" {
		t.Fatalf("%s has no commands after %q", file, from)
	}
	return script, output
}

func runScript(t *testing.T, dir, script string) string {
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-exc", script)
	cmd.Dir = dir
	cmd.Stderr = t.Output()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	if cmd.Process != nil {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // its jobs, if any are left
	}
	must(t, err)
	return string(out)
}

func link(t *testing.T, target, name string) {
	target, err := filepath.Abs(target)
	must(t, err)
	must(t, os.MkdirAll(filepath.Dir(name), 0o755))
	must(t, os.Symlink(target, name))
}

func TestTheCommandsOfTheGuideHaveTheOutputShown(t *testing.T) {
	dir, addr := t.TempDir(), startBrokers(t, 1).Nodes[0].Addr
	link(t, brokerBinary, dir+"/bin/odradek")
	link(t, "..", dir+"/streams")
	script, want := transcript(t, "../../docs/develop/streams.md", "# ", "## Verification")
	script = regexp.MustCompile(`bin/odradek [^|>\n]*`).ReplaceAllString(script, "$0 -b "+addr+" ")
	script = regexp.MustCompile(`bin/(wordcount|shop) `).ReplaceAllString(script, "$0 -brokers "+addr+" ")
	equal(t, runScript(t, dir, script), want)
}

func TestAnOutsideModuleUsesTheLibraryAndKafkatestAsDocumented(t *testing.T) {
	dir := t.TempDir()
	link(t, "../..", dir+"/odradek")
	must(t, os.CopyFS(dir+"/shop", os.DirFS("../examples/retail")))
	script, _ := transcript(t, "../../docs/develop/streams.md", "## Import the library", "\n## ")
	runScript(t, dir+"/shop", "go mod init example.com/shop\n"+script+`go test .
		mkdir broker; cp ../odradek/kafkatest/cluster_test.go broker
		go mod edit -replace odradek=../odradek; go mod tidy; go test ./broker`)
}
