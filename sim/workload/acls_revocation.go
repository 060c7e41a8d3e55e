package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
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
	*environment
	principal string
	revokedAt time.Duration // when the revocation was acknowledged; 0: it was not
}

// changeACLs makes and revokes the grants from the n-th on. No request is repeated, and a grant with an
// unknown outcome is not revoked.
func (e *environment) changeACLs(n int) {
	if e.stopped {
		return
	}
	later := func(do func()) { e.w.After(e.w.RandomDuration(e.params.ACLs.Interval/2, e.params.ACLs.Interval), do) }
	next := func() { e.changeACLs(n + 1) }
	g := &grant{environment: e, principal: fmt.Sprintf("User:probe-%d", n)}
	g.startProbe(0)
	g.startProbe(2 * aclDelay)
	e.admin.client.send(e.admin.randomNode(), g.creation(), false, func(resp kmsg.Response, err error) {
		if err != nil || wire.ErrorCode(resp) != 0 {
			later(next)
			return
		}
		later(func() { g.revoke(next) })
	})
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
	for _, t := range g.partitions {
		add(kmsg.ACLPermissionTypeAllow, kmsg.ACLResourcePatternTypeLiteral, t.topic)
	}
	add(kmsg.ACLPermissionTypeDeny, kmsg.ACLResourcePatternTypePrefixed, "forbidden-")
	return req
}

func (g *grant) revoke(next func()) {
	req := &kmsg.DeleteACLsRequest{
		Version: 3,
		Filters: []kmsg.DeleteACLsRequestFilter{{Principal: &g.principal,
			ResourceType:        kmsg.ACLResourceTypeAny,
			ResourcePatternType: kmsg.ACLResourcePatternTypeAny,
			Operation:           kmsg.ACLOperationAny,
			PermissionType:      kmsg.ACLPermissionTypeAny}},
	}
	g.admin.client.send(g.admin.randomNode(), req, false, func(resp kmsg.Response, err error) {
		if err == nil && wire.ErrorCode(resp) == 0 {
			g.revokedAt = g.w.Now()
		}
		next()
	})
}

// aclProbe sends Metadata and Fetch requests in turn, until its one connection ends.
type aclProbe struct {
	*grant
	conn       *nodeClient
	fetch      *kmsg.FetchRequest // the next one in the session
	partition  topicPartition
	wasAllowed bool
	denials    int // since it was allowed
	until      time.Duration
}

// startProbe starts a probe whose fetches wait for a time.
func (g *grant) startProbe(wait time.Duration) {
	t := g.partitions[g.w.Rand.IntN(len(g.partitions))]
	node, _, known := g.admin.client.leader(t)
	if !known {
		node = g.admin.randomNode()
	}
	p := &aclProbe{
		grant: g, conn: newNodeClient(g.w, g.nodes[node], "probe"), fetch: kmsg.NewPtrFetchRequest(), partition: t,
		until: g.w.Now() + g.params.ACLs.Interval + 2*aclDelay,
	}
	p.conn.from.Principal = g.principal
	p.fetch.Version = 12
	p.fetch.SessionEpoch = wire.FirstFetchEpoch
	p.fetch.MinBytes = 1 << 30
	p.fetch.MaxWaitMillis = int32(wait.Milliseconds())
	p.seek(g.knownEnds[t])
	p.describe()
}

func (p *aclProbe) seek(offset int64) {
	x := kmsg.NewFetchRequestTopicPartition()
	x.Partition, x.FetchOffset, x.PartitionMaxBytes = p.partition.index, offset, 1
	p.fetch.Topics = []kmsg.FetchRequestTopic{
		{Topic: p.partition.topic, Partitions: []kmsg.FetchRequestTopicPartition{x}},
	}
}

// send sends a request after a pause, unless the probe has seen enough.
func (p *aclProbe) send(req kmsg.Request, done func(kmsg.Response)) {
	if p.denials > 2 || p.w.Now() > p.until {
		p.conn.close()
		return
	}
	p.w.After(p.w.RandomDuration(time.Microsecond, 10*time.Millisecond), func() {
		if p.conn.hasEnded() {
			return
		}
		p.conn.send(req, false, func(resp kmsg.Response, err error) {
			if err == nil {
				done(resp)
			}
		})
	})
}

func (p *aclProbe) describe() {
	req := &kmsg.MetadataRequest{Version: 9, Topics: []kmsg.MetadataRequestTopic{{Topic: &forbiddenTopic}}}
	for _, name := range grantedTopics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	p.send(req, func(resp kmsg.Response) {
		var allowed []string
		for _, t := range resp.(*kmsg.MetadataResponse).Topics {
			if t.ErrorCode != kerr.TopicAuthorizationFailed.Code {
				allowed = append(allowed, *t.Topic)
			}
		}
		if allowed != nil && !slices.Equal(allowed, grantedTopics) {
			p.reportError("%s may describe %v, but was granted %v together", p.principal, allowed, grantedTopics)
		}
		p.observe("Metadata", allowed != nil)
		p.send(p.fetch, p.fetched)
	})
}

func (p *aclProbe) fetched(response kmsg.Response) {
	resp := response.(*kmsg.FetchResponse)
	if resp.ErrorCode != 0 || resp.SessionID == wire.NoFetchSession {
		p.conn.close()
		return
	}
	p.fetch.SessionID, p.fetch.SessionEpoch, p.fetch.Topics = resp.SessionID, p.fetch.SessionEpoch+1, nil
	if len(resp.Topics) > 0 {
		p.seek(max(resp.Topics[0].Partitions[0].HighWatermark, p.knownEnds[p.partition]))
	}
	if p.fetch.SessionEpoch == 1 {
		p.guessSession()
	}
	p.observe("Fetch", wire.ErrorCode(resp) != kerr.TopicAuthorizationFailed.Code)
	p.describe()
}

// guessSession lets a principal without permissions send the next request of the probe's session. It must not
// find the session.
func (p *aclProbe) guessSession() {
	other := newNodeClient(p.w, p.conn.n, "probe")
	other.from.Principal = "User:unknown"
	req := *p.fetch
	req.MaxWaitMillis = 0
	other.send(&req, false, func(resp kmsg.Response, err error) {
		other.close()
		if err == nil && wire.ErrorCode(resp) != kerr.FetchSessionIDNotFound.Code {
			p.reportError("another user got error %d in the fetch session of %s", wire.ErrorCode(resp), p.principal)
		}
	})
}

// observe checks whether a response may allow what it does.
func (p *aclProbe) observe(api string, allowed bool) {
	switch {
	case allowed && p.denials > 0:
		p.reportError("%s of %s was allowed after its connection had seen the revocation", api, p.principal)
	case allowed && p.undisturbed() && p.revokedAt > 0 && p.w.Now() > p.revokedAt+aclDelay &&
		(!p.stopped || !p.conditions.Restarts):
		p.reportError("%s of %s was allowed %v after the revocation", api, p.principal, p.w.Now()-p.revokedAt)
	case allowed:
		p.wasAllowed = true
	case p.wasAllowed:
		p.denials++
	}
}
