package scale

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"odradek/admin"
	"odradek/node/meta"
)

// Obstacle is a reason not to stop a node.
type Obstacle struct {
	Text        string // sentences: the harm, and the remedy
	IsPermanent bool   // waiting for other nodes does not help
}

// CheckStop returns the reasons not to stop a node now.
func (c *Client) CheckStop(ctx context.Context, id int32) ([]Obstacle, error) {
	l, err := c.Load(ctx)
	if err != nil {
		return nil, err
	}
	voters, err := c.voters(ctx)
	if err != nil {
		return nil, err
	}
	if err := l.checkKnown(id, voterIDs(voters)...); err != nil {
		return nil, err
	}
	return append(l.quorumObstacles(id, voters), l.partitionObstacles(id)...), nil
}

// maxVoterLag is for how long a voter may have been behind the leader. Both Kafka and Odradek exchange messages
// several times in this time.
const maxVoterLag = 2 * time.Second

// quorumObstacles checks that a majority of the voters is caught up without a node.
func (l *Layout) quorumObstacles(id int32, voters []voter) []Obstacle {
	switch {
	case !slices.Contains(voterIDs(voters), id):
		return nil
	case len(voters) <= 2:
		return []Obstacle{{fmt.Sprintf("The metadata quorum has %d voters, and needs all of them. "+
			`Add voters with "odradek cluster add-voter".`, len(voters)), true}}
	}
	var now int64 // the clock of the leader
	for _, v := range voters {
		now = max(now, v.LastCaughtUpTimestamp)
	}
	var behind []int32
	for _, v := range voters {
		b, isBroker := l.brokers[v.ReplicaID]
		isLate := v.LastCaughtUpTimestamp < now-maxVoterLag.Milliseconds()
		if v.ReplicaID != id && (isLate || (isBroker && !b.isUp)) {
			behind = append(behind, v.ReplicaID)
		}
	}
	if len(voters)-1-len(behind) > len(voters)/2 {
		return nil
	}
	return []Obstacle{{Text: fmt.Sprintf(
		"The metadata quorum would lose its majority. Wait until the voters %v run and have caught up.", behind)}}
}

// harm is what the stop of a broker does to a partition.
type harm struct {
	effect      string
	isPermanent bool
}

// partitionObstacles returns one obstacle for each kind of harm, with an example.
func (l *Layout) partitionObstacles(id int32) (all []Obstacle) {
	harmed := map[harm][]admin.Partition{}
	for _, p := range admin.Sorted(l.partitions) {
		if h, ok := l.harmOfStop(id, p); ok {
			harmed[h] = append(harmed[h], p)
		}
	}
	byFirstPartition := func(a, b harm) int { return harmed[a][0].Compare(harmed[b][0]) }
	for _, h := range slices.SortedFunc(maps.Keys(harmed), byFirstPartition) {
		example := harmed[h][0]
		state := l.partitions[example]
		remedy := "Wait until the other replicas run and are in sync."
		if h.isPermanent {
			remedy = fmt.Sprintf(`Add replicas with "odradek topic alter %s --replication-factor %d", `+
				`or run "odradek cluster drain %d".`, example.Topic, max(l.configs[example.Topic].MinISR(), 1)+1, id)
		}
		all = append(all, Obstacle{fmt.Sprintf("%d partitions would %s, such as %s (replicas %v, in sync %v). %s",
			len(harmed[h]), h.effect, example, state.Replicas, state.ISR, remedy), h.isPermanent})
	}
	return all
}

// harmOfStop returns what the stop of a broker does to a partition; ok is false if it stays writable. A broker that
// does not respond counts as out of sync, even before the controller has noticed it.
func (l *Layout) harmOfStop(id int32, p admin.Partition) (h harm, ok bool) {
	state, inSync := l.partitions[p], 0
	for _, other := range state.ISR {
		if other != id && l.brokers[other].isUp {
			inSync++
		}
	}
	required := max(min(l.configs[p.Topic].MinISR(), len(state.Replicas)), 1)
	if inSync >= required || !slices.Contains(state.ISR, id) {
		return harm{}, false
	}
	h.effect, h.isPermanent = "fall below min.insync.replicas", len(state.Replicas) <= required
	if inSync == 0 {
		h.effect = "lose their last replica in sync"
	}
	switch p.Topic {
	case meta.OffsetsTopic:
		h.effect += " and stop group coordinators"
	case meta.TransactionsTopic:
		h.effect += " and stop transaction coordinators"
	case meta.ShareStateTopic:
		h.effect += " and stop share coordinators"
	}
	return h, true
}
