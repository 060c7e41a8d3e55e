package diagnosis

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxVoterSilence is the time without a response to the active controller after which a voter is reported.
const maxVoterSilence = 5 * time.Second

type quorumMember = kmsg.DescribeQuorumResponseTopicPartitionReplicaState

func (c *Cluster) quorumProblems() (all []Problem) {
	if c.Quorum == nil {
		return []Problem{c.missingQuorum()}
	}
	p := c.Quorum.Topics[0].Partitions[0]
	var now int64
	for _, v := range p.CurrentVoters {
		now = max(now, v.LastFetchTimestamp)
	}
	for _, v := range p.CurrentVoters {
		id := v.ReplicaID
		hasOtherDir := func(o quorumMember) bool {
			return o.ReplicaID == id && o.ReplicaDirectoryID != v.ReplicaDirectoryID
		}
		b := c.broker(id)
		isReported := b != nil && (b.IsFenced || b.Err != nil)
		switch {
		case slices.ContainsFunc(p.Observers, hasOtherDir):
			all = append(
				all,
				Problem{CauseLostVote, id, fmt.Sprintf("Node %d has lost its vote with its directory", id),
					fmt.Sprintf("Run: odradek cluster add-voter %d", id)},
			)
		case now-v.LastFetchTimestamp > maxVoterSilence.Milliseconds() && !isReported:
			all = append(all, Problem{CauseSilentVoter, id,
				fmt.Sprintf("Voter %d does not respond to the active controller", id),
				"Start it, or check the network between the controllers. The quorum needs a majority of its voters."})
		}
	}
	return all
}

// missingQuorum says which voters respond while there is no active controller.
func (c *Cluster) missingQuorum() Problem {
	p := Problem{CauseNoQuorum, NoNode, fmt.Sprintf("The metadata quorum could not be described: %v", c.QuorumErr),
		"Start a majority of the voters. If most are lost, see docs/operate/recovery.md."}
	if errors.Is(c.QuorumErr, kerr.ClusterAuthorizationFailed) {
		p.Remedy = "Most problems are shown only to a user who may describe the cluster."
	}
	if len(c.Voters) == 0 {
		return p
	}
	var responding, silent []string
	for _, v := range c.Voters {
		if v.Responds {
			responding = append(responding, fmt.Sprint(v.ID))
		} else {
			silent = append(silent, fmt.Sprintf("%d at %s", v.ID, v.Address))
		}
	}
	p.Text = fmt.Sprintf("The metadata quorum has no active controller, so failed leaders are not replaced, and the "+
		"tables above may be outdated. Voters that respond: %s. Voters that do not: %s", list(responding), list(silent))
	if missing := len(c.Voters)/2 + 1 - len(responding); missing > 0 {
		p.Remedy = fmt.Sprintf("Start at least %d of the latter, or repair the network to them. "+
			"If their files are lost for good, see docs/operate/recovery.md.", missing)
		return p
	}
	p.Remedy = "These are a majority, so an election may be in progress. If this lasts, read the logs of the voters."
	if b := c.bestBroker(); b != nil && b.health().Failure != "" {
		p.Remedy = fmt.Sprintf("These are a majority. Broker %d reports: %s.", b.NodeID, b.Health.Failure)
	}
	return p
}

func list(items []string) string { return cmp.Or(strings.Join(items, ", "), "none") }
