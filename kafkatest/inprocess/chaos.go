package inprocess

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"odradek/faults"
)

// ChaosLength is the length of a round of chaos.
const ChaosLength = 30 * time.Second

// Chaos logs the plan of a round of chaos, and carries it out like Inject. over is closed after ChaosLength, or
// earlier after Heal. The faults of requests that did not come end with it.
func (c *Cluster) Chaos(seed, round uint64) (over <-chan struct{}) {
	plan := drawChaos(rand.New(rand.NewPCG(seed, round)), len(c.nodes))
	name := fmt.Sprint("seed ", seed)
	if round > 0 {
		name += fmt.Sprint(", round ", round+1)
	}
	c.cfg.Log(fmt.Sprintf("# chaos of %s. The plan repeats; the timing of the application does not.\n%s",
		name, strings.TrimSuffix(plan.String(), "\n")))
	c.mu.Lock()
	ctx, cancel := context.WithCancel(c.epoch.ctx)
	p := c.newPlayer(ctx)
	c.mu.Unlock()
	p.report(p.play(plan, func() {
		sleep(ctx, ChaosLength-time.Since(p.start))
		cancel()
	}))
	return p.over
}

// requestFaults are faults of requests, each with the errors that it may have. A real broker causes all of them
// during a failover, and clients retry after them.
var requestFaults = []struct {
	api    string
	errors []string
}{
	{"Produce", []string{"NOT_LEADER_OR_FOLLOWER", "NOT_ENOUGH_REPLICAS"}},
	{"OffsetCommit", coordinatorErrors},
	{"TxnOffsetCommit", coordinatorErrors},
	{"EndTxn", coordinatorErrors},
	{"Fetch", nil},
}

var coordinatorErrors = []string{"NOT_COORDINATOR", "COORDINATOR_NOT_AVAILABLE", "COORDINATOR_LOAD_IN_PROGRESS"}

// drawChaos draws a plan that has every kind of fault, since a test runs few seeds. No fault loses synced data, so
// the cluster keeps every record that was acknowledged with acks=all (guarantee T1 in docs/design.md).
func drawChaos(rng *rand.Rand, nodes int) faults.Plan {
	// The first fault also reaches an application that has finished within moments.
	plan := append(faults.Plan{{Kind: faults.DropResponse, Name: "Produce"}}, drawOutages(rng, nodes)...)
	add := func(f faults.Fault) {
		f.At = between(rng, 100*time.Millisecond, ChaosLength-wildcardTimeout)
		plan = append(plan, f)
	}
	add(faults.Fault{Kind: faults.Rebalance, Name: faults.All})
	if nodes > 1 {
		for _, kind := range []faults.Kind{faults.MoveLeader, faults.MoveCoordinator, faults.MoveTxnCoordinator} {
			add(faults.Fault{Kind: kind, Name: faults.All})
		}
	}
	for _, r := range requestFaults {
		add(faults.Fault{Kind: faults.DropResponse, Name: r.api})
		if r.errors != nil {
			add(faults.Fault{Kind: faults.FailRequest, Name: r.api, Error: r.errors[rng.IntN(len(r.errors))]})
		}
	}
	slices.SortStableFunc(plan, func(a, b faults.Fault) int { return cmp.Compare(a.At, b.At) })
	return plan
}

// drawOutages draws faults of nodes and of the network. They come one after the other, so that the cluster is
// available most of the time. One power cut in four is of all nodes.
func drawOutages(rng *rand.Rand, nodes int) (plan faults.Plan) {
	kinds := []faults.Kind{faults.Crash, faults.PowerCut, faults.Stop, faults.Pause, faults.Partition, faults.Partition}
	rng.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	slot := ChaosLength / time.Duration(len(kinds))
	for i, kind := range kinds {
		f := faults.Fault{Kind: kind, On: rng.IntN(nodes), At: time.Duration(i)*slot + between(rng, slot/50, slot/10)}
		length := between(rng, slot/5, slot*9/10)
		if kind.HasEnd() {
			f.Until = f.At + length
		} else {
			f.Delay = length
		}
		if kind == faults.Partition {
			f.On, f.Groups = 0, drawGroups(rng, f.On, nodes)
		}
		if kind != faults.PowerCut || rng.IntN(4) > 0 {
			plan = append(plan, f)
			continue
		}
		for node := range nodes {
			f.On = node
			plan = append(plan, f)
		}
	}
	return plan
}

// drawGroups cuts a node off from the other nodes, from the clients, or from both.
func drawGroups(rng *rand.Rand, node, nodes int) faults.Groups {
	var others []int
	for i := range nodes {
		if i != node {
			others = append(others, i)
		}
	}
	choices := [][]int{{faults.Clients}, others, append(slices.Clone(others), faults.Clients)}
	if nodes == 1 {
		choices = choices[:1]
	}
	return faults.GroupsOf([][]int{{node}, choices[rng.IntN(len(choices))]})
}

// between draws a duration in whole milliseconds.
func between(rng *rand.Rand, least, most time.Duration) time.Duration {
	return (least + time.Duration(rng.Int64N(int64(most-least)))).Truncate(time.Millisecond)
}
