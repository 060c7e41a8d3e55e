package active

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// summaryDelay is the time for which changes of partitions are collected for one line.
const summaryDelay = time.Second

// reason is the cause of a change: a request with its sender, or a check of the controller.
type reason struct {
	text      string
	clientAPI string // of a client's request: its lines share a rate limit; "": there is no limit
}

// reasonOf returns the reason for the changes of a request. from is nil for a request of this node.
func reasonOf(from *wire.Sender, req kmsg.Request) reason {
	byBroker := func(format string, id int32) reason { return reason{text: fmt.Sprintf(format, id)} }
	switch req := req.(type) {
	case *kmsg.BrokerRegistrationRequest:
		return byBroker("the registration of broker %d", req.BrokerID)
	case *kmsg.BrokerHeartbeatRequest:
		if req.WantShutdown {
			return byBroker("the shutdown of broker %d", req.BrokerID)
		}
		return byBroker("a heartbeat of broker %d", req.BrokerID)
	case *kmsg.AlterPartitionRequest:
		return byBroker("leader %d has reported which followers keep up", req.BrokerID)
	case *kmsg.AssignReplicasToDirsRequest:
		return byBroker("broker %d has reported the directories of replicas", req.BrokerID)
	case *wire.ReplicaLostRequest:
		return byBroker("broker %d has reported missing or damaged records", req.BrokerID)
	}
	api := wire.KeyName(req.Key())
	if from == nil {
		return reason{api + " of this node", api}
	}
	return reason{
		fmt.Sprintf("%s of %.250q at %s, client id %.100q", api, from.Principal, from.Host, from.ClientID), api,
	}
}

// log logs a change with its reason.
func (r reason) log(out *env.Outbox, level env.Level, change string) {
	out.Emit(env.Log{Level: level, Kind: r.clientAPI, Text: change + ". Cause: " + r.text})
}

// changeLog logs the committed changes of the metadata. Those of partitions that nodes cause are collected first, so
// that the number of lines does not depend on the number of requests.
type changeLog struct {
	pending []pendingSummary
	since   time.Duration // when the first of them was added
}

// pendingSummary holds the changes of partitions that have one reason.
type pendingSummary struct {
	reason     reason
	partitions partitionChanges
}

// add logs the changes of a decision, or keeps them for flush.
func (l *changeLog) add(now time.Duration, c *changes, cause reason, out *env.Outbox) {
	if len(c.lines) > 0 || cause.clientAPI != "" {
		l.flush(out) // keeps the order
		defer l.flush(out)
	}
	for _, line := range c.lines {
		cause.log(out, env.Info, line)
	}
	if c.omitted > 0 {
		cause.log(out, env.Info, fmt.Sprintf("%d more changes are not listed", c.omitted))
	}
	if c.partitions.isEmpty() {
		return
	}
	if len(l.pending) == 0 {
		l.since = now
	}
	i := slices.IndexFunc(l.pending, func(s pendingSummary) bool { return s.reason == cause })
	if i < 0 {
		i, l.pending = len(l.pending), append(l.pending, pendingSummary{reason: cause})
	}
	l.pending[i].partitions.merge(&c.partitions)
}

// flushIfDue calls flush if the oldest change has waited for summaryDelay.
func (l *changeLog) flushIfDue(now time.Duration, out *env.Outbox) {
	if now >= l.since+summaryDelay {
		l.flush(out)
	}
}

// flush logs the collected changes of partitions: a line for each reason and kind.
func (l *changeLog) flush(out *env.Outbox) {
	for _, s := range l.pending {
		for kind, x := range s.partitions {
			if x.count == 0 {
				continue
			}
			text := partitionChangeNames[kind] + ": " + strings.Join(x.examples, ", ")
			if x.count > len(x.examples) {
				text += fmt.Sprintf(" and %d more", x.count-len(x.examples))
			}
			level := env.Info
			if partitionChange(kind) == electedUnclean {
				level = env.Warn
			}
			s.reason.log(out, level, text)
		}
	}
	l.pending = nil
}
