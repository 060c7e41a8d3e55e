//go:build interop

package interop

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// offsetGaps matches the dump tool's report of removed offsets, which it has for any cleaned log.
var offsetGaps = regexp.MustCompile(`(?m)^Non-consecutive offsets in .*\n|^ *-?\d+ is followed by \d+\n`)

func TestKafkasDumpToolReadsACleanedLog(t *testing.T) {
	requireProgram(t, "java")
	x := startTable(t, 1)
	s := x.nodes[0]
	x.write(200)
	x.awaitCleaned(s)
	s.stop()
	logs := files(t, s, "table-0", "*.log")
	java, args := toolCommand(t, "DumpLogSegments", []string{"--deep-iteration", "--files", strings.Join(logs, ",")})
	out, errs := executeBoth(t, nil, java, args...)
	problems := offsetGaps.ReplaceAll(errs, nil)
	if len(problems) > 0 || strings.Contains(string(out), "isvalid: false") {
		t.Errorf("Kafka's dump tool complains:\n%s%s", tail(out), tail(problems))
	}
	checkOutput(t, string(out), "count: 0 ", "deleteHorizonMs: OptionalLong[", "endTxnMarker: COMMIT")
	if n := strings.Count(string(out), "valueSize: 3000 "); n != len(x.values) {
		t.Errorf("Kafka's dump tool sees %d records, want %d", n, len(x.values))
	}
	checkDumpedIndexes(t, s, "table", len(logs))
}

var testerReduction = regexp.MustCompile(`\((\d+)\.\d% reduction\)`)

func TestKafkasLogCompactionTesterPasses(t *testing.T) {
	s := serveWith(t, append(eagerCleaner, "log.segment.bytes=1048576", "log.cleaner.dedupe.buffer.size=1100000")...)
	out := tool(t, "", "LogCompactionTester", "--bootstrap-server", s.addr, "--messages", "200000", "--duplicates", "4",
		"--percent-deletes", "10", "--compression-type", "lz4", "--sleep", "8")
	t.Log(out)
	checkOutput(t, out, " 0 mismatches", "Data verification is completed")
	reduction := testerReduction.FindStringSubmatch(out)
	if reduction == nil {
		t.Fatal("the output has no reduction")
	}
	if percent, _ := strconv.Atoi(reduction[1]); percent < 70 {
		t.Errorf("only %d %% of the records were removed", percent)
	}
}

func TestKafkaConnectRecoversFromCleanedTopics(t *testing.T) {
	s := serveWith(t, eagerCleaner...)
	s.create("lines", 1)
	w := startConnectWorker(t, s.addr)
	copied := w.startFileCopy("lines")
	for i := range 3 {
		copied.copyLine(fmt.Sprint("line ", i))
		for _, name := range []string{"changed", "deleted"} {
			w.configure(name, map[string]string{
				"connector.class": "FileStreamSink", "file": "/dev/null", "topics": "lines", "round": fmt.Sprint(i),
			})
		}
	}
	w.call(http.MethodDelete, "/connectors/deleted", nil)
	w.end(syscall.SIGTERM)
	for _, topic := range []string{"connect-configs", "connect-offsets", "connect-status", "__consumer_offsets"} {
		s.awaitLog(topic, checkCleaned)
	}
	s.kill9()
	s.startAndWait()
	w = startConnectWorker(t, s.addr)
	copied.copyLine("no line is copied twice")
	checkOutput(t, w.call(http.MethodGet, "/connectors/changed/config", nil), `"round":"2"`)
	if names := w.call(http.MethodGet, "/connectors", nil); strings.Contains(names, "deleted") {
		t.Errorf("a deleted connector is back: %s", names)
	}
}

func TestKafkaStreamsRestoresAStoreFromACleanedChangelog(t *testing.T) {
	classes := requireInstalled(t, "Kafka Streams", streamsClasses)
	single := startCluster(t, 1, eagerCleaner...)
	s := single.nodes[0]
	s.create("lines", 1)
	s.create("counts", 1)
	counts, want, c := single.readCounts(), map[string]int{}, s.client(kgo.DefaultProduceTopic("lines"))
	for range 2 {
		// without local state
		app := startBackground(t, smallJava(t, classes, "WordCount", s.addr, "lines", "counts", t.TempDir())...)
		for i := range 10 * countedWords {
			word := fmt.Sprint("word-", i%countedWords)
			want[word]++
			must(t, c.ProduceSync(testContext(t), kgo.StringRecord(word)).FirstErr())
			if i%countedWords == 0 { // several transactions
				counts.await(t, want)
			}
		}
		counts.await(t, want)
		app.end(syscall.SIGKILL)
		for _, topic := range []string{
			"word-count-KSTREAM-AGGREGATE-STATE-STORE-0000000003-changelog", "__consumer_offsets",
			"__transaction_state",
		} {
			s.awaitLog(topic, checkCleaned)
		}
		s.kill9()
		s.startAndWait()
	}
}
