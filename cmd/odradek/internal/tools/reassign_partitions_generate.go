package tools

import (
	"cmp"
	"slices"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
)

func generatePlan(c *call) error {
	brokers, brokersErr := targetBrokers(c)
	current, err := assignmentsToMove(c)
	if err := cmp.Or(brokersErr, err); err != nil {
		return err
	}
	proposed := reassignmentPlan{}
	for i, a := range current {
		if len(a.Replicas) > len(brokers) {
			return failf("The target replication factor of %d cannot be reached because only %d broker(s) are "+
				"registered "+
				"or some brokers have all their log directories cordoned.", len(a.Replicas), len(brokers))
		}
		proposed = append(proposed, newAssignment(a.Partition, placeReplicas(brokers, i, len(a.Replicas))))
	}
	c.printf("Current partition replica assignment\n%s\n\nProposed partition reassignment configuration\n%s\n",
		current, proposed)
	return nil
}

func assignmentsToMove(c *call) (reassignmentPlan, error) {
	entries, fileErr := readJSONList[admin.Partition](c.Text("topics-to-move-json-file"), "topics", "topic")
	topics := mapped(entries, func(p admin.Partition) string { return p.Topic })
	live, err := c.admin.NodeIDs()
	if err := cmp.Or(
		fileErr,
		err,
		failIf(duplicates(topics) != nil, "List of topics to reassign contains duplicate entries: [%s]",
			join(duplicates(topics), ", ")),
	); err != nil {
		return nil, err
	}
	all, err := currentAssignments(c, topics, live)
	return mapped(admin.Sorted(all), func(p admin.Partition) assignment { return all[p] }), err
}

// rackedBroker is a broker with its rack, which may be "".
type rackedBroker struct {
	id   int32
	rack string
}

// targetBrokers returns the live brokers of --broker-list, with alternating racks.
func targetBrokers(c *call) (all []rackedBroker, _ error) {
	ids, listErr := java.ParseInts(c.Text("broker-list"), ",")
	nodes, err := c.admin.Nodes()
	rackSizes, ranks := map[string]int{}, map[int32]int{}
	for _, n := range filtered(nodes, func(n admin.Node) bool { return slices.Contains(ids, n.NodeID) }) {
		b := rackedBroker{n.NodeID, choose(c.Has("disable-rack-aware"), "", emptyIfNil(n.Rack))}
		rackSizes[b.rack]++
		all, ranks[b.id] = append(all, b), rackSizes[b.rack]
	}
	slices.SortFunc(all, func(a, b rackedBroker) int {
		return cmp.Or(ranks[a.id]-ranks[b.id], cmp.Compare(a.rack, b.rack))
	})
	return all, cmp.Or(
		listErr,
		err,
		failIf(duplicates(ids) != nil, "Broker list contains duplicate entries: [%s]", join(duplicates(ids), ", ")),
		failIf(rackSizes[""] > 0 && len(rackSizes) > 1,
			"Not all brokers have rack information. Add --disable-rack-aware in command line to make replica "+
				"assignment without rack information."),
	)
}

// placeReplicas returns the brokers for the n-th partition. Leaders rotate over the brokers. Each follower is the
// next broker in a rack with the fewest replicas. Unlike Kafka's proposals these are not random.
func placeReplicas(brokers []rackedBroker, n, count int) (ids []int32) {
	first := n % max(len(brokers), 1)
	candidates, used := slices.Concat(brokers[first:], brokers[:first]), map[string]int{}
	for range count {
		next := slices.MinFunc(candidates, func(a, b rackedBroker) int { return used[a.rack] - used[b.rack] })
		used[next.rack]++
		ids, candidates = append(ids, next.id), without(candidates, next)
	}
	return ids
}
