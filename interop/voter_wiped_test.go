//go:build interop

package interop

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

var directoryLine = regexp.MustCompile(`(?m)^directory\.id=(.*)$`)

// directory returns the directory id of a node.
func (s *server) directory() [16]byte {
	s.t.Helper()
	text, err := os.ReadFile(filepath.Join(s.data, "meta.properties"))
	must(s.t, err)
	found := directoryLine.FindSubmatch(text)
	if found == nil {
		s.t.Fatalf("meta.properties has no directory id: %s", text)
	}
	id, err := env.ParseUUID(string(found[1]))
	must(s.t, err)
	return id
}

// voters returns the directory ids of the quorum's voters.
func (c *cluster) voters() (ids [][16]byte) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	x := kmsg.NewDescribeQuorumRequestTopic()
	x.Topic = "__cluster_metadata"
	x.Partitions = append(x.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, x)
	resp, err := req.RequestWith(testContext(c.t), c.client())
	must(c.t, err)
	for _, v := range resp.Topics[0].Partitions[0].CurrentVoters {
		ids = append(ids, v.ReplicaDirectoryID)
	}
	return ids
}

func TestAVoterThatLostItsDiskFollowsUntilItIsAddedAgain(t *testing.T) {
	c := startCluster(t, 3, fastFailureDetection...)
	c.create("kept", 3, 2, 1, 2, 3)
	franzProduce(t, c.nodes[0], "kept", "none", recordLines)
	lost := c.nodes[2]
	old := lost.directory()
	lost.kill9()
	must(t, os.RemoveAll(lost.data))
	lost.startAndWait()
	c.awaitPartitions("a full ISR after the loss", func(all []kadm.PartitionDetail) bool {
		return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return len(p.ISR) < 3 })
	}, "kept")
	fresh := lost.directory()
	if all := c.voters(); slices.Contains(all, fresh) || !slices.Contains(all, old) {
		t.Fatalf("it votes although it was not added: %v", all)
	}
	remove := kmsg.NewPtrRemoveRaftVoterRequest()
	remove.VoterID, remove.VoterDirectoryID = 3, old
	removed, err := remove.RequestWith(testContext(t), c.client())
	must(t, err)
	must(t, kerr.ErrorForCode(removed.ErrorCode))
	add := kmsg.NewPtrAddRaftVoterRequest()
	add.VoterID, add.VoterDirectoryID, add.TimeoutMillis = 3, fresh, 10_000
	l := kmsg.NewAddRaftVoterRequestListener()
	l.Name, l.Host = "CONTROLLER", "127.0.0.1"
	port, err := strconv.Atoi(
		regexp.MustCompile(`CONTROLLER://127\.0\.0\.1:(\d+)`).FindStringSubmatch(readConfig(t, lost))[1])
	must(t, err)
	l.Port = uint16(port)
	add.Listeners = append(add.Listeners, l)
	added, err := add.RequestWith(testContext(t), c.client())
	must(t, err)
	must(t, kerr.ErrorForCode(added.ErrorCode))
	if all := c.voters(); !slices.Contains(all, fresh) || slices.Contains(all, old) || len(all) != 3 {
		t.Fatalf("the voters are %v", all)
	}
	// The new voter keeps the quorum available when another node fails.
	c.nodes[0].kill9()
	start := time.Now()
	for {
		_, err := c.admin.CreateTopic(testContext(t), 1, 1, nil, fmt.Sprintf("after-%d", time.Since(start)))
		if err == nil {
			break
		} else if time.Since(start) > awaitTimeout {
			t.Fatal(err)
		}
	}
}

func readConfig(t *testing.T, s *server) string {
	t.Helper()
	text, err := os.ReadFile(s.Config)
	must(t, err)
	return string(text)
}
