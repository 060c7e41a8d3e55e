package tools

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/options"
)

var metadataQuorumTool = Tool{
	Command: options.Command{
		Name: "kafka-metadata-quorum", Summary: "Inspect the metadata quorum, and change its voters.",
		Table: connectionOptions + controllerOption, ExactlyOne: bootstrapChoice, Subcommands: []*options.Command{
			{Name: "describe", Summary: "Print the state of the quorum.", Table: `
			--status          Print a summary.
			--replication     Print each voter and observer.
			--human-readable  With --replication: print ages instead of timestamps.`},
			{
				Name:    "add-controller",
				Summary: "Add the voter whose server.properties is --command-config.",
				Table:   dryRunOption,
			},
			{Name: "remove-controller", Summary: "Remove a voter.", Table: dryRunOption + `
			--controller-id -i <int> required           Its node.id.
			--controller-directory-id -d <id> required  The id of its metadata directory.
			--unregister                                Also remove its registration.`},
		},
	},
	Syntax: options.Argparse,
	check:  checkQuorumToolOptions,
	run: withAdmin(actions{
		"describe": describeQuorum, "add-controller": addController, "remove-controller": removeController,
	}.bySubcommand),
}

func checkQuorumToolOptions(c *call) error {
	_, err := os.Stat(c.Text("command-config"))
	return cmp.Or(
		failIf(c.Has("command-config") && errors.Is(err, fs.ErrNotExist), "Properties file %s does not exist.",
			c.Text("command-config")),
		failIf(c.Count("status", "replication") == 2,
			"Only one of --status or --replication should be specified with describe sub-command"),
		failIf(c.Command.Name == "describe" && !c.Has("status", "replication"),
			"One of --status or --replication must be specified with describe sub-command"),
		failIf(c.Count("status", "human-readable") == 2,
			"The option --human-readable is only supported along with --replication"),
		failIf(c.Command.Name == "add-controller" && !c.Has("command-config"),
			"You must supply the configuration file of the controller you are adding when using add-controller."),
		failIf(c.Int("controller-id") < 0, "Invalid negative --controller-id: %d", c.Int("controller-id")),
	)
}

type quorumReplica = kmsg.DescribeQuorumResponseTopicPartitionReplicaState

// quorumState is a quorum that has a leader.
type quorumState struct {
	kmsg.DescribeQuorumResponseTopicPartition
	leader quorumReplica
	nodes  []kmsg.DescribeQuorumResponseNode
}

func describeQuorum(c *call) error {
	resp, err := client.Await(c.admin, func(ctx context.Context) (*kmsg.DescribeQuorumResponse, error) {
		return admin.DescribeQuorum(ctx, c.admin)
	})
	if err != nil {
		return err
	}
	p := resp.Topics[0].Partitions[0]
	i := slices.IndexFunc(p.CurrentVoters, func(r quorumReplica) bool { return r.ReplicaID == p.LeaderID })
	if i < 0 {
		return failf("The leader, node %d, is not a voter. Try again after the next election.", p.LeaderID)
	}
	q := quorumState{p, p.CurrentVoters[i], resp.Nodes}
	return choose(c.Has("status"), q.printStatus, q.printReplication)(c)
}

func (q quorumState) printReplication(c *call) error {
	when := func(ms int64) any {
		return choose[any](c.Has("human-readable") && ms >= 0, fmt.Sprint(time.Now().UnixMilli()-ms, " ms ago"), ms)
	}
	rows := func(role string, replicas ...quorumReplica) [][]string {
		return mapped(replicas, func(r quorumReplica) []string {
			return console.Row(r.ReplicaID, console.FormatUUID(r.ReplicaDirectoryID), r.LogEndOffset,
				q.leader.LogEndOffset-r.LogEndOffset,
				when(r.LastFetchTimestamp), when(r.LastCaughtUpTimestamp), role)
		})
	}
	followers := filtered(q.CurrentVoters, func(r quorumReplica) bool { return r.ReplicaID != q.LeaderID })
	c.printTabbed(slices.Concat([][]string{
		{"NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status"},
	},
		rows("Leader", q.leader), rows("Follower", followers...), rows("Observer", q.Observers...)))
	return nil
}

func (q quorumState) printStatus(c *call) error {
	described, err := c.admin.DescribeCluster(false)
	if err != nil {
		return err
	}
	slowest := slices.MinFunc(q.CurrentVoters, func(a, b quorumReplica) int {
		return cmp.Compare(a.LogEndOffset, b.LogEndOffset)
	})
	line := func(name string, value any) { c.printf("%-24s%v\n", name+":", value) }
	line("ClusterId", described.ClusterID)
	line("LeaderId", q.LeaderID)
	line("LeaderEpoch", q.LeaderEpoch)
	line("HighWatermark", q.HighWatermark)
	line("MaxFollowerLag", q.leader.LogEndOffset-slowest.LogEndOffset)
	line("MaxFollowerLagTimeMs", q.lagMillis(slowest))
	line("CurrentVoters", "["+join(mapped(q.CurrentVoters, q.formatReplica), ", ")+"]")
	line("CurrentObservers", "["+join(mapped(q.Observers, q.formatReplica), ", ")+"]")
	return nil
}

// lagMillis returns -1 if the lag is unknown.
func (q quorumState) lagMillis(r quorumReplica) int64 {
	if r.ReplicaID != q.LeaderID && min(q.leader.LastCaughtUpTimestamp, r.LastCaughtUpTimestamp) < 0 {
		return -1
	}
	return q.leader.LastCaughtUpTimestamp - r.LastCaughtUpTimestamp
}

func (q quorumState) formatReplica(r quorumReplica) string {
	text := fmt.Sprint(`{"id": `, r.ReplicaID)
	if r.ReplicaDirectoryID != [16]byte{} {
		text += `, "directoryId": "` + console.FormatUUID(r.ReplicaDirectoryID) + `"`
	}
	for _, n := range q.nodes {
		if n.NodeID == r.ReplicaID && len(n.Listeners) > 0 {
			endpoints := mapped(n.Listeners, func(l kmsg.DescribeQuorumResponseNodeListener) string {
				return console.FormatListener(kmsg.AddRaftVoterRequestListener(l))
			})
			text += `, "endpoints": ["` + join(endpoints, `", "`) + `"]`
		}
	}
	return text + "}"
}
