package planner

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestEveryPlanIsValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCluster(t)
		states := []State{InService, InService, InService, InService, InService, Cordoned, Draining, Stopped}
		for i := range c.Brokers {
			c.Brokers[i].State = rapid.SampledFrom(states).Draw(t, "state")
			c.Brokers[i].Free = rapid.SampledFrom([]int64{Unlimited, 500 * gib, 10 * gib, 0}).Draw(t, "free")
		}
		factor := rapid.IntRange(0, 3).Draw(t, "factor of the first topic")
		for i := 0; i < len(c.Partitions) && c.Partitions[i].Topic == "topic0"; i++ {
			c.Partitions[i].Factor = factor
		}
		for _, plan := range []func(Cluster) ([]Move, error){Required, Balance} {
			input := fmt.Sprintf("%#v", c)
			moves, err := plan(c)
			again, _ := plan(c)
			if !reflect.DeepEqual(moves, again) || fmt.Sprintf("%#v", c) != input {
				t.Fatal("the function is not pure")
			}
			if err == nil {
				checkValid(t, c, moves)
			}
		}
	})
}

func checkValid(t *rapid.T, c Cluster, moves []Move) {
	copied := map[int32]int64{}
	for _, m := range moves {
		for _, id := range m.Added() {
			copied[id] += m.Bytes
			if b := c.Brokers[id-1]; b.State != InService || copied[id] > b.Free {
				t.Fatalf("%+v gets %s, and %d bytes in all", b, m, copied[id])
			}
		}
		if slices.ContainsFunc(m.To, func(id int32) bool { return c.Brokers[id-1].State == Stopped }) {
			t.Fatalf("%s cannot finish its move to %v", m, m.To)
		}
		if len(m.To) >= len(m.Replicas) && c.racksOf(m.To) < c.racksOf(m.Replicas) {
			t.Fatalf("%s is in fewer racks on %v than on %v", m, m.To, m.Replicas)
		}
	}
	for i, p := range c.after(moves).Partitions {
		distinct := slices.Compact(slices.Sorted(slices.Values(p.Replicas)))
		want := cmp.Or(p.Factor, len(c.Partitions[i].Replicas))
		isDraining := func(id int32) bool { return c.Brokers[id-1].State == Draining }
		if len(distinct) != want || len(p.Replicas) != want || slices.ContainsFunc(p.Replicas, isDraining) {
			t.Fatalf("%s has the replicas %v, want %d that stay", p, p.Replicas, want)
		}
	}
}

func TestBalanceEvensOutRacksReplicasAndLeaders(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCluster(t)
		c = balanced(t, c)
		if moves := mustBalance(t, c); len(moves) > 0 {
			t.Fatalf("a balanced cluster has %d moves", len(moves))
		}
		l, racks := c.load(), c.racksOf(c.idsIn(InService))
		for _, p := range c.Partitions {
			if c.racksOf(p.Replicas) != min(len(p.Replicas), racks) {
				t.Fatalf("%s on %v does not use the %d racks", p, p.Replicas, racks)
			}
			for _, id := range p.Replicas {
				if l.leaders[id]+2 <= l.leaders[p.Replicas[0]] {
					t.Fatalf("broker %d could lead %s: %v", id, p, l.leaders)
				}
			}
		}
		for _, a := range c.Brokers {
			for _, b := range c.Brokers {
				if a.Rack == b.Rack && l.replicas[a.ID] > l.replicas[b.ID]+1 {
					t.Fatalf("brokers %d and %d of a rack have the replicas %v", a.ID, b.ID, l.replicas)
				}
			}
		}
	})
}

// drawLargeCluster returns an unbalanced cluster with equal racks, one replication factor, and partitions that are
// small compared with a broker.
func drawLargeCluster(t *rapid.T) Cluster {
	racks := rapid.IntRange(0, 4).Draw(t, "racks")
	c := Cluster{Brokers: newBrokers(max(racks, 2)*rapid.IntRange(2, 3).Draw(t, "size"), racks)}
	random := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
	factor := rapid.IntRange(2, 3).Draw(t, "factor")
	for range rapid.IntRange(3, 6).Draw(t, "topics") {
		c.addTopic(random, 12*len(c.Brokers), factor, rapid.IntRange(factor, len(c.Brokers)).Draw(t, "used brokers"),
			rapid.SampledFrom([]int64{0, gib, 5 * gib, 100 * gib}).Draw(t, "bytes"))
	}
	return c
}

func TestALargeClusterBecomesEven(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := balanced(t, drawLargeCluster(t))
		l := c.load()
		if gap(l.replicas) > 1 || gap(l.leaders) > 1 {
			t.Fatalf("%+v", l)
		}
		for _, a := range c.Brokers {
			for _, b := range c.Brokers {
				if a.Rack == b.Rack && l.bytes[a.ID]-l.bytes[b.ID] > sum(l.bytes)/int64(len(c.Brokers))/5 {
					t.Fatalf("brokers %d and %d of a rack have the bytes %v", a.ID, b.ID, l.bytes)
				}
			}
		}
	})
}

func TestWithoutRacksOnePlanEvensOutTheReplicas(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCluster(t)
		c.Brokers = newBrokers(len(c.Brokers), 0)
		if l := c.after(mustBalance(t, c)).load(); gap(l.replicas) > 1 {
			t.Fatalf("%v become %v", c.load().replicas, l.replicas)
		}
	})
}

// withNewBroker returns the cluster with an empty broker in the rack of broker 1, and the id of the new one.
func withNewBroker(c Cluster) (Cluster, int32) {
	id := int32(len(c.Brokers) + 1)
	c.Brokers = append(slices.Clone(c.Brokers), Broker{ID: id, Rack: c.Brokers[0].Rack, Free: Unlimited})
	return c, id
}

func TestANewBrokerCostsAtMostATenthMoreThanItsShare(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c, id := withNewBroker(balanced(t, drawCluster(t)))
		moves := mustBalance(t, c)
		replicas, bytes := copies(moves)
		l := c.after(moves).load()
		if replicas > l.replicas[id]*11/10 || bytes > l.bytes[id]*11/10 {
			t.Fatalf("%d replicas with %d bytes are copied for %+v", replicas, bytes, l)
		}
	})
}

func TestANewBrokerOfALargeClusterGetsItsShareOfBytesAndTopics(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawLargeCluster(t)
		for i := range c.Brokers {
			c.Brokers[i].Rack = ""
		}
		c, id := withNewBroker(balanced(t, c))
		c = c.after(mustBalance(t, c))
		l := c.load()
		share := sum(l.bytes) / int64(len(c.Brokers))
		if gap(l.replicas) > 1 || gap(l.leaders) > 1 || abs(l.bytes[id]-share) > share/5 {
			t.Fatalf("%+v", l)
		}
		for _, p := range c.Partitions {
			isOnNewBroker := func(q Partition) bool { return q.Topic == p.Topic && slices.Contains(q.Replicas, id) }
			if p.Index == 0 && !slices.ContainsFunc(c.Partitions, isOnNewBroker) {
				t.Fatalf("the new broker has nothing of %s", p.Topic)
			}
		}
	})
}

func TestDrainingCopiesOnlyTheReplicasOfTheBroker(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCluster(t)
		c.IgnoreRacks = true
		c.Brokers[0].State = Draining
		moves, err := Required(c)
		needsAll := slices.ContainsFunc(c.Partitions, func(p Partition) bool {
			return len(p.Replicas) == len(c.Brokers)
		})
		if needsAll != errors.Is(err, ErrTooFewBrokers) || needsAll != (err != nil) {
			t.Fatalf("a partition needs all brokers: %t, but the error is %v", needsAll, err)
		}
		replicas, _ := copies(moves)
		if want := c.load().replicas[1]; err == nil && (replicas != want || int64(len(moves)) != want) {
			t.Fatalf("%d moves copy %d replicas, want %d", len(moves), replicas, want)
		}
	})
}

// inRacks returns brokers with ids from 1 in these racks.
func inRacks(racks ...string) []Broker {
	all := newBrokers(len(racks), 0)
	for i, rack := range racks {
		all[i].Rack = rack
	}
	return all
}

func TestRequiredMovesAndRefusals(t *testing.T) {
	type states = map[int32]State
	for _, c := range []struct {
		name     string
		racks    []string
		states   states
		replicas []int32
		factor   int
		bytes    int64
		want     string
	}{
		{"the same rack", []string{"a", "b", "b", "a"}, states{1: Draining}, []int32{2, 1}, 0, 0, "[2 4]"},
		{"a new rack first", []string{"a", "a", "b"}, nil, []int32{1}, 2, 0, "[1 3]"},
		{"the leader stays", []string{"a", "b", "a"}, nil, []int32{1, 2, 3}, 2, 0, "[1 2]"},
		{"the stopped replica goes", []string{"a", "b", "b"}, states{1: Stopped}, []int32{1, 2, 3}, 2, 0, "[2 3]"},
		{"not to a cordoned broker", []string{"", "", ""}, states{2: Cordoned}, []int32{1}, 2, 0, "[1 3]"},
		{"brokers", []string{"", ""}, states{1: Draining}, []int32{1, 2}, 0, 0,
			"too few brokers: t-0 needs 2 replicas, and only 1 brokers can have one"},
		{"racks", []string{"a", "b", "b"}, states{1: Draining}, []int32{1, 2}, 0, 0,
			"too few racks: t-0 is in 2 racks, and would be in 1"},
		{"space", []string{"", ""}, states{1: Draining}, []int32{1}, 0, 101,
			"too little space: t-0 has 101 bytes, and broker 2 would have room for 100"},
		{"a missing rack", []string{"a", "b", ""}, nil, []int32{1}, 2, 0,
			"only some brokers have a rack: broker 3 has none"},
		{"an unregistered broker", []string{"", ""}, nil, []int32{1, 7}, 3, 0,
			"broker 7 has a replica of t-0, and is stopped or does not respond"},
	} {
		cluster := Cluster{Brokers: inRacks(c.racks...)}
		for i := range cluster.Brokers {
			cluster.Brokers[i].State, cluster.Brokers[i].Free = c.states[int32(i+1)], 100
		}
		cluster.Partitions = []Partition{{Topic: "t", Replicas: c.replicas, Factor: c.factor, Bytes: c.bytes}}
		moves, err := Required(cluster)
		got := fmt.Sprint(err)
		if len(moves) == 1 {
			got = fmt.Sprint(moves[0].To)
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestLeadersAreHandedOverAlongAChain(t *testing.T) {
	c := Cluster{Brokers: newBrokers(3, 0)}
	for i, replicas := range [][]int32{{1}, {1, 2}, {2, 3}} { // broker 3 shares no partition with broker 1
		c.Partitions = append(c.Partitions, Partition{Topic: "t", Index: int32(i), Replicas: replicas})
	}
	moves := mustBalance(t, c)
	if replicas, _ := copies(moves); replicas > 0 || gap(c.after(moves).load().leaders) > 0 {
		t.Errorf("%#v", moves)
	}
}

// BenchmarkPlan plans 100,000 partitions with three replicas on 100 brokers in four racks.
func BenchmarkPlan(b *testing.B) {
	newCluster := func(usedBrokers int) Cluster {
		c, random := Cluster{Brokers: newBrokers(100, 4)}, rand.New(rand.NewPCG(1, 2))
		for range 2000 {
			c.addTopic(random, 50, 3, usedBrokers, 1<<random.IntN(36))
		}
		return c
	}
	run := func(name string, plan func(Cluster) ([]Move, error), c Cluster) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				moves, err := plan(c)
				if err != nil {
					b.Fatal(err)
				}
				replicas, _ := copies(moves)
				b.ReportMetric(float64(replicas), "copies")
			}
		})
	}
	c := newCluster(100)
	run("random", Balance, c)
	run("doubled", Balance, newCluster(50))
	c = balanced(b, c)
	grown, _ := withNewBroker(c)
	run("new broker", Balance, grown)
	c.Brokers[0].State = Draining
	run("drain", Required, c)
}
