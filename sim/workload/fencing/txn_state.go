package fencing

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/meta"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// txnNotFound is the state of a transactional id that the coordinator does not have.
const txnNotFound = "not found"

// timerSlack is by how much a timer of a node without faults may be late.
const timerSlack = 300 * time.Millisecond

type txnDescription = kmsg.DescribeTransactionsResponseTransactionState

func (m *txnModel) String() string { return fmt.Sprintf("%s is %s with %+v", m.id, m.state, m.session) }

// isQuiet reports whether coordinators stay where they are, and their timers are punctual.
func (m *txnModel) isQuiet() bool { return m.HasStableLeaders() && !m.Stopped && !m.MayBeDeposed() }

// soleTenure returns the tenure of the coordinators, if there is only one broker.
func (m *txnModel) soleTenure() world.Tenure { return m.Nodes[0].Tenure(meta.TransactionsTopic) }

// isVoid reports whether the transaction may have timed out by now, or the transactional id may have expired.
func (m *txnModel) isVoid() bool {
	switch {
	case m.state == "":
		return false
	case m.state == txnOngoing:
		return mayHavePassed(m.Env, m.began.from, m.timeout)
	}
	return mayHavePassed(m.Env, m.used.from, idExpiration(m.Env))
}

func idExpiration(e *client.Env) time.Duration {
	return e.Setting(config.TransactionalIDExpirationMs)
}

// mayHavePassed reports whether a node may find that a period has passed since a time.
func mayHavePassed(e *client.Env, since, period time.Duration) bool {
	if slices.ContainsFunc(e.Plan, func(f faults.Fault) bool { return f.Kind == faults.Drift }) {
		period /= 2
	}
	return !e.OutvotesWrongClocks() || e.World.Now()-since >= period-2*time.Millisecond
}

// fetchState returns what the coordinator has. The state is "" if it does not respond, or markers are being written.
func (m *txnModel) fetchState() txnDescription {
	resp, code := m.sendOnce(&kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{m.id}})
	switch code {
	case kerr.TransactionalIDNotFound.Code:
		return txnDescription{State: txnNotFound}
	case 0:
		got := resp.(*kmsg.DescribeTransactionsResponse).TransactionStates[0]
		if got.State != "PrepareCommit" && got.State != "PrepareAbort" {
			return got
		}
	}
	return txnDescription{ErrorCode: code}
}

// expectState waits for a description that isRight accepts.
func (m *txnModel) expectState(isVoid func() bool, isRight func(txnDescription) (ok, isDefinite bool)) bool {
	return m.expect(isVoid, func() (string, bool) {
		got := m.fetchState()
		ok, isDefinite := false, false
		if got.State != "" {
			ok, isDefinite = isRight(got)
		}
		if ok {
			return "", true
		}
		if isDefinite || len(m.Nodes) > 1 {
			m.node = -1
		}
		return fmt.Sprintf("%s and the partitions %v, but is described as %+v", m, m.added, got), isDefinite
	})
}

// describe compares the state of the coordinator with the model.
func (m *txnModel) describe() bool {
	ok := m.expectState(m.isVoid, func(got txnDescription) (bool, bool) { return m.matches(got), true })
	m.used.to = max(m.used.to, m.World.Now()) // the markers are written
	return ok
}

func (m *txnModel) matches(got txnDescription) bool {
	count := 0
	for _, t := range got.Topics {
		for _, index := range t.Partitions {
			isSame := func(p kafka.Partition) bool { return p.Topic == t.Topic && p.Index == index }
			if !slices.ContainsFunc(m.added, isSame) {
				return false
			}
			count++
		}
	}
	from, to := world.WallStart+m.began.from.Milliseconds(), world.WallStart+m.began.to.Milliseconds()
	if m.state == txnOngoing && !m.IsStoredTime(got.StartTimestamp, from, to) {
		return false
	}
	session := kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch}
	return got.State == m.state && m.session == session &&
		int64(got.TimeoutMillis) == m.timeout.Milliseconds() && count == len(m.added)
}

// describeProducer checks where the transaction begins in one of its partitions.
func (m *txnModel) describeProducer() bool {
	t := world.OneOf(m.World.Rand, m.added...)
	first, hasRecords := m.first[t]
	return !hasRecords || m.expectProducer(t, m.session.ProducerID, m.isVoid, func(p kafka.ActiveProducer) bool {
		return p.ProducerEpoch == int32(m.session.Epoch) &&
			p.LastSequence == m.sequences[t]-1 && p.CurrentTxnStartOffset == first
	})
}

// stall waits until the transaction times out, which fences the producer. If the timeout is long, it waits for longer
// than an id without a transaction would be kept.
func (m *txnModel) stall() bool {
	if m.timeout > time.Second {
		m.script.SleepFor(min(idExpiration(m.Env)+2*workload.ExpiryCheckInterval, time.Second))
		return true
	}
	var aborted txnDescription
	ok := m.awaitChange(m.began, m.timeout, func(got txnDescription) bool {
		aborted = got
		return got.State == txnAborted || got.State == txnNotFound
	})
	if !ok || aborted.State == txnNotFound {
		return false
	}
	m.used = timeRange{m.began.from, m.World.Now()}
	session := kafka.ProducerSession{ProducerID: aborted.ProducerID, Epoch: aborted.ProducerEpoch}
	return m.beginSession(session, txnAborted) && m.useOldEpoch() && m.initProducer()
}

// awaitExpiry waits until the transactional id expires, if that is soon. Its producer is then unknown.
func (m *txnModel) awaitExpiry() bool {
	if idExpiration(m.Env) > time.Second || !m.ExpiresOnTime() {
		return true
	}
	if m.awaitChange(m.used, idExpiration(m.Env), func(got txnDescription) bool { return got.State == txnNotFound }) {
		m.state = ""
		m.send(m.endRequest(m.session, false), kerr.InvalidProducerIDMapping.Code)
	}
	return false
}

// awaitChange waits until the state has changed by itself, which must happen a period after a time.
func (m *txnModel) awaitChange(since timeRange, period time.Duration, hasChanged func(txnDescription) bool) bool {
	m.script.SleepFor(since.from + period*3/4 - m.World.Now())
	for {
		sentAt := m.World.Now()
		got := m.fetchState()
		m.problem = fmt.Sprintf("%s since %v, with a limit of %v, and is described as %+v", m, since.from, period, got)
		switch {
		case got.State == "":
		case hasChanged(got) && m.isVoid():
			return true
		case m.matches(got) && (!m.isQuiet() || sentAt < since.to+period+timerSlack):
		case !m.MayBeDeposed():
			return m.fail("%s", m.problem)
		default: // a deposed coordinator
			m.node = -1
		}
		m.backOff()
	}
}

// deepestPattern is nested as deeply as RE2 allows. It matches no transactional id.
var deepestPattern = strings.Repeat("(", 999) + "a" + strings.Repeat(")", 999)

// list checks whether the transactional id passes random filters of ListTransactions.
func (m *txnModel) list() bool {
	rng, req, isListed := m.World.Rand, kmsg.NewPtrListTransactionsRequest(), true
	req.Version = 2
	if rng.IntN(2) == 0 {
		state := world.OneOf(rng, m.state, txnEmpty, txnOngoing, txnCommitted, txnAborted)
		req.StateFilters, isListed = []string{"Unknown", state}, state == m.state
	}
	if rng.IntN(2) == 0 {
		req.ProducerIDFilters = []int64{firstUnusedID, m.session.ProducerID + world.OneOf[int64](rng, 0, 0, 1)}
		isListed = isListed && req.ProducerIDFilters[1] == m.session.ProducerID
	}
	if m.state == txnOngoing && rng.IntN(2) == 0 && m.HasRightMajority() {
		uncertainty := m.ClockLead() + m.ClockLag()
		belowAge, aboveAge := (m.World.Now()-m.began.to)/2-2*time.Millisecond-uncertainty, m.timeout+uncertainty
		req.DurationFilterMillis = world.OneOf(rng, belowAge, aboveAge).Milliseconds() // a negative one is no filter
		isListed = isListed && req.DurationFilterMillis != aboveAge.Milliseconds()
	}
	if rng.IntN(2) == 0 {
		pattern := world.OneOf(rng, "", m.id, "f.*-[0-9]+", "fencing", "(", deepestPattern)
		req.TransactionalIDPattern = &pattern
		isListed = isListed && pattern != "fencing" && pattern != deepestPattern
	}
	if p := req.TransactionalIDPattern; p != nil && *p == "(" {
		return m.send(req, kerr.InvalidRegularExpression.Code) != nil
	}
	return m.expectListed(req, isListed)
}

// expectListed checks whether the response to a request has the transactional id. It may lack the id while its
// partition has no leader.
func (m *txnModel) expectListed(req *kmsg.ListTransactionsRequest, isListed bool) bool {
	type entry = kmsg.ListTransactionsResponseTransactionState
	return m.expect(m.isVoid, func() (string, bool) {
		tenure := m.soleTenure()
		resp, code := m.sendOnce(req)
		if code != 0 {
			return "ListTransactions gets " + kafka.CodeName(code), false
		}
		all := resp.(*kmsg.ListTransactionsResponse).TransactionStates
		i := slices.IndexFunc(all, func(x entry) bool { return x.TransactionalID == m.id })
		isRight := i >= 0 && all[i].TransactionState == m.state && all[i].ProducerID == m.session.ProducerID
		if (isListed && isRight) || (!isListed && i < 0) {
			return "", true
		}
		hadLeader := i >= 0 || (m.fetchState().State != "" && m.soleTenure() == tenure)
		m.node = -1
		return fmt.Sprintf("%s, but %s gets %+v", m, describeRequest(req), all), hadLeader
	})
}

// checkRetired checks the transactional ids that are no longer used. Each must be unchanged until it may expire, and be
// removed some time after that.
func (c *fencingClient) checkRetired() {
	limit := idExpiration(c.Env)
	for _, m := range c.retired {
		m.fencingClient, m.node = c, -1
		isOverdue := c.ExpiresOnTime() && c.World.Now()-m.used.to > limit+min(limit, workload.LongOverdue)
		m.expectState(never, func(got txnDescription) (bool, bool) {
			if got.State == txnNotFound {
				return m.isVoid(), true
			}
			return m.matches(got) && !isOverdue, !isOverdue
		})
	}
}
