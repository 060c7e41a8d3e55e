package scenario_test

import (
	"strings"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/record"
	"odradek/sim/world"
)

var quickScrub = config.Setting{Key: "log.scrub.interval.ms", Value: "500"}

// produceLetters writes a batch for each letter, with that letter as its key and its value.
func produceLetters(c *rackCluster, batches ...string) {
	c.t.Helper()
	for _, letters := range batches {
		b := record.NewBuilder(nil)
		for _, letter := range []byte(letters) {
			b.Append(record.Record{Timestamp: c.w.WallClock(), Key: []byte{letter}, Value: []byte{letter}})
		}
		batch, err := b.Build()
		if err != nil || c.produceBatch(batch) != 0 {
			c.t.Fatalf("%q was not produced: %v", letters, err)
		}
	}
}

// damageBatches damages the batches with these numbers in the first segment of a node.
func damageBatches(c *rackCluster, node int, numbers ...int) {
	for _, number := range numbers {
		damageBatch(c.w.Nodes()[node].Disk(), firstSegment, number)
	}
}

func TestDamageThatBeginsBeforeTheLogStartIsRepairedInPlace(t *testing.T) {
	for _, x := range []struct {
		node  int
		start int64
	}{{0, 2}, {0, 3}, {1, 1}, {1, 3}} {
		c := newRackCluster(t, quickScrub, config.Setting{Key: "replica.fetch.wait.max.ms", Value: "500"})
		c.create(allReplicas)
		produceLetters(c, "a", "b", "cd", "e", "f")
		c.deleteBefore(x.start)
		var logs logCounter
		c.w.OnLog = func(_ *world.Node, text string) { logs.text.WriteString(text + "\n") }
		c.stopAll()
		damageBatches(c, x.node, 0, 1, 2, 3)
		c.restart(c.w.Nodes()...)
		if logs.count("were repaired from") != 1 || logs.count("do not fit") > 0 {
			t.Errorf("%+v: %s", x, logs.text.String())
		}
		c.expectOnDisk(x.node, map[int64][]string{
			1: {"b", "c", "d", "e", "f"}, 2: {"c", "d", "e", "f"}, 3: {"c", "d", "e", "f"},
		}[x.start]...)
	}
}

// The leader is alone in the ISR. It cannot take compacted records from a follower, and no follower gets past its
// damage. The log of broker 3 ends after "c".
func TestFollowersOfACompactedLogGetPastTheDamageOfTheirLeader(t *testing.T) {
	for _, x := range []struct {
		name          string
		replicas      []int32
		first, second []int // damaged batches of the brokers 1 and 2
		want          string
	}{
		{"the follower ends in the damage", []int32{1, 3}, []int{1, 2, 3, 4}, nil, "abcfgh"},
		{"another one is damaged there", allReplicas, []int{1, 2, 3, 4}, []int{3}, "abcfgh"},
		{"another one is damaged in a later range", allReplicas, []int{1, 2, 3, 6}, []int{6}, "abcefh"},
		{"another one is intact", allReplicas, []int{1, 2, 3, 4}, nil, "abcdefgh"},
	} {
		t.Run(x.name, func(t *testing.T) {
			c := newClusterWithShortReplica(t, x.replicas)
			nodes := c.w.Nodes()
			c.stop(nodes[1])
			c.stop(nodes[0])
			damageBatches(c, 0, x.first...)
			damageBatches(c, 1, x.second...)
			nodes[1].Start()
			nodes[2].Start()
			c.runFor(15 * time.Second)
			nodes[0].Start()
			c.runFor(time.Minute)
			c.restart()
			c.waitForISR(len(x.replicas))
			for _, id := range x.replicas {
				c.expectOnDisk(int(id)-1, strings.Split(x.want, "")...)
			}
		})
	}
}

// newClusterWithShortReplica returns a cluster whose topic has the compacted records "a" to "h". Broker 3 was stopped
// after "c".
func newClusterWithShortReplica(t *testing.T, replicas []int32) *rackCluster {
	c := newRackCluster(t, quickScrub, config.Setting{Key: "log.cleanup.policy", Value: "compact"},
		config.Setting{Key: "log.cleaner.backoff.ms", Value: "500"},
		config.Setting{Key: "log.cleaner.max.compaction.lag.ms", Value: "5000"})
	c.create(replicas)
	produceLetters(c, "a", "b", "c")
	c.stop(c.w.Nodes()[2])
	produceLetters(c, "d", "e", "f", "g", "h", "h")
	c.runFor(10 * time.Second)
	return c
}
