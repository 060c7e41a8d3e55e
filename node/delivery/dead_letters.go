package delivery

// Dead letters (KIP-1191). A record stays in the state Archiving until its dead letter is durable, however long that
// takes. A repeated attempt may duplicate it.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/share"
	"odradek/node/wire"
)

const (
	maxLetters     = 500     // in one batch
	maxLetterBytes = 1 << 20 // of a batch with several
	maxLetterPause = 5 * time.Second
)

// deadLetters is the state of a leader's attempts to write them. There is one at a time.
type deadLetters struct {
	isBusy      bool
	pause       time.Duration // after the last attempt; 0: it has succeeded
	nextWarning time.Duration
}

// writeDeadLetters starts an attempt if records wait for one.
func (l *leader) writeDeadLetters() {
	if l.deadLetters.isBusy || l.reader.isPaused || !l.state.HasRejected() {
		return
	}
	l.deadLetters.isBusy = true
	records := l.state.Rejected(maxLetters)
	switch t := l.all.Image.Topic(l.settings.deadLetterTopic); {
	case !l.settings.HasDeadLetters: // any more
		l.deadLettersDone(records, nil)
	case !strings.HasPrefix(l.settings.deadLetterTopic, l.all.Config.Text(config.DeadLetterTopicNamePrefix)):
		l.deadLettersDone(nil, fmt.Errorf("its name must begin with %q (%v). Choose another one",
			l.all.Config.Text(config.DeadLetterTopicNamePrefix), config.DeadLetterTopicNamePrefix))
	case t == nil:
		l.createDeadLetterTopic()
	case l.log().Find(records[0].Offset) == nil:
		l.read(records[0].Offset, func(err error) {
			if err != nil || l.scope.HasEnded() {
				l.deadLettersDone(nil, fmt.Errorf("offset %d cannot be read: %w", records[0].Offset, err))
				return
			}
			l.deadLetters.isBusy = false
			l.writeDeadLetters() // now, while the batch is in the cache
		})
	default:
		l.produceDeadLetters(t, records)
	}
}

const enableConfig = "errors.deadletterqueue.group.enable"

func (l *leader) createDeadLetterTopic() {
	if !l.all.Config.Bool(config.DeadLetterAutoCreateTopicsEnable) {
		l.deadLettersDone(nil, errors.New("it does not exist. Create it with "+enableConfig+"=true"))
		return
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.Topics = 7, []kmsg.CreateTopicsRequestTopic{{
		Topic: l.settings.deadLetterTopic, NumPartitions: -1, ReplicationFactor: -1,
		Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: enableConfig, Value: new("true")}},
	}}
	wire.SetTopicOwner(req, l.all.Image.Owner(meta.ResourceGroup, l.key.Group))
	l.all.replicas.SendToController(req, func(resp kmsg.Response) {
		var err error = kerr.RequestTimedOut
		if resp != nil {
			err = kerr.ErrorForCode(wire.ErrorCode(resp))
		}
		if errors.Is(err, kerr.TopicAlreadyExists) {
			err = nil
		}
		l.scope.After(retryPause, func() { l.deadLettersDone(nil, err) })
	})
}

// produceDeadLetters writes one batch, for the first of some records or for more.
func (l *leader) produceDeadLetters(t *meta.Topic, records []share.Rejected) {
	c := l.all.Config.Topic(l.all.Image.Configs(meta.ResourceTopic, t.Name).Map())
	if !c.TakesDeadLetters || len(t.Partitions) == 0 {
		l.deadLettersDone(nil, errors.New("set its config "+enableConfig+"=true"))
		return
	}
	to := meta.PartitionKey{Topic: t.ID, Index: l.key.Partition.Index % int32(len(t.Partitions))}
	b := letterBatch{leader: l, maxBytes: int(min(maxLetterBytes, int64(c.MaxMessageBytes), c.SegmentBytes))}
	l.scope.Start(func(t *env.Task) error { return b.build(t, records) }, func(err error) {
		if err != nil || len(b.letters) == 0 {
			l.deadLettersDone(records[:b.covered], err)
			return
		}
		l.all.cluster.Produce(to, b.batch, func(err error) {
			if err == nil {
				l.all.stats.deadLetters += int64(len(b.letters))
			}
			l.deadLettersDone(records[:b.covered], withRemedy(err))
		})
	})
}

// withRemedy adds what an operator can do about an error of Produce.
func withRemedy(err error) error {
	switch err {
	case kerr.MessageTooLarge, kerr.RecordListTooLarge:
		return fmt.Errorf("%w Raise its max.message.bytes and segment.bytes", err)
	case machine.ErrTooLarge:
		return fmt.Errorf("%w. Set errors.deadletterqueue.copy.record.enable=false for the group", err)
	case kerr.TopicAuthorizationFailed:
		return fmt.Errorf("%w Allow the principal of the brokers to WRITE to it", err)
	case kerr.InvalidRecord:
		return fmt.Errorf("%w Dead letters without a key need cleanup.policy=delete", err)
	}
	return err
}

// deadLettersDone ends an attempt. Without an error it archives records.
func (l *leader) deadLettersDone(records []share.Rejected, err error) {
	if l.scope.HasEnded() {
		return
	}
	d, now := &l.deadLetters, l.all.Now.Mono
	if err == nil {
		l.state.Archive(records)
		*d = deadLetters{}
		l.Changed()
		return
	}
	l.all.stats.failedDeadLetters++
	d.pause = min(max(2*d.pause, retryPause), maxLetterPause)
	if now >= d.nextWarning && (d.pause == maxLetterPause || !coordinator.Retriable(err)) {
		d.nextWarning = now + time.Minute
		l.all.Out.LogLimited(env.Warn, "%v: rejected records are kept until their dead letters can be written to "+
			"topic %.250q: %v", l, l.settings.deadLetterTopic, err)
	}
	l.scope.After(d.pause, func() {
		d.isBusy = false
		if len(l.holders) == 0 {
			l.state.Confirm() // the group may have been deleted
		}
		l.Changed()
	})
}

// letterBatch builds a batch of dead letters.
type letterBatch struct {
	leader   *leader
	maxBytes int // only a single letter may exceed it

	letters []record.Record
	bytes   int // upper bound of their size
	covered int // number of rejected records that need no further letter
	batch   record.Batch
}

// build covers the first records that are in the cache, as far as their letters fit.
func (b *letterBatch) build(t *env.Task, records []share.Rejected) error {
	l := b.leader
	for hasRoom := true; hasRoom && b.covered < len(records); {
		rest := records[b.covered:]
		source := l.log().Find(rest[0].Offset)
		if source == nil {
			break
		}
		end, _ := searchRejected(rest, source.To)
		if source.Data != nil && source.Data.IsControl() {
			b.covered += end
			continue
		}
		originals, err := l.findOriginals(t, source, rest[:end])
		if err != nil {
			return err
		}
		for i := 0; hasRoom && i < end; i++ {
			// An offset that compaction has emptied is acquired with its batch, and so reaches the limit with it.
			if r := rest[i]; r.IsExhausted && originals[i].Offset != r.Offset && r.Offset >= l.log().From {
				b.covered++
				continue
			}
			hasRoom = b.add(l.newLetter(rest[i], originals[i]))
		}
		hasRoom = hasRoom && (source.Data == nil || source.Data.Codec() == record.None) // it keeps the whole batch
	}
	return l.runPaced(t, b.bytes, b.encode)
}

func searchRejected(all []share.Rejected, offset int64) (int, bool) {
	return slices.BinarySearchFunc(all, offset, func(r share.Rejected, x int64) int { return cmp.Compare(r.Offset, x) })
}

// findOriginals returns the rejected records of a batch. One that was removed from the log is empty, at offset -1.
func (l *leader) findOriginals(t *env.Task, b *share.Batch, rejected []share.Rejected) ([]record.Record, error) {
	originals := slices.Repeat([]record.Record{{Offset: -1}}, len(rejected))
	if b.Data == nil {
		return originals, nil
	}
	return originals, l.eachRecord(t, b, record.MaxDecompressed, func(r *record.Reader) (err error) {
		if i, found := searchRejected(rejected, r.Offset); found {
			originals[i], err = r.Record()
		}
		return err
	})
}

// newLetter returns a dead letter. Kafka's headers follow the record's own, and replace those of an earlier dead
// letter: otherwise a record that is rejected again and again would grow without limit.
func (l *leader) newLetter(r share.Rejected, original record.Record) record.Record {
	message := "Offset rejected by client."
	if r.IsExhausted {
		message = "Offset delivery count exceeded the threshold."
	}
	letter := record.Record{Timestamp: l.all.Now.Wall, Headers: original.Headers}
	if l.settings.copiesRecord {
		letter.Key, letter.Value = original.Key, original.Value
	}
	for _, h := range [][2]string{
		{"topic", l.replica.Topic()},
		{"partition", strconv.Itoa(int(l.key.Partition.Index))},
		{"offset", strconv.FormatInt(r.Offset, 10)},
		{"group", l.key.Group},
		{"delivery.count", strconv.Itoa(int(r.Deliveries))},
		{"message", message},
	} {
		name := "__dlq.errors." + h[0]
		letter.Headers = slices.DeleteFunc(letter.Headers, func(own record.Header) bool { return own.Key == name })
		letter.Headers = append(letter.Headers, record.Header{Key: name, Value: []byte(h[1])})
	}
	return letter
}

// add adds a letter, and reports false if there is no room for it.
func (b *letterBatch) add(letter record.Record) bool {
	const recordOverhead, headerOverhead = 40, 10
	size := recordOverhead + len(letter.Key) + len(letter.Value)
	for _, h := range letter.Headers {
		size += headerOverhead + len(h.Key) + len(h.Value)
	}
	if len(b.letters) > 0 && record.HeaderSize+b.bytes+size > b.maxBytes {
		return false
	}
	b.letters = append(b.letters, letter)
	b.bytes += size
	b.covered++
	return true
}

// encode sets the batch. A letter that is too large is compressed, as its original may have been.
func (b *letterBatch) encode(c *record.Compressor) (err error) {
	if len(b.letters) == 0 {
		return nil
	}
	builder := record.NewBuilder(c)
	for _, letter := range b.letters {
		builder.Append(letter)
	}
	if builder.Size() > b.maxBytes {
		builder.Codec = record.Zstd
	}
	b.batch, err = builder.Build()
	return err
}
