package workload

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// In a run with management an administrator changes objects of its own, also with invalid requests and with
// validate_only, and keeps a model of what was acknowledged. Each step uses a session with a random broker:
//
//	catch up -> compare the objects of the last step with the model -> send a change, and check its errors
//
// After the restart every broker must describe all objects as the model has them. A change with an unknown outcome may
// take effect at any later time, so its objects are replaced by ones with new names.
//
//	management_topics.go    topics, partitions, replicas and leaders
//	management_configs.go   configs of topics, groups, brokers and client metrics; loggers
//	management_access.go    users and quotas
//	management_cluster.go   features, voters, registrations and producer ids
//	management_roles.go     requests to nodes that do not have the role for them
//	management_monitor.go   metrics, readiness and lists

// managementParams are drawn for the administrator of a run.
type managementParams struct {
	Steps     int  // about
	Nodes     bool // voters are removed and added, and brokers are unregistered
	ToggleELR bool // eligible leader replicas are disabled and enabled
}

func (managementParams) define() definition {
	return definition{
		help:     "an administrator whose changes are compared with a model",
		conflict: onlyWithAllMetadata,
		draw:     drawManagement,
		settings: func(Params, cluster.Params) []config.Setting { // only a secured node passes credentials on
			return []config.Setting{{Key: "listener.security.protocol.map", Value: securedListeners}}
		},
		phases: func(e *environment) phases {
			m := &management{environment: e, current: map[string]*managed{}}
			return phases{start: m.step, beforeRestart: m.restoreVoters, check: m.check, checkStable: m.checkMonitoring}
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Management.Nodes = false },
				func(k *Params) { k.Management.ToggleELR = false },
			}
		},
	}
}

// securedListeners makes the nodes take a listener for secured. The simulator has no logins.
const securedListeners = world.Plaintext + ":PLAINTEXT," + world.Controller + ":SASL_PLAINTEXT"

// drawManagement adds an administrator to a fifth of the runs. The guarantees for lost storage rest on eligible leader
// replicas, registrations and all voters.
func drawManagement(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "management")
	if rng.IntN(5) != 0 && !always {
		return
	}
	k.Management.Steps = 20 + rng.IntN(40)
	if c.keepsStorage() {
		k.Management.Nodes, k.Management.ToggleELR = rng.IntN(2) == 0, rng.IntN(3) == 0
	}
}

// keepsStorage reports whether records are safe even in a partition with one replica.
func (c Conditions) keepsStorage() bool {
	return !c.LosesStorage && !c.LosesQuorum && !c.HasLatentDamage
}

// management is the administrator.
type management struct {
	*environment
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
	describe func(s *metadataSession, o *managed, done func(properties))
}

// object returns the current object with a prefix. It begins a new one if there is none, or its state is uncertain.
func (m *management) object(prefix string, describe func(*metadataSession, *managed, func(properties))) *managed {
	if o := m.current[prefix]; o == nil || o.isUncertain {
		m.current[prefix] = m.addObject(fmt.Sprintf("%s%d", prefix, len(m.objects)), describe)
	}
	return m.current[prefix]
}

// sharedObject returns an object that cannot be replaced, such as a broker. It may be uncertain.
func (m *management) sharedObject(name string, describe func(*metadataSession, *managed, func(properties))) *managed {
	if m.current[name] == nil {
		m.current[name] = m.addObject(name, describe)
	}
	return m.current[name]
}

func (m *management) addObject(name string, describe func(*metadataSession, *managed, func(properties))) *managed {
	m.objects = append(m.objects, &managed{manager: m, name: name, want: properties{}, describe: describe})
	return m.objects[len(m.objects)-1]
}

// step takes one random action, and schedules the next one.
func (m *management) step() {
	m.isRunning = !m.stopped
	if !m.isRunning {
		return
	}
	next := func() {
		m.w.After(m.w.RandomDuration(0, 2*m.params.Length/time.Duration(max(m.params.Management.Steps, 1))), m.step)
	}
	s := m.newMetadataSession(m.nodes[m.randomNode()], next)
	act := world.OneOf(m.w.Rand,
		m.changeTopics, m.changeTopics, m.changeTopics, m.moveReplicas, m.moveReplicas,
		m.changeConfigs, m.changeConfigs, m.changeConfigs, m.changeUsers, m.changeUsers, m.changeQuotas, m.changeQuotas,
		m.changeCluster, m.changeCluster, m.probeRoles, m.probeRoles)
	s.catchUp(func() {
		m.compare(s, m.touched, func() {
			m.touched = nil
			act(s, func() {
				s.conn.close()
				next()
			})
		})
	})
}

// compare compares objects with the model.
func (m *management) compare(s *metadataSession, objects []*managed, then func()) {
	switch {
	case len(objects) == 0:
		then()
	case objects[0].isUncertain:
		m.compare(s, objects[1:], then)
	default:
		o := objects[0]
		o.describe(s, o, func(got properties) {
			if got != nil && !maps.Equal(got, o.want) {
				m.reportError("admin-state: node %d describes %q as %v, not as %v",
					s.conn.n.Index(), o.name, got, o.want)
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
func (m *management) apply(s *metadataSession, req kmsg.Request, changes []*objectChange, then func()) {
	validateOnly := reflect.ValueOf(req).Elem().FieldByName("ValidateOnly")
	hasEffect := !validateOnly.IsValid() || !validateOnly.Bool()
	wasUncertain := mapEach(changes, func(c *objectChange) bool { return c.isUncertain })
	for _, c := range changes {
		c.isUncertain, m.touched = c.isUncertain || hasEffect, append(m.touched, c.managed)
	}
	s.send(req, func(resp kmsg.Response) {
		for i, c := range changes {
			code := resultCode(resp, i, c.name)
			c.isUncertain = wasUncertain[i] || (hasEffect && slices.Contains(undecidedCodes, code))
			if code != c.code && !c.isUncertain && !slices.Contains(slices.Concat(c.tolerated, undecidedCodes), code) {
				m.reportError("admin-change: %s for %q with %v has error %d instead of %d\n  request %s\n  response %s",
					wire.KeyName(req.Key()), c.name, c.want, code, c.code, asJSON(req), asJSON(resp))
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
			if textField(item, "Topic")+textField(item, "ResourceName")+textField(item, "User") == name {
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
	return world.OneOf(m.w.Rand, []string{a}, []string{b}, []string{a, b}, []string{b, a})
}

// awaitEnd runs the world until the last step has ended.
func (m *management) awaitEnd() bool {
	return m.w.RunUntil(phaseTimeout, func() bool { return !m.isRunning })
}

// check compares all objects on all brokers.
func (m *management) check() error {
	compareAll := func(s *metadataSession, done func()) { m.compare(s, m.objects, done) }
	if !m.awaitEnd() || !m.onEachBroker(compareAll) {
		return errors.New("the objects of the administrator could not be described")
	}
	return nil
}
