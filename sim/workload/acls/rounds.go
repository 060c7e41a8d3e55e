package acls

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// A round tests one random set of ACLs:
//
//	create them -> describe, probe -> delete some by filters -> describe, probe -> usually delete the rest
//
// It ends at the first failure. A request with an unknown outcome may take effect at any later time. Therefore each
// round has principals and hosts of its own, and each of its ACLs names one of them.

// probesPerState is the number of probes between two changes of the ACLs.
const probesPerState = 24

// Probes use the same names for topics, groups and transactional ids. Of all these only two topics exist.
var (
	probedTopics = []string{"acl-a", "acl-ab"}
	missingNames = []string{"acl-", "acl-abc", "acl-b", "acl-A"}
	probedNames  = slices.Concat(probedTopics, missingNames)
	aclPrefixes  = []string{"a", "acl-", "acl-a", "acl-ab", "acl-b", "*", workload.TopicPrefix, "g", "t"}
)

// aclRounds is the state of all rounds.
type aclRounds struct {
	*client.Env
	topicIDs map[string]env.UUID // of probedTopics
	produced map[string]int64    // by topic: the records that probes were allowed to write
	others   []aclResource       // groups and transactional ids of other workloads
	rounds   []*aclRound
	script   *client.Script
}

// aclRound is one set of ACLs.
type aclRound struct {
	*aclRounds
	client      aclClient
	principals  []string // that of the client, and another one
	hosts       []string // two that match the client's, and two others
	acls        []acl
	isUncertain bool // any part of acls may exist
}

func (all *aclRounds) createTopics() error {
	exist := all.RunScripts(client.SetupTimeout, len(probedTopics), func(s *client.Script, i int) {
		all.topicIDs[probedTopics[i]] = all.CreateTopic(s, probedTopics[i], 1)[0].TopicID
	})
	return client.ErrorUnless(exist, "the topics for the probes of ACLs could not be created")
}

// run plays rounds until the workload stops.
func (all *aclRounds) run(script *client.Script) {
	for !all.Stopped && all.Params.ACLs.Rounds > 0 {
		r := all.newRound()
		s := all.NewSession(script, all.Nodes[all.RandomNode()])
		s.Try(func() { r.play(s) })
		s.Conn.Close()
		script.SleepFor(all.pause() * probesPerState / 4)
	}
}

func (r *aclRound) play(s *client.Session) {
	r.findOthers(s)
	r.create(s)
	r.examine(s)
	r.delete(s, []aclFilter{r.drawOwnFilter(), r.drawOwnFilter()})
	r.examine(s)
	if !r.OneIn(4) {
		r.delete(s, r.allFilters())
	}
}

func (all *aclRounds) newRound() *aclRound {
	n := len(all.rounds)
	principal, network := fmt.Sprintf("%s-%d", workload.SuperUser, n), fmt.Sprintf("10.%d.%d", n/256, n%256)
	r := &aclRound{aclRounds: all, client: aclClient{principal, network + ".1"}}
	r.principals = []string{principal, principal + "x"}
	r.hosts = []string{network + ".1", network + ".0/24", network + ".10", network + ".128/25"}
	all.rounds = append(all.rounds, r)
	return r
}

// pause returns the time between two probes.
func (all *aclRounds) pause() time.Duration {
	return all.World.RandomDuration(0, all.Params.Length/time.Duration(max(all.Params.ACLs.Rounds, 1)*probesPerState))
}

// findOthers adds the groups and transactional ids that the broker coordinates to others.
func (all *aclRounds) findOthers(s *client.Session) {
	add := func(r aclResource) {
		if !slices.Contains(all.others, r) && r.name != "" && len(r.name) < 100 {
			all.others = append(all.others, r)
		}
	}
	groups := s.Call(&kmsg.ListGroupsRequest{})
	for _, g := range groups.(*kmsg.ListGroupsResponse).Groups {
		add(aclResource{groupType, g.Group})
	}
	transactions := s.Call(kmsg.NewPtrListTransactionsRequest())
	for _, t := range transactions.(*kmsg.ListTransactionsResponse).TransactionStates {
		add(aclResource{txnType, t.TransactionalID})
	}
}

// usedNames returns the names of the resources of a type that other workloads use.
func (all *aclRounds) usedNames(kind kmsg.ACLResourceType) (names []string) {
	if kind == topicType {
		return all.AllTopics()
	}
	for _, r := range all.others {
		if r.kind == kind {
			names = append(names, r.name)
		}
	}
	return names
}

// drawACLs returns ACLs that allow about half of all operations. For some types of resources one allows all, and the
// others are mostly exceptions.
func (r *aclRound) drawACLs() (all []acl) {
	rng := r.World.Rand
	for _, kind := range []kmsg.ACLResourceType{topicType, groupType, clusterType, txnType} {
		deniedPercent := 20
		if rng.IntN(3) == 0 {
			deniedPercent = 80
			wide := r.drawACL(kind, 0)
			wide.op, wide.principal, wide.host = opAll, r.client.principal, "*"
			if kind != clusterType {
				wide.resource.name, wide.pattern = "*", literalPattern
			}
			all = append(all, wide)
		}
		for range rng.IntN(3 + len(operationsOf[kind])) {
			all = append(all, r.drawACL(kind, deniedPercent))
		}
	}
	return append(all, r.drawACL(topicType, 0))
}

func (r *aclRound) drawACL(kind kmsg.ACLResourceType, deniedPercent int) acl {
	rng := r.World.Rand
	a := acl{pattern: literalPattern, op: world.OneOf(rng, operationsOf[kind]...), permission: allowACL}
	switch n := rng.IntN(5); {
	case kind == clusterType:
		a.resource = clusterResource
	case n == 0:
		a.resource = aclResource{kind, "*"}
	case n <= 2:
		a.resource, a.pattern = aclResource{kind, world.OneOf(rng, aclPrefixes...)}, prefixedPattern
	default:
		a.resource = aclResource{kind, world.OneOf(rng, slices.Concat(probedTopics, probedNames, r.usedNames(kind))...)}
	}
	if rng.IntN(8) == 0 {
		a.op = world.OneOf(rng, opAll, opAll, opDelete)
	}
	if rng.IntN(100) < deniedPercent {
		a.permission = denyACL
	}
	a.principal, a.host = r.client.principal, "*"
	switch rng.IntN(10) {
	case 0:
		a.principal = r.principals[1]
	case 1, 2:
		a.principal, a.host = "User:*", world.OneOf(rng, r.hosts...)
	case 3, 4:
		a.host = world.OneOf(rng, r.hosts...)
	}
	return a
}

// drawFilter returns a filter with some values of one of the ACLs.
func (r *aclRound) drawFilter() aclFilter {
	rng, f := r.World.Rand, anyACL
	a := world.OneOf(rng, append(slices.Clone(r.acls), r.drawACL(topicType, 50))...)
	setters := []func(){
		func() { f.ResourceType = a.resource.kind },
		func() { f.ResourceName = &a.resource.name },
		func() { f.ResourcePatternType = a.pattern },
		func() { f.Principal = &a.principal },
		func() { f.Host = &a.host },
		func() { f.Operation = a.op },
		func() { f.PermissionType = a.permission },
		func() {
			f.ResourceName = new(world.OneOf(rng, probedNames...))
			f.ResourcePatternType = kmsg.ACLResourcePatternTypeMatch
		},
	}
	for range 1 + rng.IntN(3) {
		world.OneOf(rng, setters...)()
	}
	return f
}

// drawOwnFilter returns a filter that selects only ACLs of this round.
func (r *aclRound) drawOwnFilter() aclFilter {
	f := r.drawFilter()
	if f.Host == nil || *f.Host == "*" {
		f.Principal = &r.client.principal
	}
	return f
}

// allFilters returns filters that select all ACLs of this round.
func (r *aclRound) allFilters() []aclFilter {
	filters := slices.Repeat([]aclFilter{anyACL}, len(r.principals)+len(r.hosts))
	for i := range r.principals {
		filters[i].Principal = &r.principals[i]
	}
	for i := range r.hosts {
		filters[len(r.principals)+i].Host = &r.hosts[i]
	}
	return filters
}

// create creates the ACLs. The request may name one twice.
func (r *aclRound) create(s *client.Session) {
	req := &kmsg.CreateACLsRequest{}
	req.Version = r.RandomVersion(req, 0)
	for _, a := range r.drawACLs() {
		req.Creations = append(req.Creations, kmsg.CreateACLsRequestCreation{
			ResourceType: a.resource.kind, ResourceName: a.resource.name, ResourcePatternType: a.pattern,
			Principal: a.principal, Host: a.host, Operation: a.op, PermissionType: a.permission,
		})
		if !slices.Contains(r.acls, a) {
			r.acls = append(r.acls, a)
		}
	}
	r.isUncertain = true
	resp := s.Call(req)
	for i, result := range resp.(*kmsg.CreateACLsResponse).Results {
		if result.ErrorCode != 0 {
			r.ReportError("acl-change: %+v was refused: %s", req.Creations[i], kafka.ErrorText(result.ErrorCode, nil))
		}
	}
	r.isUncertain = false
	s.CatchUp()
}

// delete deletes ACLs, and checks which ones each filter has selected.
func (r *aclRound) delete(s *client.Session, filters []aclFilter) {
	req := &kmsg.DeleteACLsRequest{Filters: filters}
	req.Version = r.RandomVersion(req, 0)
	r.isUncertain = true
	resp := s.Call(req)
	for i, result := range resp.(*kmsg.DeleteACLsResponse).Results {
		got := kafka.MapEach(result.MatchingACLs, func(m kmsg.DeleteACLsResponseResultMatchingACL) acl {
			resource := aclResource{m.ResourceType, m.ResourceName}
			return acl{resource, m.ResourcePatternType, m.Principal, m.Host, m.Operation, m.PermissionType}
		})
		if want := selectedACLs(r.acls, filters[i]); !kafka.IsPermutation(got, want) {
			r.ReportError("acl-change: the filter %s deleted %v instead of %v", kafka.AsJSON(filters[i]), got, want)
		}
	}
	r.acls = slices.DeleteFunc(r.acls, func(a acl) bool { return slices.ContainsFunc(filters, a.isSelectedBy) })
	r.isUncertain = false
	s.CatchUp()
}

// describe compares the ACLs that a filter selects with those of each round.
func (all *aclRounds) describe(s *client.Session, f aclFilter) {
	req := &kmsg.DescribeACLsRequest{
		ResourceType: f.ResourceType, ResourceName: f.ResourceName, ResourcePatternType: f.ResourcePatternType,
		Principal: f.Principal, Host: f.Host, Operation: f.Operation, PermissionType: f.PermissionType,
	}
	req.Version = all.RandomVersion(req, 0)
	resp := s.Call(req)
	var described []acl
	for _, x := range resp.(*kmsg.DescribeACLsResponse).Resources {
		resource := aclResource{x.ResourceType, x.ResourceName}
		for _, a := range x.ACLs {
			entry := acl{resource, x.ResourcePatternType, a.Principal, a.Host, a.Operation, a.PermissionType}
			described = append(described, entry)
		}
	}
	for _, r := range all.rounds {
		got := slices.DeleteFunc(slices.Clone(described), func(a acl) bool {
			return !slices.Contains(r.principals, a.principal) && !slices.Contains(r.hosts, a.host)
		})
		if want := selectedACLs(r.acls, f); !r.isUncertain && !kafka.IsPermutation(got, want) {
			all.ReportError("acl-list: node %d has %v instead of %v for the filter %s",
				s.Conn.Node.Index(), got, want, kafka.AsJSON(f))
		}
	}
}

// examine describes the ACLs, and sends probes to any node. If the probes fail, s fails: one that is delayed must
// meet the same ACLs.
func (r *aclRound) examine(s *client.Session) {
	r.describe(s, r.drawFilter())
	from, n, listener := r.client, r.Nodes[r.RandomNode()], world.Plaintext
	switch r.World.Rand.IntN(16) {
	case 0:
		from.principal = workload.SuperUser
	case 1, 2, 3:
		n, listener = r.RandomController(), world.Controller
	}
	probes := r.NewSession(s.Script, n)
	probes.Conn.From = world.Origin{Host: from.host, Principal: from.principal, Listener: listener}
	hasEnded := probes.Try(func() {
		for range probesPerState {
			r.sendProbe(probes)
		}
	})
	if !hasEnded {
		s.Fail()
	}
	probes.Conn.Close()
}

// sendProbe sends a random request, checks its response, and pauses.
func (r *aclRound) sendProbe(s *client.Session) {
	p := r.newProbe(s)
	pause := r.pause()
	if r.Stopped {
		pause = 0
	}
	resp := s.Call(p.req)
	if problem := p.verify(resp); problem != "" {
		r.ReportError("acl-decision: %s v%d of %v at node %d: %s\n  request %s\n  response %s\n  ACLs %v",
			wire.KeyName(p.req.Key()), p.version, p.client, s.Conn.Node.Index(), problem,
			kafka.AsJSON(p.req), kafka.AsJSON(resp), r.acls)
	}
	s.Script.SleepFor(pause)
}

// check is called after the restart. Each broker must have the ACLs that are left, and enforce them. No denied
// request may have created or deleted a topic.
func (all *aclRounds) check() error {
	hasEnded := all.World.RunUntil(client.PhaseTimeout, func() bool { return all.script.IsDone })
	hasNone := func(r *aclRound) bool { return r.isUncertain || len(r.acls) == 0 }
	left := slices.DeleteFunc(slices.Clone(all.rounds), hasNone)
	hasEnded = hasEnded && all.OnEachBroker(func(s *client.Session) {
		all.describe(s, anyACL)
		if len(left) > 0 && s.Conn.Node.Index() == 0 {
			world.OneOf(all.World.Rand, left...).examine(s)
		}
	})
	if !hasEnded {
		return errors.New("the ACLs could not be described and probed")
	}
	var names []string
	for t := range all.World.NewestImage().Topics() {
		if strings.HasPrefix(t.Name, "acl-") {
			names = append(names, t.Name)
		}
	}
	if !slices.Equal(names, probedTopics) {
		all.ReportError("acl-effect: denied requests have changed the topics %v to %v", probedTopics, names)
	}
	return nil
}
