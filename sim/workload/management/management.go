package management

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	m := &management{Env: e, current: map[string]*managed{}}
	return client.Phases{Start: m.step, BeforeRestart: m.restoreVoters, Check: m.check, CheckStable: m.checkMonitoring}
}

// management is the administrator.
type management struct {
	*client.Env
	objects   []*managed
	current   map[string]*managed // by the prefix of the name
	touched   []*managed          // by the last change
	isRunning bool
	voters    voterChanges

	hasUncertainLogger bool
}

// properties are the state of an object. One that does not exist has none.
type properties = map[string]string

// managed is the model of one object, such as a topic or a user.
type managed struct {
	manager     *management
	name        string
	want        properties
	isUncertain bool
	// describe requests the properties. It passes nil if the session's broker cannot know them.
	describe func(s *client.Session, o *managed, done func(properties))
}

// object returns the current object with a prefix. It begins a new one if there is none, or its state is uncertain.
func (m *management) object(prefix string, describe func(*client.Session, *managed, func(properties))) *managed {
	if o := m.current[prefix]; o == nil || o.isUncertain {
		m.current[prefix] = m.addObject(fmt.Sprintf("%s%d", prefix, len(m.objects)), describe)
	}
	return m.current[prefix]
}

// sharedObject returns an object that cannot be replaced, such as a broker. It may be uncertain.
func (m *management) sharedObject(name string, describe func(*client.Session, *managed, func(properties))) *managed {
	if m.current[name] == nil {
		m.current[name] = m.addObject(name, describe)
	}
	return m.current[name]
}

func (m *management) addObject(name string, describe func(*client.Session, *managed, func(properties))) *managed {
	m.objects = append(m.objects, &managed{manager: m, name: name, want: properties{}, describe: describe})
	return m.objects[len(m.objects)-1]
}

// step takes one random action, and schedules the next one.
func (m *management) step() {
	m.isRunning = !m.Stopped
	if !m.isRunning {
		return
	}
	next := func() {
		m.World.After(
			m.World.RandomDuration(0, 2*m.Params.Length/time.Duration(max(m.Params.Management.Steps, 1))),
			m.step,
		)
	}
	s := m.NewSession(m.Nodes[m.RandomNode()], next)
	act := world.OneOf(m.World.Rand,
		m.changeTopics, m.changeTopics, m.changeTopics, m.moveReplicas, m.moveReplicas,
		m.changeConfigs, m.changeConfigs, m.changeConfigs, m.changeUsers, m.changeUsers, m.changeQuotas, m.changeQuotas,
		m.changeCluster, m.changeCluster, m.probeRoles, m.probeRoles)
	s.CatchUp(func() {
		m.compare(s, m.touched, func() {
			m.touched = nil
			act(s, func() {
				s.Conn.Close()
				next()
			})
		})
	})
}

// compare compares objects with the model.
func (m *management) compare(s *client.Session, objects []*managed, then func()) {
	switch {
	case len(objects) == 0:
		then()
	case objects[0].isUncertain:
		m.compare(s, objects[1:], then)
	default:
		o := objects[0]
		o.describe(s, o, func(got properties) {
			if got != nil && !maps.Equal(got, o.want) {
				m.ReportError("admin-state: node %d describes %q as %v, not as %v",
					s.Conn.Node.Index(), o.name, got, o.want)
			}
			m.compare(s, objects[1:], then)
		})
	}
}

// objectChange is what one item of a request must do.
type objectChange struct {
	*managed
	next      properties // after the change
	code      int16      // expected; unless it is 0, nothing changes
	tolerated []int16    // errors that depend on the state of the cluster
}

// newChange returns a change that changes nothing yet.
func newChange(o *managed) *objectChange { return &objectChange{managed: o, next: maps.Clone(o.want)} }

// apply sends a request that has an item for each change, checks the errors, and updates the model.
func (m *management) apply(s *client.Session, req kmsg.Request, changes []*objectChange, then func()) {
	validateOnly := reflect.ValueOf(req).Elem().FieldByName("ValidateOnly")
	hasEffect := !validateOnly.IsValid() || !validateOnly.Bool()
	wasUncertain := kafka.MapEach(changes, func(c *objectChange) bool { return c.isUncertain })
	for _, c := range changes {
		c.isUncertain, m.touched = c.isUncertain || hasEffect, append(m.touched, c.managed)
	}
	s.Send(req, func(resp kmsg.Response) {
		for i, c := range changes {
			code := resultCode(resp, i, c.name)
			c.isUncertain = wasUncertain[i] || (hasEffect && slices.Contains(kafka.UndecidedCodes, code))
			if code != c.code && !c.isUncertain &&
				!slices.Contains(slices.Concat(c.tolerated, kafka.UndecidedCodes), code) {
				m.ReportError("admin-change: %s for %q with %v has error %d instead of %d\n  request %s\n  response %s",
					wire.KeyName(req.Key()), c.name, c.want, code, c.code, kafka.AsJSON(req), kafka.AsJSON(resp))
			}
			if code == 0 && hasEffect {
				c.want = c.next
			}
		}
		then()
	})
}

// resultCode returns the error of the item of a response that has a name, or else of the item with an index.
func resultCode(resp kmsg.Response, index int, name string) int16 {
	v := reflect.ValueOf(resp).Elem()
	for _, list := range []string{"Topics", "Resources", "Results", "Entries"} {
		items := v.FieldByName(list)
		if !items.IsValid() || index >= items.Len() {
			continue
		}
		for i := range items.Len() {
			item := items.Index(i)
			if kafka.TextField(
				item,
				"Topic",
			)+kafka.TextField(
				item,
				"ResourceName",
			)+kafka.TextField(
				item,
				"User",
			) == name {
				index = i
			}
		}
		item := items.Index(index)
		if partitions := item.FieldByName("Partitions"); partitions.IsValid() {
			item = partitions.Index(0)
		}
		return int16(item.FieldByName("ErrorCode").Int())
	}
	return wire.ErrorCode(resp)
}

// someOf returns one or both of two prefixes, in any order.
func (m *management) someOf(a, b string) []string {
	return world.OneOf(m.World.Rand, []string{a}, []string{b}, []string{a, b}, []string{b, a})
}

// awaitEnd runs the world until the last step has ended.
func (m *management) awaitEnd() bool {
	return m.World.RunUntil(client.PhaseTimeout, func() bool { return !m.isRunning })
}

// check compares all objects on all brokers.
func (m *management) check() error {
	compareAll := func(s *client.Session, done func()) { m.compare(s, m.objects, done) }
	if !m.awaitEnd() || !m.OnEachBroker(compareAll) {
		return errors.New("the objects of the administrator could not be described")
	}
	return nil
}
