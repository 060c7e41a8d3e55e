package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/admin/diagnosis"
	"odradek/cmd/odradek/internal/console"
)

// loadReassignments adds the reassignments to d, if an incomplete ISR may be due to one. Without an active
// controller it gives up after diagnosis.ControllerTimeout, with a warning. Send other requests first: a broker answers
// those of a connection in order.
func loadReassignments(ctx context.Context, cl *kgo.Client, d *admin.TopicDetails, topics []admin.TopicInfo) {
	hasIncompleteISR := func(t admin.TopicInfo) bool {
		return slices.ContainsFunc(t.Partitions, func(p admin.PartitionInfo) bool {
			return len(p.ISR) < len(p.Replicas)
		})
	}
	if !slices.ContainsFunc(topics, hasIncompleteISR) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, diagnosis.ControllerTimeout)
	defer cancel()
	if err := d.LoadReassignments(ctx, cl); err != nil {
		fmt.Fprintf(os.Stderr, "list reassignments: %v. Replicas that are being added count as missing\n", err)
	}
}

// lagColumns returns columns with the leader epoch and the lag of each replica.
func lagColumns(ends admin.ReplicaLogEnds, topic string) console.ExtraColumns {
	return func(p *admin.PartitionInfo) string {
		return fmt.Sprintf("\tLeaderEpoch: %d\tLag: %s", p.LeaderEpoch, formatLags(ends, topic, p))
	}
}

// formatLags returns the lag of each follower as replica:records; "?" if it is unknown.
func formatLags(ends admin.ReplicaLogEnds, topic string, p *admin.PartitionInfo) string {
	var all []string
	for _, r := range p.Replicas {
		if r == p.LeaderID {
			continue
		}
		lag, known := ends.Lag(topic, p, r)
		if !known {
			all = append(all, fmt.Sprintf("%d:?", r))
			continue
		}
		all = append(all, fmt.Sprintf("%d:%d", r, lag))
	}
	return strings.Join(all, ",")
}
