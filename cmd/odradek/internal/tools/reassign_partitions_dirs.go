package tools

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
)

// dirMove is the move of a replica to a log directory of its broker (KIP-113).
type dirMove struct {
	admin.Partition
	broker          int32
	target          string
	current, future string // set by locateReplicas; "" if there is no such copy
}

func (m dirMove) String() string { return fmt.Sprintf("%s-%d", m.Partition, m.broker) }

func (m dirMove) isPending() bool { return m.current == "" || m.future != "" }

func (m dirMove) status() string {
	switch {
	case m.current == "":
		return fmt.Sprintf("Partition %s is not found in any live log dir on broker %d. "+
			"There is likely an offline log directory on the broker.", m.Partition, m.broker)
	case m.future == m.target:
		return fmt.Sprintf("Reassignment of replica %s is still in progress.", m)
	case m.future != "":
		return fmt.Sprintf("Partition %s on broker %d is being moved to log dir %s instead of %s.",
			m.Partition, m.broker, m.future, m.target)
	case m.current != m.target:
		return fmt.Sprintf("Partition %s on broker %d is not being moved from log dir %s to %s.",
			m.Partition, m.broker, m.current, m.target)
	}
	return fmt.Sprintf("Reassignment of replica %s completed successfully.", m)
}

// dirMoves returns the replicas for which the plan names a directory, sorted by broker.
func (plan reassignmentPlan) dirMoves() (all []dirMove) {
	for _, a := range plan {
		for i, dir := range a.LogDirs {
			all = append(all, dirMove{Partition: a.Partition, broker: a.Replicas[i], target: dir})
		}
	}
	slices.SortStableFunc(all, func(a, b dirMove) int { return cmp.Compare(a.broker, b.broker) })
	return filtered(all, func(m dirMove) bool { return m.target != anyDir })
}

// locateReplicas returns the moves with the directories in which their replicas are.
func locateReplicas(c *call, moves []dirMove) ([]dirMove, error) {
	for i := range moves {
		if err := moves[i].locate(c); err != nil {
			return nil, err
		}
	}
	return moves, nil
}

func (m *dirMove) locate(c *call) error {
	dirs, err := c.admin.LogDirs(m.broker, m.Partition)
	m.current, m.future = admin.Storage{Dirs: dirs}.Locate(m.Partition)
	return err
}

// startDirMoves waits for at most --timeout until the brokers have the replicas.
func startDirMoves(c *call, moves []dirMove) error {
	ctx, cancel := context.WithTimeout(c.ctx, c.millis("timeout"))
	defer cancel()
	return untilError(moves, func(m dirMove) error {
		err := client.Retry(ctx, kerr.ReplicaNotAvailable, func() error { return m.start(c) })
		if err != nil {
			c.logf("ERROR", "%v", err)
			return failf("Failed to alter dir for %s", m)
		}
		c.printf("Successfully started moving log directory to %s for replica %s with broker %d \n",
			m.target, m.Partition, m.broker)
		return nil
	})
}

// start requests the move.
func (m dirMove) start(c *call) error {
	return java.Convert(admin.MoveReplica(c.admin.Context(), c.admin.At(m.broker), m.Partition, m.target))
}

// cancelDirMoves moves replicas that are on their way back to their current directories.
func cancelDirMoves(c *call, moves []dirMove) error {
	moves, err := locateReplicas(c, moves)
	if err != nil {
		return err
	}
	moves = filtered(moves, func(m dirMove) bool { return m.current != "" && m.future != "" })
	for i := range moves {
		moves[i].target = moves[i].current
	}
	if len(moves) == 0 {
		c.printf("None of the specified partition moves are active.") // Kafka does not end this line
	}
	return startDirMoves(c, moves)
}
