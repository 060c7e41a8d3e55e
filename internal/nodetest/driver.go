package nodetest

import (
	"math/rand/v2"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/meta"
)

// TwoVoters are the properties of node 1 in a quorum with node 2.
const TwoVoters = "listeners=PLAINTEXT://:9092,CONTROLLER://:9093\ncontroller.listener.names=CONTROLLER\n" +
	"node.id=1\ncontroller.quorum.voters=1@localhost:9093,2@b:9093\n"

// Settings returns the configuration in the text of a properties file.
func Settings(t *testing.T, properties string) *config.Broker {
	t.Helper()
	given, err := config.Parse(properties)
	if err != nil {
		t.Fatal(err)
	}
	b, _, err := config.Load(given, nil)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Driver steps a machine, and collects its effects.
type Driver struct {
	Elapsed time.Duration // the monotonic time of the next step

	step    func(env.Time, env.Event, *env.Outbox)
	out     *env.Outbox
	effects []env.Effect
}

// NewDriver returns a driver that calls step for each event.
func NewDriver(step func(env.Time, env.Event, *env.Outbox)) *Driver {
	return &Driver{step: step, out: env.NewOutbox(0)}
}

// NewNode returns a node without parts and shards, in a new cluster of TwoVoters, and its driver.
func NewNode(t *testing.T) (*local.Node, *Driver) {
	node := &local.Node{
		Machine: &machine.Machine{}, Config: Settings(t, TwoVoters), Image: meta.NewImage(),
		Rand: rand.New(rand.NewPCG(0, 0)),
	}
	node.Image.MustReplay(0, meta.BootstrapRecords(1)...)
	return node, NewDriver(func(now env.Time, ev env.Event, out *env.Outbox) { node.Run(nil, now, ev, out) })
}

// action is a message that calls a function within a step.
type action func()

func (a action) Receive(*machine.Machine, int) { a() }

// Do calls a function in a step, and handles the events that follow.
func (d *Driver) Do(f func()) { d.Deliver(env.Message{Body: action(f)}) }

// Deliver handles events, and those that follow.
func (d *Driver) Deliver(events ...env.Event) {
	for i := 0; i < len(events); i++ {
		d.step(env.Time{Mono: d.Elapsed}, events[i], d.out)
		for _, e := range d.out.Take() {
			d.effects = append(d.effects, e)
			switch e := e.(type) {
			case env.Send:
				events = append(events, env.Message{Body: e.Body})
			case env.Dial:
				events = append(events, env.Dialed{Conn: e.Conn})
			}
		}
	}
}

// EffectsOf returns the effects of a type so far.
func EffectsOf[E env.Effect](d *Driver) (all []E) {
	for _, e := range d.effects {
		if e, ok := e.(E); ok {
			all = append(all, e)
		}
	}
	return all
}
