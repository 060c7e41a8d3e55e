package acls

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// The admin client grants one new principal after the other some permissions with one request, and revokes them
// with another. Probes use these permissions all the time. Whatever the faults are, each of their connections must see
//
//	none of the permissions --> all of them --> none of them
//
// or a part of that sequence. Without faults a revocation must take effect within aclDelay.

// aclDelay is how long after its response a change of ACLs may take effect, if there are no faults.
const aclDelay = time.Second

// Topics that only probes request. They do not exist.
var (
	grantedTopics  = []string{"granted-a", "granted-b", "granted-c"}
	forbiddenTopic = "forbidden-a" // one ACL allows it, and a wider one denies it
)

// grant is the permissions of one principal.
type grant struct {
	*client.Env
	principal string
	revokedAt time.Duration // when the revocation was acknowledged; 0: it was not
}

// changeACLs makes and revokes grants until the workload stops. No request is repeated, and a grant with an unknown
// outcome is not revoked.
func changeACLs(e *client.Env, s *client.Script) {
	for n := 0; !e.Stopped; n++ {
		g := &grant{Env: e, principal: fmt.Sprintf("User:probe-%d", n)}
		g.startProbe(0)
		g.startProbe(2 * aclDelay)
		resp, err := s.Call(e.Admin.Client, e.RandomNode(), g.creation())
		s.Sleep(e.Params.ACLs.Interval)
		if err == nil && wire.ErrorCode(resp) == 0 {
			g.revoke(s)
		}
	}
}

// creation returns the request for the ACLs. Each proper part of them has another effect than all or none.
func (g *grant) creation() kmsg.Request {
	req := &kmsg.CreateACLsRequest{Version: 3}
	add := func(permission kmsg.ACLPermissionType, pattern kmsg.ACLResourcePatternType, names ...string) {
		for _, name := range names {
			req.Creations = append(req.Creations,
				kmsg.CreateACLsRequestCreation{ResourceType: kmsg.ACLResourceTypeTopic,
					ResourceName:        name,
					ResourcePatternType: pattern,
					Principal:           g.principal,
					Host:                "*",
					Operation:           kmsg.ACLOperationAll,
					PermissionType:      permission})
		}
	}
	add(kmsg.ACLPermissionTypeAllow, kmsg.ACLResourcePatternTypeLiteral, forbiddenTopic)
	add(kmsg.ACLPermissionTypeAllow, kmsg.ACLResourcePatternTypeLiteral, grantedTopics...)
	for _, t := range g.Partitions {
		add(kmsg.ACLPermissionTypeAllow, kmsg.ACLResourcePatternTypeLiteral, t.Topic)
	}
	add(kmsg.ACLPermissionTypeDeny, kmsg.ACLResourcePatternTypePrefixed, "forbidden-")
	return req
}

func (g *grant) revoke(s *client.Script) {
	req := &kmsg.DeleteACLsRequest{
		Version: 3,
		Filters: []kmsg.DeleteACLsRequestFilter{{Principal: &g.principal,
			ResourceType:        kmsg.ACLResourceTypeAny,
			ResourcePatternType: kmsg.ACLResourcePatternTypeAny,
			Operation:           kmsg.ACLOperationAny,
			PermissionType:      kmsg.ACLPermissionTypeAny}},
	}
	resp, err := s.Call(g.Admin.Client, g.RandomNode(), req)
	if err == nil && wire.ErrorCode(resp) == 0 {
		g.revokedAt = g.World.Now()
	}
}

// aclProbe sends Metadata and Fetch requests in turn, until its one connection ends.
type aclProbe struct {
	*grant
	conn       *client.Conn
	fetch      *kmsg.FetchRequest // the next one in the session
	partition  kafka.Partition
	wasAllowed bool
	denials    int // since it was allowed
	until      time.Duration
}

// startProbe starts a probe whose fetches wait for a time.
func (g *grant) startProbe(wait time.Duration) {
	t := g.Partitions[g.World.Rand.IntN(len(g.Partitions))]
	node, _, known := g.Admin.Leader(t)
	if !known {
		node = g.RandomNode()
	}
	p := &aclProbe{
		grant: g, conn: client.NewConn(g.World, g.Nodes[node], "probe"), fetch: kmsg.NewPtrFetchRequest(), partition: t,
		until: g.World.Now() + g.Params.ACLs.Interval + 2*aclDelay,
	}
	p.conn.From.Principal = g.principal
	p.fetch.Version = 12
	p.fetch.SessionEpoch = wire.FirstFetchEpoch
	p.fetch.MinBytes = 1 << 30
	p.fetch.MaxWaitMillis = int32(wait.Milliseconds())
	p.seek(g.KnownEnds[t])
	g.StartScript(p.run)
}

func (p *aclProbe) seek(offset int64) {
	x := kmsg.NewFetchRequestTopicPartition()
	x.Partition, x.FetchOffset, x.PartitionMaxBytes = p.partition.Index, offset, 1
	p.fetch.Topics = []kmsg.FetchRequestTopic{
		{Topic: p.partition.Topic, Partitions: []kmsg.FetchRequestTopicPartition{x}},
	}
}

// run probes until the connection ends.
func (p *aclProbe) run(s *client.Script) {
	for goesOn := true; goesOn; {
		goesOn = p.describe(s) && p.fetchNext(s)
	}
}

// call sends a request after a pause, and returns the response. It returns nil if the probe has seen enough, or its
// connection has ended.
func (p *aclProbe) call(s *client.Script, req kmsg.Request) kmsg.Response {
	if p.denials > 2 || p.World.Now() > p.until {
		p.conn.Close()
		return nil
	}
	s.SleepBetween(time.Microsecond, 10*time.Millisecond)
	if p.conn.HasEnded() {
		return nil
	}
	resp, err := s.CallOn(p.conn, req)
	if err != nil {
		return nil
	}
	return resp
}

// describe sends a Metadata request, and reports whether the probe goes on.
func (p *aclProbe) describe(s *client.Script) bool {
	req := &kmsg.MetadataRequest{Version: 9, Topics: []kmsg.MetadataRequestTopic{{Topic: &forbiddenTopic}}}
	for _, name := range grantedTopics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	resp := p.call(s, req)
	if resp == nil {
		return false
	}
	var allowed []string
	for _, t := range resp.(*kmsg.MetadataResponse).Topics {
		if t.ErrorCode != kerr.TopicAuthorizationFailed.Code {
			allowed = append(allowed, *t.Topic)
		}
	}
	if allowed != nil && !slices.Equal(allowed, grantedTopics) {
		p.ReportError("%s may describe %v, but was granted %v together", p.principal, allowed, grantedTopics)
	}
	p.observe("Metadata", allowed != nil)
	return true
}

// fetchNext sends the next request of the fetch session, and reports whether the probe goes on.
func (p *aclProbe) fetchNext(s *client.Script) bool {
	resp, ok := p.call(s, p.fetch).(*kmsg.FetchResponse)
	if !ok {
		return false
	}
	if resp.ErrorCode != 0 || resp.SessionID == wire.NoFetchSession {
		p.conn.Close()
		return false
	}
	p.fetch.SessionID, p.fetch.SessionEpoch, p.fetch.Topics = resp.SessionID, p.fetch.SessionEpoch+1, nil
	if len(resp.Topics) > 0 {
		p.seek(max(resp.Topics[0].Partitions[0].HighWatermark, p.KnownEnds[p.partition]))
	}
	if p.fetch.SessionEpoch == 1 {
		p.guessSession()
	}
	p.observe("Fetch", wire.ErrorCode(resp) != kerr.TopicAuthorizationFailed.Code)
	return true
}

// guessSession lets a principal without permissions send the next request of the probe's session. It must not
// find the session.
func (p *aclProbe) guessSession() {
	other := client.NewConn(p.World, p.conn.Node, "probe")
	other.From.Principal = "User:unknown"
	req := *p.fetch
	req.MaxWaitMillis = 0
	other.Send(&req, false, func(resp kmsg.Response, err error) {
		other.Close()
		if err == nil && wire.ErrorCode(resp) != kerr.FetchSessionIDNotFound.Code {
			p.ReportError("another user got error %d in the fetch session of %s", wire.ErrorCode(resp), p.principal)
		}
	})
}

// observe checks whether a response may allow what it does.
func (p *aclProbe) observe(api string, allowed bool) {
	switch {
	case allowed && p.denials > 0:
		p.ReportError("%s of %s was allowed after its connection had seen the revocation", api, p.principal)
	case allowed && p.HasStableLeaders() && p.revokedAt > 0 && p.World.Now() > p.revokedAt+aclDelay &&
		(!p.Stopped || !p.Conditions.Restarts):
		p.ReportError("%s of %s was allowed %v after the revocation", api, p.principal, p.World.Now()-p.revokedAt)
	case allowed:
		p.wasAllowed = true
	case p.wasAllowed:
		p.denials++
	}
}
