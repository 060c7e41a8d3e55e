package meta

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
)

var rewrite = flag.Bool("rewrite", false, "write what the golden scripts of testdata/cluster give")

// goldenCluster runs golden scripts. A line `> command arguments` is a decision. The lines
// below it are the response, the records, and the partitions that changed:
//
//	> beat 2
//	  ok
//	  broker 2 unfenced
//	  a-0 leader 2 epoch 1.3 isr [2] elr [1]
//
// Arguments are words, or name=value. An epoch is leader epoch and partition epoch.
type goldenCluster struct {
	*clusterModel
	response string
}

func TestGoldenScriptsOfAClusterReadAsWritten(t *testing.T) {
	paths, err := filepath.Glob("testdata/cluster/*.txt")
	if err != nil || len(paths) == 0 {
		t.Fatal(paths, err)
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			script, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			got := runScript(t, string(script))
			if *rewrite {
				if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if diff := cmp.Diff(strings.Split(string(script), "\n"), strings.Split(got, "\n")); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// runScript returns the script with the results that it produces.
func runScript(t *testing.T, script string) string {
	s := &goldenCluster{clusterModel: &clusterModel{image: NewImage(), settings: clusterSettings()}}
	s.c = NewController(s.image, s.settings, env.RandStream(1, 1, "controller"))
	replay(t, s.image, BootstrapRecords(1)...)
	var out strings.Builder
	for line := range strings.Lines(script) {
		verb, ok := strings.CutPrefix(line, "> ")
		if !ok {
			if !strings.HasPrefix(line, "  ") {
				out.WriteString(line)
			}
			continue
		}
		out.WriteString(line)
		for _, result := range s.runCommand(t, strings.Fields(verb)) {
			out.WriteString("  " + result + "\n")
		}
	}
	return out.String()
}

// runCommand runs one line and returns its results.
func (s *goldenCluster) runCommand(t *testing.T, words []string) []string {
	a := arguments(words[1:])
	verb, ok := commands[words[0]]
	if !ok {
		t.Fatalf("no verb %q", words[0])
	}
	s.response = ""
	records := verb(s, a)
	var lines []string
	if s.response != "" {
		lines = append(lines, s.response)
	}
	was := s.partitionStates()
	for _, r := range records {
		replay(t, s.image, r)
		lines = append(lines, s.describeRecord(r)...)
	}
	for topic := range s.image.Topics() {
		for i := range topic.Partitions {
			p := &topic.Partitions[i]
			if old, ok := was[PartitionKey{topic.ID, p.Index}]; !ok || old.PartitionEpoch != p.PartitionEpoch {
				lines = append(lines, describePartition(topic, p))
			}
		}
	}
	return lines
}

// describeRecord returns a record in words. Changed partitions are printed separately.
func (s *goldenCluster) describeRecord(r Record) []string {
	switch r := r.(type) {
	case *RegisterBrokerRecord:
		state := ""
		if r.Fenced {
			state = ", fenced"
		}
		return []string{fmt.Sprintf("broker %d registered, epoch %d%s", r.BrokerID, r.BrokerEpoch, state)}
	case *BrokerRegistrationChangeRecord:
		states := []string{"unfenced", "changed", "fenced"}
		state := states[r.Fenced+1]
		if r.InControlledShutdown > 0 {
			state = "in controlled shutdown"
		} else if r.LogDirs != nil {
			state = fmt.Sprintf("has %d log directories", len(r.LogDirs))
		}
		return []string{fmt.Sprintf("broker %d %s", r.BrokerID, state)}
	case *UnregisterBrokerRecord:
		return []string{fmt.Sprintf("broker %d unregistered", r.BrokerID)}
	case *ClearELRRecord:
		return []string{"ELR cleared of " + strconv.Quote(r.TopicName)}
	case *FeatureLevelRecord:
		return []string{fmt.Sprintf("%s at level %d", r.Name, r.Level)}
	}
	return nil
}

// describePartition returns a partition in one line, without empty fields.
func describePartition(t *Topic, p *Partition) string {
	line := fmt.Sprintf("%s-%d leader %d epoch %d.%d isr %v",
		t.Name, p.Index, p.Leader, p.LeaderEpoch, p.PartitionEpoch, p.ISR)
	add := func(name string, list []int32) {
		if len(list) > 0 {
			line += fmt.Sprint(" ", name, " ", list)
		}
	}
	add("elr", p.ELR)
	add("last", p.LastKnownELR)
	add("of", p.Replicas)
	add("adding", p.Adding)
	add("removing", p.Removing)
	if p.LeaderRecoveryState == recovering {
		line += " recovering"
	}
	return line
}

// arguments are the words after a command.
type arguments []string

func (a arguments) get(name string) (string, bool) {
	for _, word := range a {
		if value, ok := strings.CutPrefix(word, name+"="); ok {
			return value, true
		}
	}
	return "", false
}

func (a arguments) has(word string) bool {
	for _, w := range a {
		if w == word {
			return true
		}
	}
	return false
}

// brokerID returns the number at a position.
func (a arguments) brokerID(at int) int32 { return parseIDs(a[at])[0] }

func (a arguments) number(name string, otherwise int64) int64 {
	if text, ok := a.get(name); ok {
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			panic(err)
		}
		return n
	}
	return otherwise
}

func parseIDs(list string) (out []int32) {
	for _, text := range strings.Split(list, ",") {
		n, err := strconv.ParseInt(text, 10, 32)
		if err != nil {
			panic(err)
		}
		out = append(out, int32(n))
	}
	return out
}

// partitionNamed returns the partition with a name like a-0.
func (s *goldenCluster) partitionNamed(name string) (*Topic, *Partition) {
	topic, index, _ := strings.Cut(name, "-")
	t := s.image.Topic(topic)
	return t, t.Partition(parseIDs(index)[0])
}

func (s *goldenCluster) setResponse(code int16) {
	s.response = "ok"
	if code != 0 {
		s.response = kerr.ErrorForCode(code).(*kerr.Error).Message
	}
}

func parseDuration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return d
}
