package broker

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/metrics"
	"odradek/node/wire"
)

// requestMetrics has the counts and times of requests: at their API keys, and those of followers at fetchFollower.
// An entry is nil until its first request.
//
//	read from the socket --queue--> started --remote--> response is ready to be sent
//	          '------------------ total -------------------'
type requestMetrics [fetchFollower + 1]*apiMetrics

const fetchFollower = kmsg.MaxKey + 1

type apiMetrics struct {
	byVersion            []int64
	total, queue, remote metrics.Durations
}

// recordCall counts and logs a finished call. Invalid requests and those of our own APIs are left out.
func (cs *connections) recordCall(k *call) {
	index, now := k.req.Key, cs.machine.Now.Mono
	if k.req.Body == nil || index > kmsg.MaxKey {
		return
	}
	if req, ok := k.req.Body.(*kmsg.FetchRequest); ok && !readerOf(req, "").IsConsumer() {
		index = fetchFollower
	}
	m := cs.requests[index]
	if m == nil {
		m = &apiMetrics{byVersion: make([]int64, wire.APIForKey(k.req.Key).Max+1)}
		cs.requests[index] = m
	}
	m.byVersion[k.req.Version]++
	m.total.Add(now, now-k.received)
	m.queue.Add(now, k.started-k.received)
	m.remote.Add(now, now-k.started)
	if cs.machine.IsDebugging(env.RequestLogger) {
		cs.machine.Out.LogTo(env.RequestLogger, env.Debug,
			"%s v%d from %s, listener %s, principal %q, client id %.200q, correlation id %d: %d bytes, %v",
			requestName(index), k.req.Version, k.conn.peer, k.conn.listener, k.conn.principal, k.req.ClientID,
			k.req.CorrelationID, len(k.frame), now-k.received)
	}
}

func (all *requestMetrics) addMetrics(out *machine.Scrape, now time.Duration) {
	for index, m := range all {
		if m == nil {
			continue
		}
		m.addMetrics(out, now, requestName(int16(index)))
		if index == int(kmsg.Fetch) || index == fetchFollower {
			m.addMetrics(out, now, "Fetch") // Kafka also has the sum of both
		}
	}
}

func (m *apiMetrics) addMetrics(out *machine.Scrape, now time.Duration, name string) {
	for version, n := range m.byVersion {
		if n > 0 {
			out.Add(metrics.Requests, n, name, strconv.Itoa(version))
			out.Add(metrics.TotalTimeCount, n, name)
		}
	}
	out.AddDurations(metrics.TotalTime, now, &m.total, name)
	out.AddDurations(metrics.QueueTime, now, &m.queue, name)
	out.AddDurations(metrics.RemoteTime, now, &m.remote, name)
}

// errorCounts has the number of error codes in responses, by API key and code.
type errorCounts map[[2]int16]int64

func (e errorCounts) add(resp kmsg.Response) {
	wire.EachErrorCode(resp, func(code int16) { e[[2]int16{resp.Key(), code}]++ })
}

func (e errorCounts) addMetrics(out *machine.Scrape) {
	for _, at := range slices.SortedFunc(maps.Keys(e), func(a, b [2]int16) int { return slices.Compare(a[:], b[:]) }) {
		request := kafkaSpelling.Replace(kmsg.NameForKey(at[0]))
		out.Add(metrics.RequestErrors, e[at], request, kerr.TypedErrorForCode(at[1]).Message)
	}
}

// kafkaSpelling converts kmsg's names of APIs to Kafka's.
var kafkaSpelling = strings.NewReplacer("ID", "Id", "ACL", "Acl", "SASL", "Sasl", "SCRAM", "Scram",
	"PartitionAssignments", "PartitionReassignments")

// requestName returns Kafka's label for an index of requestMetrics.
func requestName(index int16) string {
	switch index {
	case fetchFollower:
		return "FetchFollower"
	case int16(kmsg.Fetch):
		return "FetchConsumer"
	}
	return kafkaSpelling.Replace(kmsg.NameForKey(index))
}
