package verify

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	simcluster "odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
	"odradek/streams"
	"odradek/streams/internal/core"
	"odradek/streams/internal/memory"
)

var (
	firstSeed = flag.Uint64("seed", 0, "the first seed of the simulation")
	seeds     = flag.Uint64("seeds", 12, "the number of seeds")
)

func TestSimulatedInstancesProcessEachRecordOnce(t *testing.T) {
	simulateSeeds(t, simulate, "crash", "lost disk", "lost writes", "fenced zombie", "rebalance", "broker crash")
}

// simulateSeeds runs the seeds of the flags, which must together have some events.
func simulateSeeds(t *testing.T, run func(uint64, map[string]int) (uint64, error), events ...string) {
	seen := map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		if _, err := run(seed, seen); err != nil {
			t.Fatalf("%v\nrepeat with: go test -run %s -seed %d -seeds 1", err, t.Name(), seed)
		}
	}
	t.Log(seen)
	for _, event := range events {
		if seen[event] == 0 && *seeds >= 10 {
			t.Errorf("no seed had a %s", event)
		}
	}
}

func TestASeedAlwaysHasTheSameTrace(t *testing.T) {
	for _, run := range []func(uint64, map[string]int) (uint64, error){simulate, simulateGenerated, simulateUpgrades} {
		first, err := run(1, map[string]int{})
		must(t, err)
		second, _ := run(1, map[string]int{})
		equal(t, first, second)
	}
}

// simulation is a broker, a writer of input, and instances of an application.
type simulation struct {
	world                *world.World
	broker               *world.Node
	plan                 *core.Plan
	rollout              *rollout      // nil if all instances run the plan
	faultPeriod          time.Duration // of virtual time
	faultRarity          int           // one in this many requests of a commit has a fault; 0 for none
	standbys             int
	transactionTimeoutMs int32
	seen                 map[string]int
	stops                []func()
	finished             bool
	result               error
}

// simulate runs a seed of the fixed workload, counts its events in seen, and returns its trace hash.
func simulate(seed uint64, seen map[string]int) (hash uint64, err error) {
	s := &simulation{world: world.NewWorld(seed), seen: seen, faultPeriod: 30 * time.Second, faultRarity: 60}
	return s.run(addWindows(addWordCount(streams.New("app")), 3*time.Second), func(p *process) {
		p.startInstances()
		p.repeat(p.writeInput)
		p.repeat(p.checkOutput)
	})
}

// run creates the topics of an application, and calls direct as the main process.
func (s *simulation) run(app *streams.App, direct func(*process)) (hash uint64, err error) {
	defer s.close()
	s.plan, err = core.NewPlan(core.TopologyOf(app), func(string) int32 { return partitions })
	if err != nil {
		return 0, err
	}
	s.standbys, s.transactionTimeoutMs = s.world.Rand.IntN(2), 2000+s.world.Rand.Int32N(8000)
	s.broker = s.world.AddNode(newBroker, world.DataDir)
	s.spawn(func(p *process) {
		p.repeat(p.createTopics)
		direct(p)
	})
	if !s.world.Run(s.faultPeriod+3*time.Minute, 20_000_000, func() bool { return s.finished }) {
		return 0, cmp.Or(s.world.Crash(), errors.New("the input was not processed after the faults had ended"))
	}
	return s.world.Hash(), s.result
}

func newBroker(b world.Boot) []env.Machine {
	params := simcluster.Params{Brokers: 1}
	params.Shards = []int{2}
	return production.With(params.IdentitySettings(0), []config.Setting{
		{Key: "offsets.topic.num.partitions", Value: "1"}, {Key: "transaction.state.log.num.partitions", Value: "1"},
		{Key: "group.initial.rebalance.delay.ms", Value: "0"}, {Key: "group.min.session.timeout.ms", Value: "100"},
		{Key: "log.cleaner.backoff.ms", Value: "2000"},
	}, b)
}

func (s *simulation) close() {
	for _, stop := range s.stops {
		stop()
	}
	s.world.Close()
}

func (s *simulation) finish(err error) { s.finished, s.result = true, err }
func (s *simulation) isHealed() bool   { return s.world.Now() > s.faultPeriod }
func (s *simulation) upTo(d time.Duration) time.Duration {
	return time.Duration(s.world.Rand.Int64N(int64(d)))
}

func (p *process) startInstances() {
	for n := range 2 + p.world.Rand.IntN(3) {
		p.spawn(func(p *process) {
			i := &simInstance{process: p, name: fmt.Sprint("instance-", n), disk: memory.Disk{}, synced: memory.Disk{}}
			i.run()
		})
	}
	if p.faultRarity > 0 {
		p.spawn((*process).crashBroker)
	}
}

func (p *process) createTopics() error {
	req := kmsg.NewPtrCreateTopicsRequest()
	for _, topic := range slices.Sorted(maps.Keys(p.plan.Partitions)) {
		t := kmsg.CreateTopicsRequestTopic{Topic: topic, NumPartitions: p.plan.Partitions[topic], ReplicationFactor: 1}
		if strings.HasSuffix(topic, "-changelog") {
			t.Configs = []kmsg.CreateTopicsRequestTopicConfig{
				{Name: "cleanup.policy", Value: new("compact")}, {Name: "segment.ms", Value: new("5000")},
			}
		}
		req.Topics = append(req.Topics, t)
	}
	_, err := p.Request(context.Background(), req)
	for kind := int8(0); kind < 2 && err == nil; kind++ { // creates the topics of groups and transactions
		var resp *kmsg.FindCoordinatorResponse
		resp, err = (&kmsg.FindCoordinatorRequest{CoordinatorKey: "app", CoordinatorType: kind}).RequestWith(
			context.Background(), p)
		if err == nil {
			err = kerr.ErrorForCode(resp.ErrorCode)
		}
	}
	return err
}

func (p *process) crashBroker() {
	for p.sleep(p.upTo(2 * p.faultPeriod)); !p.isHealed() && !p.ended; p.sleep(p.upTo(2 * p.faultPeriod)) {
		p.seen["broker crash"]++
		p.broker.PowerCut()
		p.sleep(p.upTo(time.Second))
		p.broker.Start()
	}
}

// writeInput writes transactions, and aborts some.
func (p *process) writeInput() error {
	c, err := p.newClient("input")
	for ; err == nil && !p.isHealed(); p.sleep(p.upTo(400 * time.Millisecond)) {
		random, now := p.world.Rand, p.world.WallClock()
		if err = c.Produce(append(drawInput(random, now, 6), drawInput(random, now, 6)...)); err == nil {
			err = c.endTransaction(random.IntN(8) > 0)
		}
	}
	return err
}

// checkOutput finishes the simulation if the application has committed all of its input.
func (p *process) checkOutput() error {
	p.sleep(time.Second)
	c, err := p.newClient("input")
	for i := 0; i < len(p.plan.Sources) && err == nil; i++ { // a repartition topic follows its sources
		err = c.checkProcessed(partitionsOf(p.plan.Sources[i].Topic))
	}
	l := newLogs()
	for all := partitionsOf(topics...); len(all) > 0 && err == nil; all = all[1:] {
		err = c.readAll(all[0], l)
	}
	if err != nil {
		return err
	}
	return p.finishIfDecided(l.check())
}

// finishIfDecided finishes the simulation if the output is right, or if it has had enough time.
func (p *process) finishIfDecided(problem error) error {
	if problem == nil || p.world.Now() > p.faultPeriod+time.Minute {
		p.finish(problem)
		return nil
	}
	return problem
}

func partitionsOf(topics ...string) (all []core.Partition) {
	for _, topic := range topics {
		for i := range int32(partitions) {
			all = append(all, core.Partition{Topic: topic, Index: i})
		}
	}
	return all
}

func (c *simClient) checkProcessed(inputs []core.Partition) error {
	_, ends, boundsErr := c.Bounds(inputs)
	committed, err := c.Committed(inputs)
	if slices.ContainsFunc(inputs, func(p core.Partition) bool { return committed[p].Offset < ends[p] }) {
		return errors.New("not all input is processed")
	}
	return cmp.Or(boundsErr, err)
}

func (c *simClient) readAll(p core.Partition, into logs) error {
	_, ends, err := c.Bounds([]core.Partition{p})
	defer c.StopConsuming(p)
	for c.Consume(p, 0); err == nil && c.Cursor(p).Offset < ends[p]; {
		var batches []core.Batch
		batches, err = c.Poll(time.Second)
		for _, b := range batches {
			into.add(b)
		}
	}
	return err
}
