package broker

// The counters for `odradek cluster top`, which reads them twice. See wire.NewTrafficRequest.

import (
	"maps"
	"slices"
	"strings"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/metrics"
	"odradek/node/wire"
)

const (
	// trafficRetention is for how long a shard counts after a request for its counters.
	trafficRetention = 2 * time.Minute
	maxTrafficRows   = 2000 // of one kind in one shard
	maxTrafficName   = 200  // in bytes; longer names are cut
)

// clientTraffic counts the requests of a shard's connections, but only while a client reads the counters.
type clientTraffic struct {
	until          time.Duration
	clients, users trafficTable
}

// trafficTable has counters by name.
type trafficTable struct {
	byName map[string]*wire.Traffic
	others wire.Traffic
}

// countTraffic counts a finished call of a client. reply may be nil.
func (cs *connections) countTraffic(k *call, reply *env.Reply) {
	if cs.machine.Now.Mono >= cs.traffic.until || cs.isOtherBroker(k.conn, k.req.ClientID) {
		return
	}
	t := wire.Traffic{
		Requests: 1, BytesIn: int64(len(k.frame)), Throttled: metrics.One(k.conn.throttle.remaining() > 0),
	}
	if reply != nil {
		size, _ := reply.Size()
		t.BytesOut = int64(size)
	}
	cs.traffic.clients.add(k.req.ClientID, t)
	cs.traffic.users.add(k.conn.principal, t)
}

func (x *trafficTable) add(name string, t wire.Traffic) {
	name = name[:min(len(name), maxTrafficName)]
	switch row := x.byName[name]; {
	case row != nil:
		*row = row.Plus(t)
	case len(x.byName) < maxTrafficRows:
		x.byName[strings.Clone(name)] = new(t)
	default:
		x.others = x.others.Plus(t)
	}
}

func (x *trafficTable) appendTo(dst []byte, kind, others wire.TrafficKind) []byte {
	for _, name := range slices.Sorted(maps.Keys(x.byName)) {
		dst = wire.AppendTraffic(dst, wire.TrafficKey{Kind: kind, Name: name}, *x.byName[name])
	}
	return wire.AppendTraffic(dst, wire.TrafficKey{Kind: others}, x.others)
}

// trafficRequest requests the encoded rows of a shard.
type trafficRequest struct{}

// trafficRows are the rows of wire.AppendTraffic and wire.AppendLimitUsage.
type trafficRows struct{ Traffic, Limits []byte }

// Serve replies with the counters, and lets the shard go on counting.
func (trafficRequest) Serve(s *shard, _ int, reply func(trafficRows)) {
	t := &s.conns.traffic
	if s.Now.Mono >= t.until { // no measurement is in progress
		t.clients.byName, t.users.byName = map[string]*wire.Traffic{}, map[string]*wire.Traffic{}
	}
	t.until = s.Now.Mono + trafficRetention
	rows := t.clients.appendTo(nil, wire.ClientTraffic, wire.OtherClientsTraffic)
	rows = t.users.appendTo(rows, wire.UserTraffic, wire.OtherUsersTraffic)
	limits := s.limits.AppendRows(nil, s.image.Owners().Usage())
	if s.Index == 1 {
		limits = s.replicas.AppendPrefixRows(limits)
	}
	reply(trafficRows{s.replicas.AppendTraffic(rows), limits})
}

// describeTraffic responds with the counters of all shards.
func (s *shard) describeTraffic(k *call) {
	var all trafficRows
	left := s.node.shards
	for i := range s.node.shards {
		machine.SendPeerRequest(s, i+1, machine.NoVersion, trafficRequest{}, func(rows trafficRows) {
			all = trafficRows{append(all.Traffic, rows.Traffic...), append(all.Limits, rows.Limits...)}
			left--
			if left == 0 {
				resp := wire.NewTrafficResponse(all.Traffic)
				wire.SetLimitUsage(resp, all.Limits)
				k.reply(resp)
			}
		})
	}
}
