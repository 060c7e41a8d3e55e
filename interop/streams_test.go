//go:build interop

package interop

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/conformance"
)

// streamsClasses returns a class path with Kafka Streams and the programs in java/ that use it.
var streamsClasses = sync.OnceValues(func() (string, error) {
	jars, err := conformance.FetchJars(context.Background(), "kafka-streams-"+conformance.KafkaVersion,
		conformance.Artifact{Group: "org.apache.kafka", Name: "kafka-streams", Version: conformance.KafkaVersion})
	if err != nil {
		return "", err
	}
	dir, err := cacheDir("streams")
	if err != nil {
		return "", err
	}
	jars = filepath.Join(jars, "*")
	return dir + string(os.PathListSeparator) + jars,
		run("javac", "-cp", jars, "-d", dir, filepath.Join("java", "WordCount.java"))
})

const (
	countedWords = 20 // different words
	wordsPerLine = 5
)

func TestKafkaStreamsCountsEachWordOnceThroughRestarts(t *testing.T) {
	countWords(t, startCluster(t, 1), 1)
}

func TestKafkaStreamsCountsEachWordOnceThroughRollingRestarts(t *testing.T) {
	countWords(t, startCluster(t, 3,
		append([]string{"default.replication.factor=3", "min.insync.replicas=2"}, copyProperties...)...), 1, 2, 3)
}

// countWords runs a Kafka Streams application while one node after the other is stopped or killed.
func countWords(t *testing.T, c *cluster, nodes ...int32) {
	java := requireProgram(t, "java")
	requireProgram(t, "javac")
	classes := requireInstalled(t, "Kafka Streams", streamsClasses)
	c.create("lines", 4, min(len(nodes), 2), nodes...)
	c.create("counts", 2, min(len(nodes), 2), nodes...)
	app := exec.Command(java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classes,
		"WordCount", strings.Join(c.addrs(), ","), "lines", "counts", t.TempDir())
	app.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	var errs strings.Builder
	app.Stderr = &errs
	must(t, app.Start())
	t.Cleanup(func() {
		_ = app.Process.Signal(syscall.SIGTERM)
		_ = app.Wait() // it ends with the status of a signal
		if t.Failed() {
			t.Logf("the application says:\n%s", tail([]byte(errs.String())))
		}
	})
	counts := c.readCounts()
	want := map[string]int{}
	cl := c.client(kgo.DefaultProduceTopic("lines"),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }))
	produce := func(lines int) {
		for range lines {
			var line []string
			for range wordsPerLine {
				word := fmt.Sprintf("word-%d", rand.IntN(countedWords))
				line = append(line, word)
				want[word]++
			}
			must(t, cl.ProduceSync(testContext(t), &kgo.Record{Value: []byte(strings.Join(line, " "))}).FirstErr())
		}
	}
	for i, start := 0, time.Now(); time.Since(start) < chaosDuration(t) || i < len(nodes); i++ {
		s := c.nodes[i%len(nodes)]
		produce(100)
		counts.await(t, want)
		produce(100)
		time.Sleep(time.Duration(rand.IntN(300)) * time.Millisecond)
		if rand.IntN(2) == 0 {
			s.kill9()
		} else {
			s.stop()
		}
		if len(nodes) > 1 { // the application continues without this node
			produce(100)
			counts.await(t, want)
		}
		s.startAndWait()
		c.awaitAllInSync()
	}
	produce(100)
	counts.await(t, want)
}

// awaitAllInSync waits until all replicas of all topics are in sync, as an operator does between restarts.
func (c *cluster) awaitAllInSync() {
	topics, err := c.admin.ListTopicsWithInternal(testContext(c.t))
	must(c.t, err)
	for _, topic := range topics.Names() {
		c.awaitPartitions("all replicas are in sync", func(all []kadm.PartitionDetail) bool {
			return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return len(p.ISR) < len(p.Replicas) })
		}, topic)
	}
}

// wordCounts checks the counts that an application writes: those of each word must be 1, 2, 3, ...
type wordCounts struct {
	mu     sync.Mutex
	latest map[string]int
	errs   []string
}

func (c *cluster) readCounts() *wordCounts {
	w := &wordCounts{latest: map[string]int{}}
	cl := c.client(kgo.ConsumeTopics("counts"), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	ctx, cancel := context.WithCancel(context.Background())
	c.t.Cleanup(cancel)
	go func() {
		for ctx.Err() == nil {
			cl.PollFetches(ctx).EachRecord(w.add)
		}
	}()
	return w
}

func (w *wordCounts) add(r *kgo.Record) {
	w.mu.Lock()
	defer w.mu.Unlock()
	word := string(r.Key)
	w.latest[word]++
	if string(r.Value) != fmt.Sprint(w.latest[word]) {
		w.errs = append(w.errs,
			fmt.Sprintf("%s: count %s at %d/%d, not %d", word, r.Value, r.Partition, r.Offset, w.latest[word]))
	}
}

// await waits until the application has counted all words.
func (w *wordCounts) await(t *testing.T, want map[string]int) {
	t.Helper()
	missing := func() (text []string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if len(w.errs) > 0 {
			t.Fatalf("%d wrong counts: %v", len(w.errs), w.errs[:min(5, len(w.errs))])
		}
		for word, n := range want {
			if w.latest[word] != n {
				text = append(text, fmt.Sprintf("%s: %d of %d", word, w.latest[word], n))
			}
		}
		return text
	}
	start := time.Now()
	for len(missing()) > 0 {
		if time.Since(start) > 2*awaitTimeout {
			t.Fatalf("not all words were counted within %v: %v", 2*awaitTimeout, missing())
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Logf("%v counted after %v", time.Now().Format(time.TimeOnly), time.Since(start).Round(time.Millisecond))
}
