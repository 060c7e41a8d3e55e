//go:build interop

package interop

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// killAtFile kills the node as soon as the table has a file that matches a pattern, or after two
// seconds. It reports whether such a file is left.
func (s *server) killAtFile(pattern string) bool {
	exists := func() bool { return len(files(s.t, s, "table-0", pattern)) > 0 }
	for start := time.Now(); !exists() && time.Since(start) < 2*time.Second; {
		time.Sleep(100 * time.Microsecond)
	}
	s.kill9()
	return exists()
}

func TestCompactionSurvivesKillsWhileItReplacesSegments(t *testing.T) {
	x := startTable(t, 1)
	s, hits := x.nodes[0], map[string]int{}
	for round := 0; round < 12 || (len(hits) < 3 && round < 100); round++ {
		x.write(30)
		if pattern := []string{"*.swap", "*.log.cleaned.tmp", "*.index.cleaned.tmp"}[round%3]; s.killAtFile(pattern) {
			hits[pattern]++
		}
		s.startAndWait()
		s.awaitLog("table", x.compare)
	}
	t.Logf("files left by the kills: %v", hits)
	if len(hits) < 3 {
		t.Error("some steps of a cleaning were never interrupted")
	}
	x.awaitCleaned(s)
	if s.countLogged("ERROR") > 0 {
		t.Error("the node has logged an error")
	}
}

// removeFiles removes the files of the table that match the patterns.
func removeFiles(patterns ...string) func(*server) {
	return func(s *server) {
		for _, pattern := range patterns {
			for _, path := range files(s.t, s, "table-0", pattern) {
				must(s.t, os.RemoveAll(path))
			}
		}
	}
}

// editFirstFile changes the content of the table's first file that matches a pattern.
func editFirstFile(pattern string, edit func([]byte) []byte) func(*server) {
	return func(s *server) {
		path := files(s.t, s, "table-0", pattern)[0]
		data, err := os.ReadFile(path)
		must(s.t, err)
		must(s.t, os.WriteFile(path, edit(data), 0o644))
	}
}

func flipMiddleBit(data []byte) []byte {
	data[len(data)/2] ^= 1
	return data
}

// fileFault is something that happens to the files of a stopped node.
type fileFault struct {
	name  string
	apply func(*server)
}

// derivedFileFaults destroy no record.
var derivedFileFaults = []fileFault{
	{"no cleaner checkpoint", removeFiles("cleaner-checkpoint")},
	{"damaged cleaner checkpoint", editFirstFile("cleaner-checkpoint", flipMiddleBit)},
	{"no indexes", removeFiles("*index")},
	{"no producer snapshots", removeFiles("*.snapshot")},
	{"only segments", removeFiles("*index", "*.snapshot", "*-checkpoint", "recovery-point")},
}

func TestACleanedLogNeedsOnlyItsSegments(t *testing.T) {
	x := startTable(t, 1)
	s := x.nodes[0]
	x.write(50)
	x.awaitCleaned(s)
	for _, fault := range derivedFileFaults {
		t.Log(fault.name)
		x.write(30)
		s.killAtFile("*.swap")
		fault.apply(s)
		s.startAndWait()
		x.awaitCleaned(s)
	}
}

// In Apache Kafka such a replica keeps the deleted keys.
func TestAReplicaThatMissedTombstonesDoesNotKeepTheirKeys(t *testing.T) {
	x := startTable(t, 3)
	for i, s := range x.nodes {
		x.write(30)
		s.kill9()
		x.awaitPartitions("new coordinator", func(all []kadm.PartitionDetail) bool {
			return !slices.Contains(all[0].ISR, s.id)
		}, "__transaction_state")
		x.connect() // franz-go fails a transaction if it cannot dial the coordinator that it knows
		x.write(30)
		x.awaitCleaned(slices.Delete(slices.Clone(x.nodes), i, i+1)...)
		s.startAndWait()
		x.awaitFullISR()
		x.awaitCleaned(x.nodes...)
	}
}

func (x *table) awaitFullISR() {
	x.t.Helper()
	x.awaitPartitions("full ISR", func(all []kadm.PartitionDetail) bool {
		return len(all[0].ISR) == len(x.nodes)
	}, "table")
}

func TestADamagedCleanedReplicaIsCopiedAgain(t *testing.T) {
	x := startTable(t, 3)
	x.write(50)
	old, err := os.ReadFile(files(t, x.nodes[0], "table-0", "*.log")[0])
	must(t, err)
	for _, fault := range []fileFault{
		{"no directory", removeFiles("")},
		{"no first segment", removeFiles("00000000000000000000.*")},
		{"a flipped bit", editFirstFile("*.log", flipMiddleBit)},
		{"half a segment", editFirstFile("*.log", func(data []byte) []byte { return data[:len(data)/2] })},
		{"a segment from a backup", editFirstFile("*.log", func([]byte) []byte { return old })},
	} {
		x.awaitCleaned(x.nodes...)
		x.awaitFullISR()
		s := x.nodes[x.rng.IntN(len(x.nodes))]
		t.Logf("node %d: %s", s.id, fault.name)
		s.kill9()
		fault.apply(s)
		s.startAndWait()
		x.write(20)
	}
	x.awaitCleaned(x.nodes...)
}

func TestCompactionDoesNotTrustADamagedTransactionIndex(t *testing.T) {
	x := startTable(t, 1)
	s := x.nodes[0]
	x.configure("cleanup.policy", "delete")
	x.write(40)
	s.stop()
	editFirstFile("*.txnindex", func(entries []byte) []byte {
		const entrySize, endOfProducerID = 34, 9
		entries[len(entries)-entrySize+endOfProducerID] ^= 64
		return entries
	})(s)
	s.startAndWait()
	x.configure("cleanup.policy", "compact")
	x.awaitCleaned(s)
}

func TestCompactionContinuesAfterAFullDisk(t *testing.T) {
	dir := t.TempDir()
	smallDisk(t, dir, "64m")
	x := startTable(t, 1, "odradek.reserve.bytes=0", "log.dirs="+dir, "log.cleaner.min.compaction.lag.ms=500")
	s, filler := x.nodes[0], filepath.Join(dir, "filler")
	x.write(100)
	if os.WriteFile(filler, make([]byte, 64<<20), 0o644) == nil {
		t.Fatal("the disk is not full")
	}
	awaitSuccess(t, awaitTimeout, func() error {
		if s.countLogged("table-0: compaction failed") == 0 {
			return errors.New("the node has not logged a failed cleaning")
		}
		return nil
	})
	s.awaitLog("table", x.compare)
	must(t, os.Remove(filler))
	x.awaitCleaned(s)
}

func TestCompactionContinuesAfterAWrongRateLimitIsCorrected(t *testing.T) {
	x := startTable(t, 1, "log.cleaner.io.max.bytes.per.second=1")
	x.write(50)
	time.Sleep(2 * time.Second) // a cleaning begins, and pauses for hours
	x.nodes[0].awaitLog("table", func(records []*kgo.Record) error {
		if checkCleaned(records) == nil {
			t.Error("the rate limit has no effect")
		}
		return x.compare(records)
	})
	_, err := x.admin.AlterBrokerConfigs(testContext(t),
		[]kadm.AlterConfig{{Name: "log.cleaner.io.max.bytes.per.second", Value: new("1e9")}})
	must(t, err)
	x.awaitCleaned(x.nodes...)
}
