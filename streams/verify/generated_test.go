package verify

import (
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"odradek/sim/world"
	"odradek/streams"
	"odradek/streams/internal/core"
)

// withoutLog drops the warnings of a Driver.
type withoutLog struct{ *testing.T }

func (withoutLog) Output() io.Writer { return io.Discard }

func drawDisorder(random *rand.Rand) int64 { return 100 * random.Int64N(2) * (1 + random.Int64N(5)) }

func TestGeneratedTopologiesEqualTheirFunctionInTheDriver(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		random, l := rand.New(rand.NewPCG(seed, 2)), newLogs()
		disorder := drawDisorder(random)
		records := drawRecords(random, 1e12, disorder, true)
		for i, o := range records {
			o.Offset = int64(i)
			l.add(core.Batch{From: o.To, Records: []core.Record{o.Record}})
		}
		d := streams.TestSeeds(withoutLog{t}, 2, func() *streams.App {
			return generate(seed, disorder).app
		}, func(d *streams.Driver) {
			for _, o := range slices.Concat(records, closingRecords(records)) {
				d.SendRecords(textTopic(o.To.Topic), streams.Record[string, string]{
					Key: string(o.Key), NoKey: o.Key == nil, Value: string(o.Value), Deleted: o.Value == nil,
					Time: time.UnixMilli(o.Time),
				})
			}
		}, streams.TestOptions{Partitions: partitions, Seed: 1 + 2*seed})
		for _, r := range d.Read(textTopic("pairs")) {
			l["pairs"][0] = append(l["pairs"][0],
				core.Record{Key: []byte(r.Key), Value: []byte(r.Value), Time: r.Time.UnixMilli()})
		}
		if err := generate(seed, disorder).check(l); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func TestGeneratedTopologiesEqualTheirFunctionInTheSimulator(t *testing.T) {
	simulateSeeds(t, simulateGenerated, "live", "backlog", "skew", "crash", "fenced zombie")
}

// simulateGenerated is simulate for a random topology. Its input is written in one of three ways:
//
//	live      in the order of a clock, with pauses in which partitions become idle
//	backlog   before the instances start
//	skew      each partition at its own speed, without idleness
func simulateGenerated(seed uint64, seen map[string]int) (hash uint64, err error) {
	s := &simulation{world: world.NewWorld(seed), seen: seen, faultPeriod: 10 * time.Second}
	random, way := s.world.Rand, []string{"live", "backlog", "skew"}[seed%3]
	s.faultRarity = []int{0, 8, 15, 40}[random.IntN(4)]
	g := generate(seed, drawDisorder(random))
	if way == "skew" {
		g.app.NeverIdle()
	}
	seen[way]++
	return s.run(g.app, func(p *process) {
		records := drawRecords(random, p.world.WallClock()-time.Hour.Milliseconds(), g.disorder, way != "live")
		closing := closingRecords(records)
		if way == "backlog" {
			p.writeRecords(records, len(records), 0)
			p.faultPeriod += p.world.Now()
		}
		p.startInstances()
		if way == "live" {
			p.writeRecords(records, 30, 400*time.Millisecond)
		} else if way == "skew" {
			p.writeRecords(skewed(random, records), 30, 400*time.Millisecond)
		}
		p.writeRecords(closing, len(closing), 0)
		p.awaitOutput(g.check)
	})
}

// skewed returns the records in an order in which each partition has a speed of its own.
func skewed(random *rand.Rand, records []core.Output) []core.Output {
	speeds, start := map[core.Partition]int64{}, records[0].Time-time.Second.Milliseconds()
	due, latest := map[*core.Output]int64{}, map[core.Partition]int64{}
	var order []*core.Output
	for i := range records {
		o := &records[i]
		if speeds[o.To] == 0 {
			speeds[o.To] = 1 + random.Int64N(10)
		}
		latest[o.To] = max(latest[o.To], o.Time-start)
		due[o], order = latest[o.To]*speeds[o.To], append(order, o)
	}
	slices.SortStableFunc(order, func(a, b *core.Output) int { return int(due[a] - due[b]) })
	var sorted []core.Output
	for _, o := range order {
		sorted = append(sorted, *o)
	}
	return sorted
}

// writeRecords writes transactions of up to n records, with pauses. Some are aborted, or stay open for a
// while. After an error the records are left out, except the last ones.
func (p *process) writeRecords(records []core.Output, n int, pause time.Duration) {
	random := p.world.Rand
	p.repeat(func() error {
		c, err := p.newClient("input")
		for err == nil && len(records) > 0 && !p.ended {
			chunk := records[:min(len(records), 1+random.IntN(n))]
			isLast := len(chunk) == len(records)
			if string(chunk[0].Value) != closingValue {
				records = records[len(chunk):]
			} else {
				chunk, isLast = records, true
			}
			err = c.writeTransaction(chunk, isLast || random.IntN(10) > 0, pause)
			if err == nil && isLast {
				records = nil
			}
		}
		return err
	})
}

func (c *simClient) writeTransaction(records []core.Output, commit bool, pause time.Duration) error {
	wait := func() { c.sleep(c.upTo(1 + pause*time.Duration(1+4*(c.world.Rand.IntN(8)/7)))) }
	if err := c.Produce(records); err != nil {
		return err
	}
	wait()
	defer wait()
	return c.endTransaction(commit)
}

// awaitOutput finishes the simulation when the output is right, and nothing was written for a while.
func (p *process) awaitOutput(check func(logs) error) {
	var all []core.Partition
	for _, topic := range slices.Sorted(maps.Keys(p.plan.Partitions)) {
		all = append(all, partitionsOf(topic)[:p.plan.Partitions[topic]]...)
	}
	var before core.Offsets
	p.repeat(func() error {
		p.sleep(2 * time.Second)
		c, err := p.newClient("input")
		if err != nil {
			return err
		}
		ends, err := c.Ends(all)
		isQuiet := err == nil && maps.Equal(ends, before)
		before = ends
		if !isQuiet {
			return errors.New("the application writes")
		}
		l := newLogs()
		for _, partition := range partitionsOf(p.plan.ExternalTopics()...) {
			if err := c.readAll(partition, l); err != nil {
				return err
			}
		}
		return p.finishIfDecided(check(l))
	})
}
