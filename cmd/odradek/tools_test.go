package main

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestTopicsAreCreatedListedDescribedAndDeleted(t *testing.T) {
	forEachBroker(t, func(t *testing.T, addr string) {
		at := odradekCLI(addr)
		at.mustRun(t, "", "topic", "create", "-t", "life", "--partitions", "2", "--config", "retention.ms=100000",
			"--config", "cleanup.policy=compact,delete")
		at.mustRun(t, "", "topic", "create", "-t", "life", "--if-not-exists")
		_, errs := at.mustFail(t, 1, "", "topic", "create", "-t", "life")
		if !strings.Contains(errs, "TOPIC_ALREADY_EXISTS") {
			t.Errorf("created twice: %s", errs)
		}
		if list := at.mustRun(t, "", "topic", "list"); !slices.Contains(strings.Fields(list), "life") {
			t.Errorf("the list is %q", list)
		}
		shown := strings.Split(at.mustRun(t, "", "topic", "describe", "-t", "life"), "\n")
		if len(shown) != 4 || !strings.HasSuffix(shown[0],
			"\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: cleanup.policy=compact,delete,retention.ms=100000") ||
			shown[2] != "\tTopic: life\tPartition: 1\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: " {
			t.Errorf("it is described as %q", shown)
		}
		at.mustRun(t, "", "topic", "delete", "-t", "life")
		at.mustRun(t, "", "topic", "delete", "-t", "life", "--if-exists")
		_, errs = at.mustFail(t, 1, "", "topic", "describe", "-t", "life")
		if !strings.Contains(errs, "UNKNOWN_TOPIC_OR_PARTITION") {
			t.Errorf("described though deleted: %s", errs)
		}
	})
}

// 249 characters is the longest name that a topic can have. The partition's directory is renamed
// to a longer name before it is deleted.
func TestATopicWithALongNameIsDeletedAndCreatedAgain(t *testing.T) {
	data, long := t.TempDir(), strings.Repeat("x", 249)
	for range 2 { // the second node starts with the directory of the first
		t.Run("node", func(t *testing.T) {
			at := odradekCLI(startNodeInDir(t, data))
			for range 2 {
				at.mustRun(t, "", "topic", "create", "-t", long)
				at.mustRun(t, "a\n", "produce", "-t", long)
				at.mustRun(t, "", "topic", "delete", "-t", long)
			}
			at.mustRun(t, "", "topic", "create", "-t", long)
			at.mustRun(t, "b\n", "produce", "-t", long)
			got := at.mustRun(t, "", "consume", "-t", long, "--from-beginning", "-e")
			if strings.TrimSpace(got) != "b" {
				t.Errorf("it has %q", got)
			}
			at.mustRun(t, "", "topic", "delete", "-t", long)
		})
	}
	left, err := os.ReadDir(data)
	for _, e := range left {
		if strings.HasPrefix(e.Name(), "x") && !strings.HasSuffix(e.Name(), "-delete") { // file.delete.delay.ms
			t.Errorf("%s is left", e.Name())
		}
	}
	if err != nil {
		t.Error(err)
	}
}

func TestProducedRecordsAreConsumed(t *testing.T) {
	forEachBroker(t, func(t *testing.T, addr string) {
		at := odradekCLI(addr)
		at.mustRun(t, "", "topic", "create", "-t", "trip")
		for _, how := range [][]string{
			{}, {"-z", "gzip"}, {"-z", "snappy"}, {"-z", "lz4"}, {"-z", "zstd"}, {"--acks", "1"}, {"--acks", "0"},
			{"--no-idempotent"},
		} {
			at.mustRun(t,
				"k1=v1\nk2=\n", append([]string{"produce", "-t", "trip", "-K", "=", "-H", "from=test"}, how...)...)
		}
		lines := strings.Fields(at.mustRun(t, "", "consume", "-t", "trip", "--from-beginning", "-c", "16",
			"--timeout-ms", "10000", "-J"))
		if len(lines) != 16 {
			t.Fatalf("%d lines", len(lines))
		}
		for i, line := range lines {
			var r struct {
				Offset       int
				Key, Payload string
				Headers      []string
			}
			if err := json.Unmarshal([]byte(line), &r); err != nil {
				t.Fatal(err)
			}
			want := []string{"k1v1", "k2"}[i%2]
			if r.Offset != i || r.Key+r.Payload != want || !slices.Equal(r.Headers, []string{"from", "test"}) {
				t.Errorf("record %d is %s", i, line)
			}
		}
	})
}

func TestConsumeRespectsItsRange(t *testing.T) {
	forEachBroker(t, func(t *testing.T, addr string) {
		at := odradekCLI(addr)
		at.mustRun(t, "", "topic", "create", "-t", "ends", "--partitions", "-1", "--replication-factor", "-1")
		at.mustRun(t, "a\nb\nc\nd\n", "produce", "-t", "ends", "-p", "0", "--acks", "-1")
		for args, want := range map[string]string{
			"--from-beginning -e":        "a b c d",
			"--from-beginning -c 2":      "a b",
			"-o 2 -e":                    "c d",
			"-o -1 -e":                   "d",
			"--offset -2 -e":             "c d",
			"--offset=-1 -e":             "d",
			"-e":                         "",
			"-p 0 -o 3 --timeout-ms 500": "d",
			"-o @1 -e":                   "a b c d",
			"-o @99999999999999 -e":      "",
		} {
			got := at.mustRun(t, "", append([]string{"consume", "-t", "ends"}, strings.Fields(args)...)...)
			if strings.Join(strings.Fields(got), " ") != want {
				t.Errorf("%s: %q", args, got)
			}
		}
		_, errs := at.mustFail(t, 1, "", "consume", "-t", "ends", "-o", "9")
		if !strings.Contains(errs, "ends-0 at offset 9: OFFSET_OUT_OF_RANGE") {
			t.Errorf("beyond the end: %s", errs)
		}
	})
}

func TestMistakesAreNamedAtOnce(t *testing.T) {
	forEachBroker(t, func(t *testing.T, addr string) {
		at := odradekCLI(addr)
		at.mustRun(t, "", "topic", "create", "-t", "known")
		for args, want := range map[string]string{
			"consume -t missing -e":                     "UNKNOWN_TOPIC_OR_PARTITION",
			"consume -t known -p 1":                     "partition 1 does not exist",
			"consume -t known -G g -o -1":               "must be earliest or latest",
			"consume -t known -o soon":                  `invalid offset "soon"`,
			"consume -t known --property print.kex=y":   "unknown property print.kex",
			"produce -t known -p 7":                     "partition 7 does not exist",
			"produce -t known -H nameless":              "not of the form name=value",
			"produce -t known --property parse.key=yes": "must be true or false",
			"topic create -t a/b":                       "INVALID_TOPIC_EXCEPTION",
			"bench fetch -t known":                      "is empty",
			"bench transactions -t known --records 0":   "must be at least 1",
			"bench produce -t known --connections 0":    "must be at least 1",
		} {
			if _, errs := at.mustFail(t, 1, "x\n", strings.Fields(args)...); !strings.Contains(errs, want) {
				t.Errorf("%s: %s", args, errs)
			}
		}
	})
}

func TestATopicIsNamedByFlagOrArgument(t *testing.T) {
	at := odradekCLI(startNode(t))
	at.mustRun(t, "", "topic", "create", "one")
	at.mustRun(t, "", "topic", "create", "--topic", "two")
	at.mustRun(t, "v\n", "produce", "one")
	if got := at.mustRun(t, "", "consume", "one", "--from-beginning", "-e"); got != "v\n" {
		t.Errorf("read %q", got)
	}
	if got := at.mustRun(t, "", "topic", "describe", "one", "two"); strings.Count(got, "TopicId") != 2 {
		t.Errorf("described %q", got)
	}
	at.mustRun(t, "", "topic", "delete", "one", "-t", "two")
	if got := at.mustRun(t, "", "topic", "list"); got != "" {
		t.Errorf("there is still %q", got)
	}
	for _, args := range []string{"topic create", "topic create one -t two", "produce", "consume", "topic delete"} {
		c := command(strings.Fields(args)...)
		out, err := c.CombinedOutput()
		if err == nil || !strings.Contains(string(out), "topic") {
			t.Errorf("odradek %s: %v, %q", args, err, out)
		}
	}
}

func TestALineThatIsNoRecordDoesNotLoseThoseBeforeIt(t *testing.T) {
	forEachBroker(t, func(t *testing.T, addr string) {
		at := odradekCLI(addr)
		at.mustRun(t, "", "topic", "create", "-t", "lines")
		_, errs := at.mustFail(t, 1, "a:1\nb:2\nbad\nc:3\n", "produce", "-t", "lines", "-K", ":")
		if !strings.Contains(errs, "line 3") {
			t.Errorf("it says %s", errs)
		}
		got := at.mustRun(t, "", "consume", "-t", "lines", "--from-beginning", "-e", "-K", "=")
		if got != "a=1\nb=2\n" {
			t.Errorf("there is %q", got)
		}
	})
}

func TestToolsFailAtOnceWithoutABroker(t *testing.T) {
	unusedAddr := freeAddr(t)
	for _, args := range []string{"topic list", "produce -t t", "consume -t t", "bench produce"} {
		start := time.Now()
		_, errs := odradekCLI(unusedAddr).mustFail(t, 1, "", strings.Fields(args)...)
		if !strings.Contains(errs, "no bootstrap server is reachable") || !strings.Contains(errs, unusedAddr) {
			t.Errorf("%s: %s", args, errs)
		}
		if elapsed := time.Since(start); elapsed > 3*time.Second {
			t.Errorf("%s took %v", args, elapsed)
		}
	}
}

func TestBenchMeasuresWithBothClients(t *testing.T) {
	forEachBroker(t, func(t *testing.T, addr string) {
		at := odradekCLI(addr)
		for _, client := range []string{"raw", "franz"} {
			for _, args := range []string{
				"produce -t b2 --partitions 2 --connections 3 --warmup 500ms --duration 300ms --acks 1",
				"produce -t b1 --warmup 0s --duration 300ms --rate 100 -z lz4",
				"fetch -t b2 --connections 2 --fill-mb 1",
				"latency -t b3 --rate 200 --warmup 100ms --duration 300ms",
			} {
				checkResults(t, at.mustRun(t, "", strings.Fields("bench "+args+" --json - --client "+client)...),
					client+" "+args)
			}
		}
	})
}

func TestBenchCommitsTheTransactionsThatItCounts(t *testing.T) {
	at := odradekCLI(startNode(t))
	for _, client := range []string{"raw", "franz"} {
		args := "bench transactions --partitions 3 --connections 2 --records 7 --warmup 0s --duration 300ms " +
			"--json - -t " + client + " --client " + client
		var counted struct{ Records int }
		if err := json.Unmarshal([]byte(at.mustRun(t, "", strings.Fields(args)...)), &counted); err != nil {
			t.Fatal(err)
		}
		read := strings.Count(at.mustRun(t, "", "consume", "-t", client, "--from-beginning", "-e"), "\n")
		// the first transaction of each producer
		if uncounted := read - counted.Records; counted.Records == 0 || uncounted != 2*7 {
			t.Errorf("%s: %d records were counted, and %d read", client, counted.Records, read)
		}
		// The markers of the last transactions may be missing yet, so the number is not compared.
		if at.mustRun(t, "", "consume", "-t", client, "--from-beginning", "-e", "--isolation-level",
			"read_committed") == "" {
			t.Errorf("%s: no record is committed", client)
		}
	}
}

func TestBenchReportsAFailureBeforeTheFirstResult(t *testing.T) {
	args := "bench transactions -t tiny --config max.message.bytes=100 --record-size 200"
	_, errs := odradekCLI(startNode(t)).mustFail(t, 1, "", strings.Fields(args)...)
	if !strings.Contains(errs, "MESSAGE_TOO_LARGE") {
		t.Errorf("%s: %s", args, errs)
	}
}

// checkResults checks that every result has counted records and no errors.
func checkResults(t *testing.T, text, tool string) {
	t.Helper()
	for line := range strings.Lines(text) {
		var r struct {
			Requests, Records, Bytes int64
			Errors                   map[string]int
		}
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatalf("%s: %v", tool, err)
		}
		if r.Records == 0 || r.Requests == 0 || r.Bytes < r.Records || len(r.Errors) > 0 {
			t.Errorf("%s: %s", tool, line)
		}
	}
	if text == "" {
		t.Errorf("%s: no result", tool)
	}
}

func TestResultsGoToATableAndAFile(t *testing.T) {
	addr := startNode(t)
	file := t.TempDir() + "/results.json"
	table := odradekCLI(addr).mustRun(t, "", "bench", "produce", "--warmup", "0s", "--duration", "100ms",
		"--json", file)
	if !strings.Contains(table, "requests/s") || !strings.Contains(table, "produce raw") {
		t.Errorf("the table is %q", table)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	checkResults(t, string(text), fmt.Sprintf("the file %s", file))
}
