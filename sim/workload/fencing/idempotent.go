package fencing

import (
	"fmt"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// duplicateWindow is how many batches of a producer a partition must recognize when they are sent again.
const duplicateWindow = 5

// idempotentModel is the state that a partition must have for an idempotent producer. Its steps report whether the
// state is known afterwards.
type idempotentModel struct {
	*fencingClient
	at       kafka.Partition
	session  kafka.ProducerSession
	sequence int32        // of the next batch
	batches  []ackedBatch // of the current epoch
	end      int64        // offset after the last batch
	sentAt   int64        // timestamp of the last batch, in ms
}

type ackedBatch struct {
	record.Batch
	result produceResult
}

// useIdempotentSession writes to one partition with a new producer id. Epochs and sequence numbers often begin near
// their limits.
func (c *fencingClient) useIdempotentSession() {
	rng, req := c.World.Rand, kmsg.NewPtrInitProducerIDRequest()
	req.Version = c.RandomVersion(req, 0)
	resp, err := c.script.Call(c.client, c.RandomNode(), req)
	got, _ := resp.(*kmsg.InitProducerIDResponse)
	if err != nil || got.ErrorCode != 0 {
		c.backOff()
		return
	}
	c.NoteProducerID(got.ProducerID, c.newName())
	m := &idempotentModel{fencingClient: c, at: world.OneOf(rng, c.partitions...), sentAt: c.WallClock()}
	m.session = kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: world.OneOf[int16](rng, 0, 0, math.MaxInt16-2)}
	m.sequence = world.OneOf(rng, 0, 0, math.MaxInt32-rng.Int32N(12))
	for isKnown := m.append(); isKnown && !c.Stopped; {
		c.pause()
		isKnown = world.OneOf(rng, m.append, m.append, m.append, m.append, m.append, m.repeat, m.repeat, m.repeat,
			m.skip, m.sendInvalid, m.sendMalformed, m.sendMalformed, m.describe, m.changeEpoch)()
	}
}

func (m *idempotentModel) isVoid() bool { return m.MayHaveExpired(m.sentAt) }

// newRecords returns records with few keys, so that compaction removes whole batches. Three fit into fencingMaxBytes,
// even in Snappy blocks of the smallest Knobs.ChunkBytes.
func (m *idempotentModel) newRecords(n int) (all []record.Record) {
	for range n {
		key := []byte{byte(m.World.Rand.IntN(2))}
		r := record.Record{Timestamp: m.WallClock(), Key: key, Value: make([]byte, m.World.Rand.IntN(140))}
		all = append(all, r)
	}
	return all
}

// builder returns a Builder for a batch of a session.
func (c *fencingClient) builder(s kafka.ProducerSession, sequence int32) *record.Builder {
	build := record.NewBuilder(c.compressor)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence = s.ProducerID, s.Epoch, sequence
	return build
}

// send repeats a batch until it gets a result that another attempt would not change. isClean says that no attempt can
// take effect later.
func (m *idempotentModel) send(b record.Batch, want *kerr.Error) (got produceResult, ok, isClean bool) {
	isClean = true
	ok = m.expect(m.isVoid, func() (string, bool) {
		got = m.produce(m.at, b, 8+int16(m.World.Rand.IntN(6)), nil)
		hasFailed, isRetriable := kafka.ClassifyError(got.ErrorCode)
		isClean = isClean && hasFailed
		if got.ErrorCode == 0 || kerr.TypedErrorForCode(got.ErrorCode) == want {
			return "", true
		}
		name := kafka.CodeName(got.ErrorCode)
		return fmt.Sprintf("%s got %s instead of %v", m.describeBatch(b), name, want), !isRetriable
	})
	return got, ok, isClean
}

func (m *idempotentModel) describeBatch(b record.Batch) string {
	return fmt.Sprintf("the batch with epoch %d and sequence %d for %v (producer %d is at epoch %d, sequence %d)",
		b.ProducerEpoch(), b.BaseSequence(), m.at.ForChecker(), m.session.ProducerID, m.session.Epoch, m.sequence)
}

// append writes the next batch.
func (m *idempotentModel) append() bool {
	records := m.newRecords(1 + m.World.Rand.IntN(3))
	b := kafka.BuildBatch(m.builder(m.session, m.sequence), records)
	got, ok, isClean := m.send(b, nil)
	hasAppendTime := m.Params.Formats.AppendTime
	switch {
	case !ok:
		return false
	case got.BaseOffset < m.end:
		return m.fail("%s is at offset %d, before the previous one", m.describeBatch(b), got.BaseOffset)
	case !hasAppendTime && isClean && got.LogAppendTime != record.NoTimestamp, // a duplicate has one, as in Kafka
		hasAppendTime && !m.IsStoredTime(got.LogAppendTime, b.MaxTimestamp(), m.WallClock()):
		return m.fail("%s has the append time %d", m.describeBatch(b), got.LogAppendTime)
	}
	m.batches, m.sequence = append(m.batches, ackedBatch{b, got}), kafka.SequenceAfter(m.sequence, len(records))
	m.end, m.sentAt = got.BaseOffset+int64(len(records)), b.MaxTimestamp()
	return true
}

// repeat sends an acknowledged batch again. One that is too old for the window may be refused.
func (m *idempotentModel) repeat() bool {
	age := world.OneOf(m.World.Rand, 1, 2, 3, 4, duplicateWindow, duplicateWindow, duplicateWindow+1)
	age = min(age, len(m.batches))
	b := m.batches[len(m.batches)-age]
	var refusal *kerr.Error
	if age > duplicateWindow {
		refusal = kerr.OutOfOrderSequenceNumber
	}
	got, ok, _ := m.send(b.Batch, refusal)
	isSame := got.BaseOffset == b.result.BaseOffset &&
		(got.LogAppendTime == b.result.LogAppendTime || !m.Params.Formats.AppendTime)
	if ok && got.ErrorCode == 0 && !isSame {
		return !m.isVoid() && m.fail("%s is at offset %d with the append time %d, and was at %d with %d",
			m.describeBatch(b.Batch), got.BaseOffset, got.LogAppendTime, b.result.BaseOffset, b.result.LogAppendTime)
	}
	return ok
}

// expectRefusal sends a batch that must get an error.
func (m *idempotentModel) expectRefusal(b record.Batch, want *kerr.Error) bool {
	got, ok, isClean := m.send(b, want)
	if ok && got.ErrorCode == 0 {
		return !m.isVoid() && m.fail("%s is accepted instead of %s", m.describeBatch(b), want.Message)
	}
	return ok && (isClean || want != kerr.OutOfOrderSequenceNumber) // its turn may come before it arrives
}

// skip sends a batch that overlaps the last one or leaves a gap, or begins an epoch with another number than 0.
func (m *idempotentModel) skip() bool {
	s, sequence := m.session, kafka.SequenceAfter(m.sequence, world.OneOf(m.World.Rand, 1, math.MaxInt32))
	if s.Epoch < math.MaxInt16 && m.World.Rand.IntN(3) == 0 {
		s.Epoch, sequence = s.Epoch+1, max(m.sequence, 1)
	}
	return m.expectRefusal(kafka.BuildBatch(m.builder(s, sequence), m.newRecords(2)), kerr.OutOfOrderSequenceNumber)
}

// changeEpoch begins the next epoch, as a producer does after an error (KIP-360). That fences the previous one.
func (m *idempotentModel) changeEpoch() bool {
	if m.session.Epoch == math.MaxInt16 {
		return false
	}
	old := m.session
	stale := kafka.BuildBatch(m.builder(old, m.sequence), m.newRecords(1))
	m.session.Epoch++
	m.sequence, m.batches = 0, nil
	if !m.append() {
		return false
	}
	if m.World.Rand.IntN(2) == 0 { // the next sequence number of the new epoch
		stale = kafka.BuildBatch(m.builder(old, m.sequence), m.newRecords(1))
	}
	m.pause()
	return m.expectRefusal(stale, kerr.InvalidProducerEpoch)
}

// sendInvalid sends a batch that the topic does not accept. It must leave no trace in the producer state.
func (m *idempotentModel) sendInvalid() bool {
	rng, records, want := m.World.Rand, m.newRecords(2), kerr.InvalidRecord
	build, r := m.builder(m.session, m.sequence), &records[rng.IntN(2)]
	if rng.IntN(2) == 0 {
		build.ProducerID += firstUnusedID
	}
	checksTime := !m.Params.Formats.AppendTime && m.HasRightMajority()
	switch kind := rng.IntN(6); {
	case kind == 0 && m.at.Topic == compactedFencingTopic:
		r.Key = nil
	case kind == 1 && checksTime:
		r.Timestamp, want = r.Timestamp-(fencingMaxAge+m.ClockLag()).Milliseconds()-1, kerr.InvalidTimestamp
	case kind == 2 && checksTime:
		r.Timestamp, want = r.Timestamp+(time.Hour+10*time.Minute+m.ClockLead()).Milliseconds(), kerr.InvalidTimestamp
	case kind == 3:
		r.Value, want = make([]byte, fencingMaxBytes), kerr.MessageTooLarge
	case kind == 4:
		build.Control = true
	default:
		want = kerr.CorruptMessage
	}
	b := kafka.BuildBatch(build, records)
	if want == kerr.CorruptMessage {
		b[len(b)-1-rng.IntN(len(b)-record.HeaderSize)] ^= 1
	}
	return m.expectRefusal(b, want)
}

// describe compares the state of the partition with the model.
func (m *idempotentModel) describe() bool {
	last := m.batches[len(m.batches)-1]
	timestamp := last.MaxTimestamp()
	if m.Params.Formats.AppendTime {
		timestamp = last.result.LogAppendTime
	}
	return m.expectProducer(m.at, m.session.ProducerID, m.isVoid, func(p kafka.ActiveProducer) bool {
		return p.ProducerEpoch == int32(m.session.Epoch) && kafka.SequenceAfter(p.LastSequence, 1) == m.sequence &&
			p.LastTimestamp == timestamp && p.CurrentTxnStartOffset == -1
	})
}
