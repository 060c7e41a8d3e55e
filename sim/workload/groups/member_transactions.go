package groups

import (
	"time"

	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
)

// Members of a transactional group consume, transform and produce (KIP-447). For each record that they
// have read they write one to TxnTopic, and commit the offset in the same transaction:
//
//	fetch -> Produce -> [AddOffsetsToTxn] -> TxnOffsetCommit -> EndTxn -> next offsets, or back to the last commit
//
// At the end of the run each input record must have exactly one output record.

// commitInTransaction writes the output for the records that were read since the last commit, and commits
// the position of the partition. Unless that succeeds, the member goes back to the committed offset.
func (m *member) commitInTransaction(x *logs.Cursor) {
	if !m.producer.IsReady() {
		m.script.Sleep(client.RetryAfter)
		return
	}
	offset := x.Position
	r := m.producer.Commit(m.script, m.Committer, x.Partition, m.inputs[x.Partition], offset)
	m.Node = r.Node
	if r.IsCommitted {
		m.committedOffsets[x.Partition] = offset
		delete(m.inputs, x.Partition)
		// as the next owner of the partition would, perhaps before the markers are written
		if !m.ended && m.Node >= 0 && m.OneIn(5) {
			delete(m.committedOffsets, x.Partition)
			m.lookUpCommit(x)
			return
		}
		m.script.SleepBetween(time.Microsecond, m.group.params.Interval)
		return
	}
	delete(m.committedOffsets, x.Partition)
	m.handleError(r.Code, nil)
}

// checkProcessed reports an error unless all transactional groups have processed a record.
func (gw *groupWorkload) checkProcessed(at kafka.Partition, x record.Record) {
	for _, g := range gw.groups {
		if g.params.Transactions != nil && gw.txns.LacksOutput(g.name, at, x.Offset) {
			gw.env.ReportError("%s has committed an offset beyond offset %d of %s-%d, "+
				"but not the output for that record", g.name, x.Offset, at.Topic, at.Index)
		}
	}
}
