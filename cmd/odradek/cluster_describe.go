package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"text/tabwriter"

	"odradek/admin"
	"odradek/admin/diagnosis"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/node/wire"
)

// clusterDescribeCmd prints the state of the cluster.
type clusterDescribeCmd struct {
	cluster.Flags
}

// Run prints the quorum, the brokers, the unhealthy partitions, the moves, and the problems. If the quorum does not
// answer, the rest is still printed.
func (c *clusterDescribeCmd) Run() error {
	return c.WithSource(func(s *cluster.Source) error {
		state, err := diagnosis.Collect(s)
		if err != nil {
			return err
		}
		return printCluster(os.Stdout, s, state)
	})
}

func printCluster(w io.Writer, s *cluster.Source, state *diagnosis.Cluster) error {
	var ofController, ofBrokers []wire.NodeVersion
	var ends admin.ReplicaLogEnds
	var both sync.WaitGroup
	both.Go(func() { ofBrokers = brokerVersions(s, state.Brokers) })
	both.Go(func() { ends = admin.FetchReplicaLogEnds(context.Background(), s.Client, state.Topics) })
	both.Wait()
	fmt.Fprintf(w, "Cluster %s\n\n", state.ID)
	if quorum := state.Quorum; quorum != nil {
		console.PrintQuorum(w, &quorum.Topics[0].Partitions[0], quorum.Nodes)
		ofController = wire.NodeVersionsIn(quorum)
	} else {
		fmt.Fprintf(w, "Controller: unknown (%v)\n\n", state.QuorumErr)
	}
	printBrokers(w, state.Brokers, state.Topics)
	printVersions(w, ofController, ofBrokers)
	if err := printPartitions(w, state.Topics, state.Details, ends); err != nil {
		return err
	}
	printMoves(w, state)
	printBackup(w, state.Backups(), state.Topics)
	printProblems(w, state.Problems())
	return nil
}

// maxPrintedMoves is the default of --max-moves, so that all moves of one command are shown.
const maxPrintedMoves = 10

// printMoves prints the reassignments in progress and their throttle; nothing if there is none.
func printMoves(w io.Writer, state *diagnosis.Cluster) {
	if state.MovesErr != nil {
		fmt.Fprintf(w, "Moves: unknown (%v). Replicas that are being added count as missing\n", state.MovesErr)
	}
	moves := state.Moves()
	if len(moves) == 0 {
		return
	}
	throttle := "not throttled"
	if rate, isThrottled := state.MoveThrottle(); isThrottled {
		throttle = fmt.Sprintf("throttled to %v/s", console.Bytes(rate))
	}
	fmt.Fprintf(w, "Moves: %d in progress, %s\n", len(moves), throttle)
	for _, m := range moves[:min(len(moves), maxPrintedMoves)] {
		fmt.Fprintf(w, "\t%s: %v -> %v", m.Partition, m.From, m.To)
		for _, reason := range m.Waiting {
			fmt.Fprintf(w, "; waits for %s", reason)
		}
		fmt.Fprintln(w)
	}
}

// printProblems prints each problem with its remedy; nothing if there is none.
func printProblems(w io.Writer, all []diagnosis.Problem) {
	if len(all) > 0 {
		fmt.Fprintln(w, "\nProblems:")
	}
	for _, p := range all {
		fmt.Fprintf(w, "- %s.\n  %s\n", p.Text, p.Remedy)
	}
}

func printBrokers(w io.Writer, brokers []diagnosis.Broker, topics []admin.TopicInfo) {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "BROKER\tADDRESS\tSTATE\tRACK\tLEADS\tREPLICAS")
	for _, b := range brokers {
		state := "in service"
		if b.IsFenced {
			state = "fenced"
		} else if b.Err != nil {
			state = "no response"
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

// brokerVersions queries the brokers that have responded, all at once.
func brokerVersions(s *cluster.Source, brokers []diagnosis.Broker) []wire.NodeVersion {
	found := make([]wire.NodeVersion, len(brokers))
	s.Each(len(brokers), func(i int) {
		b := &brokers[i]
		found[i] = wire.NodeVersion{NodeID: b.NodeID, Supported: wire.UnknownLevel}
		if b.Err == nil {
			found[i] = brokerVersion(
				context.Background(),
				diagnosis.Requestor(s, &b.Node, admin.BrokerTimeout),
				b.NodeID,
			)
		}
	})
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
		name := admin.TopicName(topics[i])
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
