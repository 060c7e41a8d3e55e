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
	start := func() { m.script = e.StartScript(m.run) }
	return client.Phases{Start: start, BeforeRestart: m.restoreVoters, Check: m.check, CheckStable: m.checkMonitoring}
}

// management is the administrator.
type management struct {
	*client.Env
	objects []*managed
	current map[string]*managed // by the prefix of the name
	touched []*managed          // by the last change
	script  *client.Script
	voters  voterChanges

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
	describe    describeFunc
}

// describeFunc requests the properties of an object. It returns nil if the session's broker cannot know them.
type describeFunc func(*client.Session, *managed) properties

// object returns the current object with a prefix. It begins a new one if there is none, or its state is uncertain.
func (m *management) object(prefix string, describe describeFunc) *managed {
	if o := m.current[prefix]; o == nil || o.isUncertain {
		m.current[prefix] = m.addObject(fmt.Sprintf("%s%d", prefix, len(m.objects)), describe)
	}
	return m.current[prefix]
}

// sharedObject returns an object that cannot be replaced, such as a broker. It may be uncertain.
func (m *management) sharedObject(name string, describe describeFunc) *managed {
	if m.current[name] == nil {
		m.current[name] = m.addObject(name, describe)
	}
	return m.current[name]
}

func (m *management) addObject(name string, describe describeFunc) *managed {
	m.objects = append(m.objects, &managed{manager: m, name: name, want: properties{}, describe: describe})
	return m.objects[len(m.objects)-1]
}

// run takes one random action after the other, until the workload stops.
func (m *management) run(script *client.Script) {
	for !m.Stopped {
		s := m.NewSession(script, m.Nodes[m.RandomNode()])
		act := world.OneOf(m.World.Rand,
			m.changeTopics, m.changeTopics, m.changeTopics, m.moveReplicas, m.moveReplicas,
			m.changeConfigs, m.changeConfigs, m.changeConfigs, m.changeUsers, m.changeUsers,
			m.changeQuotas, m.changeQuotas, m.changeCluster, m.changeCluster, m.probeRoles, m.probeRoles)
		s.Try(func() {
			m.compare(s, m.touched)
			m.touched = nil
			act(s)
		})
		s.Conn.Close()
		script.SleepBetween(0, 2*m.Params.Length/time.Duration(max(m.Params.Management.Steps, 1)))
	}
}

// compare compares objects with the model.
func (m *management) compare(s *client.Session, objects []*managed) {
	for _, o := range objects {
		if o.isUncertain {
			continue
		}
		got := o.describe(s, o)
		if got != nil && !maps.Equal(got, o.want) {
			m.ReportError("admin-state: node %d describes %q as %v, not as %v",
				s.Conn.Node.Index(), o.name, got, o.want)
		}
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
func (m *management) apply(s *client.Session, req kmsg.Request, changes []*objectChange) {
	validateOnly := reflect.ValueOf(req).Elem().FieldByName("ValidateOnly")
	hasEffect := !validateOnly.IsValid() || !validateOnly.Bool()
	wasUncertain := kafka.MapEach(changes, func(c *objectChange) bool { return c.isUncertain })
	for _, c := range changes {
		c.isUncertain, m.touched = c.isUncertain || hasEffect, append(m.touched, c.managed)
	}
	resp := s.Call(req)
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
			text := func(field string) string { return kafka.TextField(item, field) }
			if text("Topic")+text("ResourceName")+text("User") == name {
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
	return m.World.RunUntil(client.PhaseTimeout, func() bool { return m.script.IsDone })
}

// check compares all objects on all brokers.
func (m *management) check() error {
	compareAll := func(s *client.Session) { m.compare(s, m.objects) }
	if !m.awaitEnd() || !m.OnEachBroker(compareAll) {
		return errors.New("the objects of the administrator could not be described")
	}
	return nil
}
