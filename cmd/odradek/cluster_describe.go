package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/node/wire"
)

// clusterDescribeCmd prints the state of the cluster.
type clusterDescribeCmd struct {
	cluster.Flags
}

// Run prints the quorum, the brokers, the unhealthy partitions, and the problems. If the quorum does not
// answer, the rest is still printed.
func (c *clusterDescribeCmd) Run() error {
	return c.WithClient(c.describe)
}

func (c *clusterDescribeCmd) describe(ctx context.Context, cl *kgo.Client) error {
	brokers, err := admin.DescribeCluster(ctx, cl, admin.BrokerEndpoints, true)
	if err != nil {
		return fmt.Errorf("describe the cluster: %w", err)
	}
	topics, err := admin.DescribeTopics(ctx, cl, nil, admin.DefaultPageSize)
	if err != nil {
		return err
	}
	fmt.Printf("Cluster %s\n\n", brokers.ClusterID)
	quorum, err := c.showQuorum(ctx)
	if err != nil {
		return err
	}
	var versions []wire.NodeVersion
	if quorum != nil {
		versions = wire.NodeVersionsIn(quorum)
	}
	ofBrokers := brokerVersions(ctx, cl, brokers.Brokers)
	printBrokers(os.Stdout, brokers.Brokers, topics)
	printVersions(os.Stdout, versions, ofBrokers)
	more, end := c.RequestContext() // a new timeout: unreachable brokers may have used up the first one
	defer end()
	details, err := admin.LoadTopicDetails(more, cl, topics)
	if err != nil {
		return err
	}
	ends := admin.FetchReplicaLogEnds(more, cl, topics)
	if quorum != nil {
		loadReassignments(more, cl, details, topics)
	}
	if err := printPartitions(os.Stdout, topics, details, ends); err != nil {
		return err
	}
	last, stop := context.WithTimeout(context.Background(), admin.BrokerTimeout)
	defer stop()
	state := clusterState{brokers: brokers.Brokers, quorum: quorum, topics: topics, details: details}
	var both sync.WaitGroup
	both.Go(func() { state.storage = admin.FetchStorage(last, cl, details.Live, admin.NoPartition) })
	both.Go(func() { state.backups = admin.FetchBackups(last, cl, details.Live, false) })
	both.Wait()
	printBackup(os.Stdout, state.backups, topics)
	printProblems(os.Stdout, state)
	return nil
}

// quorumTimeout bounds the wait for the active controller. Without a majority of the voters there
// is none, and the state of the brokers is worth showing then.
const quorumTimeout = 3 * time.Second

// showQuorum prints the state of the metadata quorum. It uses its own connection: a broker
// answers the requests of a connection in order, and finding the controller may take long. It returns
// nil if no active controller has answered.
func (c *clusterDescribeCmd) showQuorum(ctx context.Context) (*kmsg.DescribeQuorumResponse, error) {
	cl, err := c.Dial(ctx)
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(ctx, quorumTimeout)
	defer cancel()
	resp, err := admin.DescribeQuorum(ctx, cl)
	if err != nil {
		fmt.Printf("Controller: unknown (%v)\n\n", err)
		return nil, nil
	}
	console.PrintQuorum(os.Stdout, &resp.Topics[0].Partitions[0], resp.Nodes)
	return resp, nil
}

func printBrokers(w io.Writer, brokers []admin.Node, topics []admin.TopicInfo) {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "BROKER\tADDRESS\tSTATE\tRACK\tLEADS\tREPLICAS")
	for _, b := range brokers {
		state := "in service"
		if b.IsFenced {
			state = "fenced"
		}
		rack := "-"
		if b.Rack != nil {
			rack = *b.Rack
		}
		leads, has := partitionCounts(topics, b.NodeID)
		fmt.Fprintf(t, "%d\t%s:%d\t%s\t%s\t%d\t%d\n", b.NodeID, b.Host, b.Port, state, rack, leads, has)
	}
	t.Flush()
	fmt.Fprintln(w)
}

// brokerVersions queries all brokers concurrently and gives up after admin.BrokerTimeout.
func brokerVersions(
	ctx context.Context, cl *kgo.Client, brokers []admin.Node,
) []wire.NodeVersion {
	ctx, cancel := context.WithTimeout(ctx, admin.BrokerTimeout)
	defer cancel()
	found := make([]wire.NodeVersion, len(brokers))
	var all sync.WaitGroup
	for i, b := range brokers {
		all.Go(func() { found[i] = brokerVersion(ctx, cl, b.NodeID) })
	}
	all.Wait()
	return found
}

// partitionCounts returns how many partitions a broker leads, and how many replicas it has.
func partitionCounts(topics []admin.TopicInfo, id int32) (leads, has int) {
	for i := range topics {
		for j := range topics[i].Partitions {
			p := &topics[i].Partitions[j]
			if p.LeaderID == id {
				leads++
			}
			if slices.Contains(p.Replicas, id) {
				has++
			}
		}
	}
	return leads, has
}

// printPartitions prints the number of partitions by state, and a line for each that is offline
// or under-replicated.
func printPartitions(
	w io.Writer, topics []admin.TopicInfo, details *admin.TopicDetails, ends admin.ReplicaLogEnds,
) error {
	total, underReplicated, offline, few := 0, 0, 0, 0
	unhealthy := ""
	for i := range topics {
		name := displayName(topics[i])
		for j := range topics[i].Partitions {
			p := &topics[i].Partitions[j]
			h := details.Health(name, p)
			total++
			underReplicated += boolToInt(h.UnderReplicated)
			offline += boolToInt(h.Unavailable)
			few += boolToInt(h.UnderMinISR)
			if h.UnderReplicated || h.Unavailable {
				unhealthy += console.FormatPartition(name, p, lagColumns(ends, name))
			}
		}
	}
	_, err := fmt.Fprintf(w,
		"Partitions: %d in %d topics; %d under-replicated, %d offline, %d under min.insync.replicas\n%s",
		total, len(topics), underReplicated, offline, few, unhealthy)
	return err
}

func boolToInt(is bool) int {
	if is {
		return 1
	}
	return 0
}
