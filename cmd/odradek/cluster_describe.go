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

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// clusterDescribeCmd prints the state of the cluster.
type clusterDescribeCmd struct {
	cluster.Flags
}

// Run prints the quorum, the brokers, and the unhealthy partitions. If the quorum does not
// answer, the rest is still printed.
func (c *clusterDescribeCmd) Run() error {
	return c.WithClient(c.describe)
}

func (c *clusterDescribeCmd) describe(ctx context.Context, cl *kgo.Client) error {
	req := kmsg.NewPtrDescribeClusterRequest()
	req.EndpointType, req.IncludeFencedBrokers = 1, true
	brokers, err := req.RequestWith(ctx, cl)
	if err == nil {
		err = kerr.ErrorForCode(brokers.ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("describe the cluster: %w", err)
	}
	topics, err := cluster.DescribeTopics(ctx, cl, nil, cluster.DefaultPageSize)
	if err != nil {
		return err
	}
	fmt.Printf("Cluster %s\n\n", brokers.ClusterID)
	if err := c.showQuorum(ctx); err != nil {
		return err
	}
	printBrokers(os.Stdout, brokers.Brokers, topics, metadataVersions(ctx, cl, brokers.Brokers))
	more, end := c.RequestContext() // a new timeout: unreachable brokers may have used up the first one
	defer end()
	return printPartitions(more, os.Stdout, cl, brokers.Brokers, topics)
}

// quorumTimeout bounds the wait for the active controller. Without a majority of the voters there
// is none, and the state of the brokers is worth showing then.
const quorumTimeout = 3 * time.Second

// showQuorum prints the state of the metadata quorum. It uses its own connection: a broker
// answers the requests of a connection in order, and finding the controller may take long.
func (c *clusterDescribeCmd) showQuorum(ctx context.Context) error {
	cl, err := c.Dial(ctx)
	if err != nil {
		return err
	}
	defer cl.Close()
	printQuorum(ctx, os.Stdout, cl)
	return nil
}

func printQuorum(ctx context.Context, w io.Writer, cl *kgo.Client) {
	ctx, cancel := context.WithTimeout(ctx, quorumTimeout)
	defer cancel()
	resp, err := cluster.DescribeQuorum(ctx, cl)
	if err != nil {
		fmt.Fprintf(w, "Controller: unknown (%v)\n\n", err)
		return
	}
	console.PrintQuorum(w, &resp.Topics[0].Partitions[0], resp.Nodes)
}

func printBrokers(w io.Writer, brokers []kmsg.DescribeClusterResponseBroker, topics []topicInfo, versions []string) {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "BROKER\tADDRESS\tSTATE\tRACK\tMETADATA VERSION\tLEADS\tREPLICAS")
	for i, b := range brokers {
		state := "in service"
		if b.IsFenced {
			state = "fenced"
		}
		rack := "-"
		if b.Rack != nil {
			rack = *b.Rack
		}
		leads, has := partitionCounts(topics, b.NodeID)
		fmt.Fprintf(t, "%d\t%s:%d\t%s\t%s\t%s\t%d\t%d\n", b.NodeID, b.Host, b.Port, state, rack, versions[i], leads, has)
	}
	t.Flush()
	fmt.Fprintln(w)
}

// metadataVersions queries all brokers concurrently and gives up after cluster.BrokerTimeout.
func metadataVersions(ctx context.Context, cl *kgo.Client, brokers []kmsg.DescribeClusterResponseBroker) []string {
	ctx, cancel := context.WithTimeout(ctx, cluster.BrokerTimeout)
	defer cancel()
	found := make([]string, len(brokers))
	var all sync.WaitGroup
	for i, b := range brokers {
		all.Go(func() { found[i] = metadataVersionRange(ctx, cl, b.NodeID) })
	}
	all.Wait()
	return found
}

// metadataVersionRange returns the range of metadata versions that a broker supports.
func metadataVersionRange(ctx context.Context, cl *kgo.Client, id int32) string {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "odradek", "1"
	resp, err := cl.Broker(int(id)).Request(ctx, req)
	if err != nil {
		return "no response"
	}
	for _, f := range resp.(*kmsg.ApiVersionsResponse).SupportedFeatures {
		if f.Name == "metadata.version" {
			return fmt.Sprintf("%d to %d", f.MinVersion, f.MaxVersion)
		}
	}
	return "?"
}

// partitionCounts returns how many partitions a broker leads, and how many replicas it has.
func partitionCounts(topics []topicInfo, id int32) (leads, has int) {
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
func printPartitions(ctx context.Context, w io.Writer, cl *kgo.Client, brokers []kmsg.DescribeClusterResponseBroker, topics []topicInfo) error {
	minISR, err := minISRByTopic(ctx, cl, topics)
	if err != nil {
		return err
	}
	var live []int32
	for _, b := range brokers {
		if !b.IsFenced {
			live = append(live, b.NodeID)
		}
	}
	ends := cluster.FetchReplicaLogEnds(ctx, cl, topics)
	total, underReplicated, offline, few := 0, 0, 0, 0
	unhealthy := ""
	for i := range topics {
		name := displayName(topics[i])
		for j := range topics[i].Partitions {
			p := &topics[i].Partitions[j]
			h := console.HealthOf(p, minISR[name], live)
			total++
			underReplicated += boolToInt(h.UnderReplicated)
			offline += boolToInt(h.Unavailable)
			few += boolToInt(h.UnderMinISR)
			if h.UnderReplicated || h.Unavailable {
				unhealthy += console.FormatPartition(name, p, lagColumns(ends, name))
			}
		}
	}
	_, err = fmt.Fprintf(w, "Partitions: %d in %d topics; %d under-replicated, %d offline, %d under min.insync.replicas\n%s",
		total, len(topics), underReplicated, offline, few, unhealthy)
	return err
}

func boolToInt(is bool) int {
	if is {
		return 1
	}
	return 0
}
