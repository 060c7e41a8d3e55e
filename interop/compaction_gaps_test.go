//go:build interop

package interop

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// gapLayouts are the partitions of the topic "gaps", in the syntax of buildLog.
var gapLayouts = []struct{ name, layout string }{
	{"at the start", "gap:100 records:3"},
	{"in the middle", "records:8 gap:100 records:3 gap:1 records:1"},
	{"at the end", "records:8 gap:100"},
	{"before an empty segment", "records:8 gap:100 roll"},
	{"and no record", "gap:100 roll"},
	{"many in a row", "records:8 " + strings.Repeat("gap:7 ", 20) + "records:3"},
	{"at the end of a segment", "records:8 gap:100 roll records:3"},
	{"as whole segments", "gap:100 roll gap:100 roll gap:100 roll gap:5 records:3"},
	{"of billions of offsets", "records:8 gap:2000000000 roll gap:2000000000 records:3"},
	{"of all kinds", "records:8 purged:9 emptied:3 records:1 emptied:3 roll purged:9 records:1 purged:9"},
	{"in transactions",
		"gap:6 txn:2 gap:9 abort gap:9 txn:2 gap:9 roll gap:9 commit gap:9 txn:1 gap:9 roll abort gap:9 records:1"},
}

// followOptions say how a client reads all partitions of the topic "gaps".
type followOptions struct {
	offset     int64
	fetchBytes int32 // per partition
	isolation  string
}

// gapClients start a client. The returned function returns the lines "partition TAB offset" of the
// records that it has read so far.
var gapClients = []struct {
	name  string
	start func(*testing.T, *server, followOptions) (output func() string)
}{
	{"franz-go", followWithFranz},
	{"java", func(t *testing.T, s *server, o followOptions) func() string {
		return o.start(t, s, smallJava(t, requireInstalled(t, "the Java client", javaClient), "Client", "follow")...)
	}},
	{"librdkafka", func(t *testing.T, s *server, o followOptions) func() string {
		return o.start(t, s, requireInstalled(t, "PyPI's confluent-kafka", python),
			filepath.Join("python", "client.py"), "follow")
	}},
	{"kafka-python", func(t *testing.T, s *server, o followOptions) func() string {
		return o.start(t, s, requireInstalled(t, "PyPI's kafka-python", python),
			filepath.Join("python", "kafka_python.py"), "follow")
	}},
	{"kafkajs", func(t *testing.T, s *server, o followOptions) func() string {
		return o.start(t, s, "env", "NODE_PATH="+requireInstalled(t, "npm's kafkajs", nodeModules),
			"node", filepath.Join("kafkajs", "follow.js"))
	}},
}

func TestClientsReadAcrossEmptyBatches(t *testing.T) {
	for _, c := range gapClients {
		for _, o := range []followOptions{
			{0, 1 << 20, readCommitted}, {5, 1, readCommitted}, {5, 150, readUncommitted},
		} {
			t.Run(fmt.Sprintf("%s/%d bytes", c.name, o.fetchBytes), func(t *testing.T) {
				s, want := serveGaps(t, o)
				output := c.start(t, s, o)
				check := func() error { return compareOffsets(output(), want) }
				awaitSuccess(t, awaitTimeout, check)
				for p, offset := range appendToEachLayout(t, s) {
					want[p] = append(want[p], offset)
				}
				awaitSuccess(t, awaitTimeout, check)
			})
		}
	}
}

// serveGaps starts a broker with the topic "gaps", and returns the offsets that a client must get
// from each partition.
func serveGaps(t *testing.T, o followOptions) (s *server, want [][]int64) {
	s = serveWith(t, "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1")
	s.create("gaps", int32(len(gapLayouts)), "retention.ms", "-1")
	appendToEachLayout(t, s) // creates the directories
	s.stop()
	for p, g := range gapLayouts {
		l := buildLog(t, g.layout)
		l.install(t, s, fmt.Sprint("gaps-", p))
		want = append(want,
			slices.DeleteFunc(l.visible[o.isolation], func(offset int64) bool { return offset < o.offset }))
	}
	s.startAndWait()
	return s, want
}

// appendToEachLayout appends a record to each partition, and returns the offsets.
func appendToEachLayout(t *testing.T, s *server) (offsets []int64) {
	c := s.client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableIdempotentWrite())
	for p := range gapLayouts {
		r := &kgo.Record{Topic: "gaps", Partition: int32(p), Key: []byte("last"), Value: []byte("last")}
		must(t, c.ProduceSync(testContext(t), r).FirstErr())
		offsets = append(offsets, r.Offset)
	}
	return offsets
}

func compareOffsets(output string, want [][]int64) (err error) {
	have := map[int][]int64{}
	for line := range strings.Lines(output) {
		var partition int
		var offset int64
		if _, err := fmt.Sscan(line, &partition, &offset); err != nil {
			return fmt.Errorf("line %q: %w", line, err)
		}
		have[partition] = append(have[partition], offset)
	}
	for p, g := range gapLayouts {
		if !slices.Equal(have[p], want[p]) {
			err = errors.Join(err, fmt.Errorf("gaps %s: read offsets %v, want %v", g.name, have[p], want[p]))
		}
	}
	return err
}

// start starts a client program with the arguments of the command "follow".
func (o followOptions) start(t *testing.T, s *server, command ...string) (output func() string) {
	p := startBackground(t,
		append(command, s.addr, "gaps", fmt.Sprint(o.offset), fmt.Sprint(o.fetchBytes), o.isolation)...)
	return func() string {
		p.checkRunning()
		return string(p.output("stdout"))
	}
}

func followWithFranz(t *testing.T, s *server, o followOptions) (output func() string) {
	isolation := map[string]kgo.IsolationLevel{
		readCommitted: kgo.ReadCommitted(), readUncommitted: kgo.ReadUncommitted(),
	}
	c := s.client(kgo.ConsumeTopics("gaps"), kgo.ConsumeStartOffset(kgo.NewOffset().At(o.offset)),
		kgo.FetchMaxWait(50*time.Millisecond),
		kgo.FetchMaxPartitionBytes(o.fetchBytes), kgo.FetchIsolationLevel(isolation[o.isolation]))
	var lines strings.Builder
	return func() string {
		if c.BufferedFetchRecords() > 0 {
			for _, r := range pollRecords(t, testContext(t), c) {
				fmt.Fprintf(&lines, "%d\t%d\n", r.Partition, r.Offset)
			}
		}
		return lines.String()
	}
}
