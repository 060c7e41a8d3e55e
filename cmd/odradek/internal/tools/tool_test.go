package tools

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"odradek/internal/testpki"
)

func runTool(ctx context.Context, t *Tool, args ...string) (output string, code int) {
	var out strings.Builder
	code = t.Run(ctx, Process{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out}, args)
	return out.String(), code
}

func TestEachToolHasHelp(t *testing.T) {
	for _, tool := range All() {
		out, _ := runTool(t.Context(), Find("/opt/kafka/bin/"+tool.Name+".sh"), "--help")
		if !strings.HasPrefix(out, tool.Summary+"\nOption") {
			t.Errorf("%s: %s", tool.Name, out)
		}
	}
}

func TestProposedReplicasAreInDifferentRacks(t *testing.T) {
	brokers := []rackedBroker{{1, "a"}, {2, "b"}, {3, "a"}, {4, "a"}}
	for n, want := range [][]int32{{1, 2}, {2, 3}, {3, 2}, {4, 2}, {1, 2}} {
		if got := placeReplicas(brokers, n, 2); !slices.Equal(got, want) {
			t.Errorf("partition %d: %v, want %v", n, got, want)
		}
	}
}

// No command line may cause a panic in the parser or in the checks.
func FuzzCommandLine(f *testing.F) {
	for _, line := range []string{
		"", "- -- --= -=", "--=", "--entity-name", "--alter --entity-name= --entity-default", "format -gs- -t",
		"-b=x --to-offset -1 --state",
	} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		for _, tool := range All() {
			checksOnly := *tool
			checksOnly.run, checksOnly.stopsGracefully = func(*call) error { return nil }, false
			runTool(t.Context(), &checksOnly, strings.Split(line, " ")...)
		}
	})
}

// No file may cause a panic in kafka-dump-log.
func FuzzDumpLog(f *testing.F) {
	samples, _ := filepath.Glob("../../testdata/tools/files/*/*") // the pattern is valid
	for _, file := range samples {
		content, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(content)
	}
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, content []byte) {
		for _, suffix := range []string{".log", ".index", ".timeindex", ".txnindex", ".snapshot"} {
			file := testpki.WriteFile(dir, "0"+suffix, string(content))
			for _, option := range []string{
				"--offsets-decoder", "--transaction-log-decoder", "--cluster-metadata-decoder", "--index-sanity-check",
			} {
				runTool(t.Context(), &dumpLogTool, "--files", file, option)
			}
		}
	})
}
