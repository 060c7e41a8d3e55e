package planner

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
)

const gib = 1 << 30

// newBrokers returns brokers with ids from 1 that are in the racks in turn; 0 racks for none.
func newBrokers(n, racks int) (all []Broker) {
	for i := range n {
		b := Broker{ID: int32(i + 1), Free: Unlimited}
		if racks > 0 {
			b.Rack = fmt.Sprint("rack-", i%racks)
		}
		all = append(all, b)
	}
	return all
}

// addTopic adds a topic with random replicas on the first brokers. Its partitions have between half and one and a half
// times the given size.
func (c *Cluster) addTopic(random *rand.Rand, partitions, factor, brokers int, bytes int64) {
	topic := fmt.Sprint("topic", len(c.Partitions))
	for i := range partitions {
		p := Partition{Topic: topic, Index: int32(i), Bytes: bytes/2 + random.Int64N(bytes+1)}
		for _, at := range random.Perm(brokers)[:factor] {
			p.Replicas = append(p.Replicas, c.Brokers[at].ID)
		}
		c.Partitions = append(c.Partitions, p)
	}
}

// drawCluster returns a cluster of any shape, whose brokers are all in service.
func drawCluster(t *rapid.T) Cluster {
	c := Cluster{Brokers: newBrokers(rapid.IntRange(1, 9).Draw(t, "brokers"), rapid.IntRange(0, 4).Draw(t, "racks"))}
	random := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
	for range rapid.IntRange(0, 8).Draw(t, "topics") {
		used := rapid.IntRange(1, len(c.Brokers)).Draw(t, "used brokers")
		c.addTopic(random, rapid.IntRange(1, 40).Draw(t, "partitions"),
			rapid.IntRange(1, min(used, 4)).Draw(t, "factor"),
			used, rapid.SampledFrom([]int64{0, 1000, gib, 5 * gib, 100 * gib}).Draw(t, "bytes"))
	}
	return c
}

// after returns the cluster as it is after the moves.
func (c Cluster) after(moves []Move) Cluster {
	targets := map[string][]int32{}
	for _, m := range moves {
		targets[m.String()] = m.To
	}
	c.Brokers, c.Partitions = slices.Clone(c.Brokers), slices.Clone(c.Partitions)
	for i, p := range c.Partitions {
		if to, ok := targets[p.String()]; ok {
			c.Partitions[i].Replicas = to
		}
	}
	return c
}

// load is what the brokers have, by their ids.
type load struct{ replicas, leaders, bytes map[int32]int64 }

func (c Cluster) load() load {
	l := load{map[int32]int64{}, map[int32]int64{}, map[int32]int64{}}
	for _, b := range c.Brokers {
		l.replicas[b.ID], l.leaders[b.ID], l.bytes[b.ID] = 0, 0, 0
	}
	for _, p := range c.Partitions {
		l.leaders[p.Replicas[0]]++
		for _, id := range p.Replicas {
			l.replicas[id]++
			l.bytes[id] += p.Bytes
		}
	}
	return l
}

// gap returns the difference between the highest and the lowest value.
func gap(values map[int32]int64) int64 {
	all := slices.Collect(maps.Values(values))
	return slices.Max(all) - slices.Min(all)
}

func sum(values map[int32]int64) (total int64) {
	for _, v := range values {
		total += v
	}
	return total
}

// racksOf returns the number of racks that brokers are in.
func (c Cluster) racksOf(ids []int32) int {
	racks := map[string]bool{}
	for _, id := range ids {
		racks[c.Brokers[id-1].Rack] = true
	}
	return len(racks)
}

// idsIn returns the brokers that are in a state.
func (c Cluster) idsIn(state State) (ids []int32) {
	for _, b := range c.Brokers {
		if b.State == state {
			ids = append(ids, b.ID)
		}
	}
	return ids
}

func copies(moves []Move) (replicas, bytes int64) {
	for _, m := range moves {
		replicas += int64(len(m.Added()))
		bytes += m.CopiedBytes()
	}
	return replicas, bytes
}

func mustBalance(t rapid.TB, c Cluster) []Move {
	t.Helper()
	moves, err := Balance(c)
	if err != nil {
		t.Fatal(err)
	}
	return moves
}

// balanced returns a cluster in which Balance finds nothing to move.
func balanced(t rapid.TB, c Cluster) Cluster {
	for range 2 {
		c = c.after(mustBalance(t, c))
	}
	return c
}
