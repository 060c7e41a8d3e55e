package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"odradek/cmd/odradek/internal/tools"
	"odradek/cmd/odradek/internal/transcript"
	"odradek/conformance"
)

// toolSuites are the directories of testdata/tools, with the number of nodes that they need. The
// transcripts of a directory are played in the order of their names, on one cluster.
var toolSuites = map[string]int{"local": 0, "single": 1, "share": 1, "cluster": 3}

func TestToolsMatchTheTranscripts(t *testing.T) {
	for suite := range toolSuites {
		t.Run(suite, func(t *testing.T) {
			if testing.Short() && suite == "cluster" {
				t.Skip("waits for elections and throttled moves")
			}
			playSuite(t, suite, startOdradekNodes, runOurTool, func(s *transcript.Step, got string) {
				compareResult(t, s, s.OursWithOdradek(), got)
			})
		})
	}
}

func compareResult(t *testing.T, s *transcript.Step, want, got string) {
	if got != want {
		t.Errorf("$ %s\n%s", s.Command, conformance.Diff(want, got))
	}
}

// toolRunner runs a command line with our tools, or with Kafka's.
type toolRunner func(ctx context.Context, words []string, stdin string) transcript.Result

func runOurTool(ctx context.Context, words []string, stdin string) transcript.Result {
	var stdout, stderr strings.Builder
	code := tools.Find(words[0]).Run(ctx, toolProcess(strings.NewReader(stdin), &stdout, &stderr), words[1:])
	return transcript.Result{Stdout: stdout.String(), Stderr: stderr.String(), Code: code}
}

// playSuite calls visit with the result of each step. It writes a file if visit has changed its steps.
func playSuite(
	t *testing.T, suite string, start nodeStarter, run toolRunner, visit func(s *transcript.Step, got string),
) {
	player := newToolSession(t, toolSuites[suite], start, run)
	files, err := filepath.Glob(filepath.Join("testdata", "tools", suite, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatal("no transcripts: ", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		requireNoError(t, err)
		steps := transcript.Parse(string(text))
		if transcript.Format(steps) != string(text) {
			t.Fatalf("%s has lines that belong to no command", file)
		}
		for _, s := range steps {
			visit(s, player.Play(s))
		}
		if changed := transcript.Format(steps); changed != string(text) {
			requireNoError(t, os.WriteFile(file, []byte(changed), 0o644))
		}
	}
}

func requireNoError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
