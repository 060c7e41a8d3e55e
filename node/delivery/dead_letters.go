package delivery

// Dead letters (KIP-1191). A record stays in the state Archiving until its dead letter is durable, however long that
// takes. A repeated attempt may duplicate it. An attempt has these steps:
//
//	check the topic and the permission --> read the original --> build a batch --> produce it --> archive the records
//	                    '------------ with the batch of a failed attempt ------------^

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/share"
	"odradek/node/wire"
)

// The pause after a failed attempt doubles up to maxLetterPause, or for a large batch up to the time that it takes at
// letterRetryRate.
const (
	maxLetterPause  = 5 * time.Second
	letterRetryRate = 256 << 10 // bytes a second
)

// deadLetters is the state of a leader's attempts to write them. There is one at a time.
type deadLetters struct {
	isBusy      bool
	pause       time.Duration // after the last attempt; 0: it has succeeded
	nextWarning time.Duration
	nextConfirm time.Duration

	batch *letterBatch // nil: the next attempt builds one
	bytes int          // of Partitions.letterMemory
	owner string       // of these bytes
}

// writeDeadLetters starts an attempt if records wait for one.
func (l *leader) writeDeadLetters() {
	d := &l.deadLetters
	if d.isBusy || l.reader.isPaused || !l.state.HasRejected() {
		return
	}
	d.isBusy = true
	if !l.settings.HasDeadLetters { // any more
		l.deadLettersDone(l.state.Rejected(maxLetters), nil)
		return
	}
	if wait := l.scope.ProducedExcess(); wait > 0 {
		l.scope.After(min(wait, time.Second), l.continueDeadLetters) // the quota may change
		return
	}
	t := l.all.Image.Topic(l.settings.deadLetterTopic)
	format, err := l.checkDeadLetterTopic(t)
	switch {
	case err != nil:
		l.deadLettersDone(nil, err)
	case t == nil:
		l.createDeadLetterTopic()
	case d.batch != nil && d.batch.format == format:
		l.produceDeadLetters(t)
	default:
		l.buildDeadLetters(format)
	}
}

const enableConfig = "errors.deadletterqueue.group.enable"

// checkDeadLetterTopic returns the format that the topic requires, unless it is nil, or why it gets no letters.
func (l *leader) checkDeadLetterTopic(t *meta.Topic) (f letterFormat, err error) {
	prefix, writer := l.all.Config.Text(config.DeadLetterTopicNamePrefix), l.settings.letterWriter
	switch {
	case !strings.HasPrefix(l.settings.deadLetterTopic, prefix):
		return f, fmt.Errorf("its name must begin with %q (%v). Choose another one",
			prefix, config.DeadLetterTopicNamePrefix)
	case !l.mayWriteDeadLetters():
		return f, fmt.Errorf("%.200q has named the topic, and may not WRITE to it from host %s. Allow that, or set %v "+
			"again as a user who may", writer.Principal, writer.Host, config.DeadLetterTopicName)
	case t == nil:
		return f, nil
	}
	c := l.all.Config.Topic(l.all.Image.Configs(meta.ResourceTopic, t.Name).Map())
	if !c.TakesDeadLetters || len(t.Partitions) == 0 {
		return f, errors.New("set its config " + enableConfig + "=true")
	}
	return letterFormat{
		maxBytes:      int(min(int64(c.MaxMessageBytes), c.SegmentBytes, maxPeerBytes)),
		maxPlainBytes: min(cmp.Or(c.MaxDecompressedBytes, maxPlainLetter), maxPlainLetter),
		compression:   c.CompressionType, levels: c.Levels, isCompacted: c.Compact,
		copiesRecord: l.settings.copiesRecord,
	}, nil
}

// mayWriteDeadLetters reports whether the client that has named the topic may write to it now.
func (l *leader) mayWriteDeadLetters() bool {
	a, writer := l.all.authorizer, l.settings.letterWriter
	write := wire.TopicAction(kmsg.ACLOperationWrite, l.settings.deadLetterTopic)
	return a == nil || writer == nil || a.Permissions(*writer, wire.Produce).Require(write)
}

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
	wire.SetTopicOwner(req, l.all.Image.Owners().Of(meta.ResourceGroup, l.key.Group))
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

// buildDeadLetters builds a batch for the first rejected records, and goes on with the attempt.
func (l *leader) buildDeadLetters(format letterFormat) {
	d := &l.deadLetters
	l.dropLetters()
	if !l.all.letterMemory.hasRoom(l.owner, l.all.maxBatchBytes()) {
		l.scope.After(retryPause, l.continueDeadLetters)
		return
	}
	records := l.state.Rejected(maxLetters)
	source := l.log().Find(records[0].Offset)
	if source == nil {
		l.read(records[0].Offset, func(err error) {
			if err != nil || l.scope.HasEnded() {
				l.deadLettersDone(nil, fmt.Errorf("offset %d cannot be read: %w", records[0].Offset, err))
				return
			}
			l.continueDeadLetters() // now, while the batch is in the cache
		})
		return
	}
	l.countLetterBytes(len(source.Data) + maxLetterBytes)
	b := &letterBatch{format: format}
	l.scope.Start(func(t *env.Task) error { return b.build(t, l, source, records) }, func(err error) {
		if err != nil {
			l.dropLetters()
			l.deadLettersDone(nil, fmt.Errorf("offset %d cannot be read: %w", records[0].Offset, err))
			return
		}
		d.batch = b
		l.countLetterBytes(len(b.data))
		l.continueDeadLetters()
	})
}

// continueDeadLetters checks again after a step of an attempt: configs and permissions may have changed.
func (l *leader) continueDeadLetters() {
	l.deadLetters.isBusy = false
	l.refreshSettings()
	if !l.scope.HasEnded() {
		l.writeDeadLetters()
	}
}

// countLetterBytes sets the memory that the leader uses for dead letters.
func (l *leader) countLetterBytes(bytes int) {
	d, m := &l.deadLetters, &l.all.letterMemory
	m.add(d.owner, -d.bytes)
	d.owner, d.bytes = l.owner, bytes
	m.add(d.owner, d.bytes)
}

func (l *leader) dropLetters() {
	l.deadLetters.batch = nil
	l.countLetterBytes(0)
}

// produceDeadLetters writes the batch.
func (l *leader) produceDeadLetters(t *meta.Topic) {
	b := l.deadLetters.batch
	if b.data == nil {
		l.deadLettersDone(b.records, b.problem)
		return
	}
	data := slices.Clone(b.data) // a log may use it beyond a failure
	data.SetCreateTime(l.all.Now.Wall)
	to := meta.PartitionKey{Topic: t.ID, Index: l.key.Partition.Index % int32(len(t.Partitions))}
	l.all.cluster.Produce(to, data, func(err error) {
		if err == nil {
			l.all.stats.deadLetters += int64(b.count)
			l.scope.ChargeProduced(len(b.data))
		}
		if err == nil && b.omitted != "" {
			l.all.Out.LogLimited(env.Warn, "%v: the dead letter of offset %d is too large for topic %q, and is "+
				"written without its %s. The record stays in the log until retention or compaction removes it",
				l, b.records[len(b.records)-1].Offset, t.Name, b.omitted)
		}
		l.deadLettersDone(b.records, withRemedy(err))
	})
}

// withRemedy adds what an operator can do about an error of Produce.
func withRemedy(err error) error {
	switch err {
	case kerr.MessageTooLarge, kerr.RecordListTooLarge:
		return fmt.Errorf("%w Set its max.message.bytes and segment.bytes, so that all brokers agree on them", err)
	case kerr.TopicAuthorizationFailed:
		return fmt.Errorf("%w Allow the principal of the brokers to WRITE to it", err)
	}
	return err
}

// deadLettersDone ends an attempt. Without an error it archives records.
func (l *leader) deadLettersDone(records []share.Rejected, err error) {
	switch {
	case l.scope.HasEnded():
	case err == nil:
		l.state.Archive(records)
		l.dropLetters()
		l.deadLetters = deadLetters{}
		l.Changed()
	default:
		l.retryDeadLetters(err)
	}
}

// retryDeadLetters lets the next attempt begin after a pause. It keeps the batch, unless so many are kept that other
// letters might have to wait for memory.
func (l *leader) retryDeadLetters(err error) {
	ps, d, now := l.all, &l.deadLetters, l.all.Now.Mono
	ps.stats.failedDeadLetters++
	limit := maxLetterPause
	if d.batch != nil {
		limit = max(limit, time.Duration(d.batch.plainBytes/letterRetryRate)*time.Second)
	}
	d.pause = min(max(2*d.pause, retryPause), limit)
	if d.bytes > 0 && ps.letterMemory.total > ps.maxBatchBytes()/4 {
		l.dropLetters()
	}
	if now >= d.nextWarning && (d.pause >= maxLetterPause || !coordinator.Retriable(err)) {
		d.nextWarning = now + time.Minute
		ps.Out.LogLimited(env.Warn, "%v: rejected records are kept until their dead letters can be written to "+
			"topic %.250q: %v", l, l.settings.deadLetterTopic, err)
	}
	if len(l.holders) == 0 {
		l.reader.cache.clear(&ps.memory)
	}
	l.scope.After(d.pause, func() {
		d.isBusy = false
		if len(l.holders) == 0 && ps.Now.Mono >= d.nextConfirm {
			d.nextConfirm = ps.Now.Mono + time.Minute
			l.state.Confirm() // the group may have been deleted
		}
		l.Changed()
	})
}
