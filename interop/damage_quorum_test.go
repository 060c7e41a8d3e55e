//go:build interop

package interop

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// quorumTargets are the files of a quorum voter, as patterns below its data directory.
var quorumTargets = []struct{ name, pattern string }{
	{"metadata segments", "__cluster_metadata-0/*.log"}, {"metadata checkpoints", "__cluster_metadata-0/*.checkpoint"},
	{"quorum-state", "__cluster_metadata-0/quorum-state"},
	{"metadata recovery point", "__cluster_metadata-0/recovery-point"}, {"the metadata log", "__cluster_metadata-0"},
	{"meta.properties", "meta.properties"},
}

// damageQuorum damages files of the metadata quorum on one of the three voters, in two of three
// rounds. It has its own random source.
func (d *damager) damageQuorum(rng *rand.Rand, i int) {
	s := d.c.nodes[i]
	target := quorumTargets[rng.IntN(len(quorumTargets))]
	found, err := filepath.Glob(filepath.Join(s.data, target.pattern))
	must(s.t, err)
	how := []string{"delete", "truncate", "empty", "rename", "restore"}[rng.IntN(5)]
	if target.name == "meta.properties" && (how == "truncate" || how == "empty") {
		how = "delete" // with a partial identity a node refuses to start until an operator deletes the file
	}
	if rng.IntN(3) == 0 || len(found) == 0 {
		return
	}
	d.description += fmt.Sprintf(" node %d: %s %s (%d);", s.id, how, target.name, len(found))
	for _, path := range found {
		must(s.t, damagePath(rng, how, path, d.backups[i]+strings.TrimPrefix(path, s.data)))
	}
}

// addVoterLine matches the command in a node's log that makes it a voter again.
var addVoterLine = regexp.MustCompile(`odradek (cluster add-voter \d+ --listener \S+ --bootstrap-server) HOST:PORT`)

// addVotersBack runs the commands that nodes ask their operator to run.
func (d *damager) addVotersBack() error {
	for _, s := range d.c.nodes {
		commands := s.addVoterCommands()
		if len(commands) <= d.votersAdded[s.id] {
			continue
		}
		if err := d.c.runCommand(commands[len(commands)-1]); err != nil {
			return err
		}
		d.votersAdded[s.id] = len(s.addVoterCommands()) // removing the old voter repeats the message
		d.c.t.Logf("%v node %d got its vote back", time.Now().Format(time.TimeOnly), s.id)
	}
	return nil
}

// addVoterCommands returns the add-voter commands in a node's log.
func (s *server) addVoterCommands() (commands []string) {
	text, err := os.ReadFile(s.Log)
	must(s.t, err)
	for _, line := range addVoterLine.FindAllSubmatch(text, -1) {
		commands = append(commands, string(line[1]))
	}
	return commands
}

// runCommand runs an odradek command whose last argument is the bootstrap servers.
func (c *cluster) runCommand(command string) error {
	path, err := buildBinary()
	must(c.t, err)
	args := append(strings.Fields(command), strings.Join(c.addrs(), ","))
	if out, err := exec.Command(path, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("odradek %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return nil
}

// checkVoters returns an error unless every node is an active voter with its current directory
// id.
func (c *cluster) checkVoters(cl *kgo.Client) error {
	req := kmsg.NewPtrDescribeQuorumRequest()
	x := kmsg.NewDescribeQuorumRequestTopic()
	x.Topic, x.Partitions = "__cluster_metadata", append(x.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, x)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	resp, err := req.RequestWith(ctx, cl)
	if err == nil {
		err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("describe the quorum: %w", err)
	}
	voters := map[int32]kmsg.DescribeQuorumResponseTopicPartitionReplicaState{}
	for _, v := range resp.Topics[0].Partitions[0].CurrentVoters {
		voters[v.ReplicaID] = v
	}
	for _, s := range c.nodes {
		v, votes := voters[s.id]
		since := time.Since(time.UnixMilli(v.LastCaughtUpTimestamp))
		if !votes || v.ReplicaDirectoryID != s.directory() || since > 3*time.Second {
			return fmt.Errorf("node %d does not vote: %+v", s.id, v)
		}
	}
	return nil
}
