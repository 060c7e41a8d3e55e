package verify

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/sim/world"
	"odradek/streams"
	"odradek/streams/internal/core"
)

func TestGeneratedVersionsAreRefusedOrHaveTheDocumentedResults(t *testing.T) {
	simulateSeeds(t, simulateUpgrades,
		"upgrade", "rollback", "refused start", "two versions at once", "crash in a fill")
}

// branch is a part of a generated application that only some versions have. Its results begin with its id.
// The branches of one topic use the same names for their stores, so one looks like a change of the other.
type branch struct {
	topic string
	id    uint64
	*generator
}

// add adds the branch to an application. Those of the topic counts only join a stream with a table.
func (b *branch) add(app *streams.App, disorder int64) {
	g := &generator{app: app, random: rand.New(rand.NewPCG(b.id, 3)), disorder: disorder, prefix: b.topic + "-"}
	s := g.input("left")
	if b.topic == "pairs" {
		s = g.addOperators(s, g.input("right"), 1+g.random.IntN(2))
	} else {
		for range g.random.IntN(3) / 2 {
			s = g.keyBy(s)
		}
		s = []func(generated) generated{g.joinTable, g.joinGlobal}[g.random.IntN(2)](s)
	}
	s.stream.Map(func(v string) string { return b.label() + v }).To(textTopic(b.topic))
	g.output, b.generator = s, g
}

func (b *branch) label() string { return fmt.Sprint(b.id, ":") }

// check compares the output of a branch with its function of the whole input. Each result must be one of the
// function, and appear once. Those after a time must all be there.
func (b *branch) check(l logs, completeAfter int64) error {
	missing := map[row]int{}
	for _, r := range b.output.model(l) {
		missing[row{key: r.key, value: b.label() + r.value, time: r.time}]++
	}
	for _, r := range l.rows(b.topic) {
		result := row{key: r.key, value: r.value, time: r.time}
		if strings.HasPrefix(r.value, b.label()) && missing[result] == 0 {
			return fmt.Errorf("%v: %w: %s has %v, which is wrong or repeated", b, errWrongOutput, b.topic, result)
		}
		missing[result]--
	}
	for _, r := range sortRows(slices.Collect(maps.Keys(missing))) {
		if missing[r] > 0 && r.time > completeAfter {
			return fmt.Errorf("%v: %w: %s lacks %v", b, errWrongOutput, b.topic, r)
		}
	}
	return nil
}

// generatedVersions are versions of an application. Each copies lines to windows, and has up to two branches.
type generatedVersions struct {
	branches []*branch
	plans    []*core.Plan
	ofPlan   map[*core.Version][]*branch
}

func copyLines() *streams.App {
	app := streams.New("app")
	app.Stream(textTopic("lines")).To(textTopic("windows"))
	return app
}

func generateVersions(random *rand.Rand, disorder int64) (*generatedVersions, error) {
	v := &generatedVersions{ofPlan: map[*core.Version][]*branch{}}
	for _, topic := range []string{"pairs", "pairs", "counts", "counts"} {
		v.branches = append(v.branches, &branch{topic: topic, id: random.Uint64N(1e6)})
	}
	usualPairs := random.IntN(3)
	for range 4 {
		app, pairs := copyLines(), usualPairs
		if random.IntN(3) == 0 {
			pairs = random.IntN(3)
		}
		var branches []*branch
		for i, choice := range []int{pairs, random.IntN(3)} {
			if choice < 2 {
				branches = append(branches, v.branches[2*i+choice])
				v.branches[2*i+choice].add(app, disorder)
			}
		}
		plan, err := core.NewPlan(core.TopologyOf(app), func(string) int32 { return partitions })
		if err != nil {
			return nil, err
		}
		// Versions that differ only in their functions cannot be distinguished.
		if !slices.ContainsFunc(v.plans, func(p *core.Plan) bool { return p.Version.ID == plan.Version.ID }) {
			v.plans, v.ofPlan[plan.Version] = append(v.plans, plan), branches
		}
	}
	return v, nil
}

// check requires all results of a branch that each version had, and those after the last upgrade of a branch
// that the last version has.
func (v *generatedVersions) check(l logs, started core.Versions, lastUpgrade int64) error {
	errs := []error{compare("windows", describeRows(l.rows("windows")), describeRows(l.rows("lines")))}
	for _, b := range v.branches {
		lacks := func(version *core.Version) bool { return !slices.Contains(v.ofPlan[version], b) }
		switch {
		case b.generator == nil:
		case lacks(started.Last()):
			errs = append(errs, b.check(l, core.Never))
		case slices.ContainsFunc(started, lacks):
			errs = append(errs, b.check(l, lastUpgrade))
		default:
			errs = append(errs, b.check(l, 0))
		}
	}
	return errors.Join(errs...)
}

// simulateUpgrades is simulateGenerated with live input, while random versions replace each other.
func simulateUpgrades(seed uint64, seen map[string]int) (hash uint64, err error) {
	s := &simulation{world: world.NewWorld(seed), seen: seen, faultPeriod: 20 * time.Second}
	random := s.world.Rand
	s.faultRarity = []int{0, 15, 40}[random.IntN(3)]
	disorder := drawDisorder(random)
	v, err := generateVersions(random, disorder)
	if err != nil {
		return 0, err
	}
	s.rollout = &rollout{
		plans: v.plans, wanted: v.plans[0], running: map[*simInstance]*core.Plan{}, schemas: map[string]core.Schema{},
	}
	allTopics := streams.New("app") // only its topics are used
	for _, topic := range topics {
		allTopics.Stream(textTopic(topic))
	}
	return s.run(allTopics, func(p *process) {
		for _, plan := range v.plans {
			maps.Copy(p.plan.Partitions, plan.Partitions)
		}
		p.repeat(p.createTopics)
		records := drawRecords(random, p.world.WallClock()-time.Hour.Milliseconds(), disorder, false)
		during, after := records[:len(records)*3/4], records[len(records)*3/4:]
		p.startInstances()
		p.spawn((*process).deployVersions)
		p.writeRecords(during, 10, 400*time.Millisecond)
		p.awaitOneVersion()
		p.writeRecords(after, 30, 100*time.Millisecond)
		p.writeRecords(closingRecords(records), 3*partitions, 0)
		lastUpgrade := slices.MaxFunc(during, func(a, b core.Output) int { return int(a.Time - b.Time) }).Time
		p.awaitOutput(func(l logs) error { return v.check(l, p.rollout.versions, lastUpgrade) })
	})
}
