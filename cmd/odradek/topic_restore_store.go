package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/logfiles"
	"odradek/internal/wholebatch"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/tier"
	"odradek/node/tier/bucket"
)

// defaultBatch is the default of --batch-size.
const defaultBatch = 1048588

// restoringConfigs are the configs that a topic has while it is restored, so that its records keep their timestamps.
var restoringConfigs = map[string]string{
	"message.timestamp.type":          "CreateTime",
	"message.timestamp.before.max.ms": strconv.FormatInt(math.MaxInt64, 10),
	"message.timestamp.after.max.ms":  strconv.FormatInt(math.MaxInt64, 10),
}

// restoreFromStore creates the topic, and produces the records of its backup to it. The copy shares no object with
// its source.
func (c *topicRestoreCmd) restoreFromStore(ctx context.Context) error {
	return withBackup(c.From, func(b *backup) error {
		source := &topicBackup{backup: b, allowsMissing: c.AllowMissing}
		err := b.scan(func(s tier.Scanner) error { return source.find(s, cmp.Or(c.Source, c.Topic), c.AsOf) })
		if err != nil {
			return err
		}
		configs := source.configs()
		maps.Copy(configs, c.Config)
		if size, err := strconv.ParseInt(
			configs["max.message.bytes"],
			10,
			32,
		); err == nil &&
			c.BatchSize == defaultBatch {
			c.BatchSize = int32(min(max(size, 512), 1<<26)) // the limits of the client
		}
		cl, err := c.dialProducer(ctx)
		if err != nil {
			return err
		}
		defer cl.Close()
		if err := c.create(ctx, cl, source.topic, configs); err != nil {
			return err
		}
		err = c.copy(ctx, cl, source)
		if errors.Is(err, kerr.MessageTooLarge) {
			err = fmt.Errorf("%w. Raise --batch-size above the size of the record before its compression", err)
		}
		if err != nil {
			return fmt.Errorf("%w. Topic %s is incomplete: delete it before you repeat the command", err, c.Topic)
		}
		return c.finishConfigs(ctx, cl, configs)
	})
}

// create creates a topic like the one in the backup, with the restoringConfigs.
func (c *topicRestoreCmd) create(
	ctx context.Context,
	cl *kgo.Client,
	like *meta.Topic,
	configs map[string]string,
) error {
	values := map[string]*string{}
	for _, set := range []map[string]string{configs, restoringConfigs} {
		for name, value := range set {
			values[name] = &value
		}
	}
	first := &like.Partitions[0]
	replicas := cmp.Or(c.ReplicationFactor, int16(len(first.Replicas)-len(first.Adding)))
	resp, err := kadm.NewClient(cl).CreateTopic(ctx, int32(len(like.Partitions)), replicas, values, c.Topic)
	switch {
	case errors.Is(err, kerr.TopicAlreadyExists):
		return fmt.Errorf("topic %s exists, and a restore overwrites nothing. Name a new topic, and add --source %s",
			c.Topic, like.Name)
	case err != nil:
		return fmt.Errorf("%w. The flags --replication-factor and --config replace the values of the backup",
			topicError(c.Topic, err, resp.ErrMessage))
	}
	return nil
}

// copy produces the records of all partitions.
func (c *topicRestoreCmd) copy(ctx context.Context, cl *kgo.Client, source *topicBackup) error {
	for _, p := range source.topic.Partitions {
		l := source.topic.RemoteLog(p.Index)
		sent, err := produceRecords(ctx, cl, source.records(p.Index), p.Index)
		if err != nil {
			return err
		}
		origin := ""
		if sent > 0 {
			origin = fmt.Sprintf(" They had the offsets %d to %d.", l.Start, l.End()-1)
		}
		fmt.Printf("Restored %d records to %s-%d.%s\n", sent, c.Topic, p.Index, origin)
	}
	return nil
}

// finishConfigs replaces the restoringConfigs.
func (c *topicRestoreCmd) finishConfigs(ctx context.Context, cl *kgo.Client, configs map[string]string) error {
	var changes []kadm.AlterConfig
	names := slices.Sorted(maps.Keys(restoringConfigs))
	for _, name := range names {
		change := kadm.AlterConfig{Op: kadm.DeleteConfig, Name: name}
		if value, isSet := configs[name]; isSet {
			change.Op, change.Value = kadm.SetConfig, &value
		}
		changes = append(changes, change)
	}
	results, err := kadm.NewClient(cl).AlterTopicConfigs(ctx, changes, c.Topic)
	for _, result := range results {
		err = cmp.Or(err, topicError(c.Topic, result.Err, result.ErrMessage))
	}
	if err != nil {
		return fmt.Errorf("all records are restored, but set the configs %v yourself: %w", names, err)
	}
	return nil
}

// topicBackup is a topic in a checkpoint.
type topicBackup struct {
	*backup
	allowsMissing bool

	image *meta.Image
	topic *meta.Topic
	time  int64 // of the checkpoint, in ms
}

// find chooses the last checkpoint until a time in which a topic has records, and checks that their objects exist.
// Without a time it refuses a name that several topics have had: the last one may be the rest of a failed restore, or
// a topic that a producer has created again.
func (b *topicBackup) find(s tier.Scanner, name string, until asOf) error {
	checkpoints, err := b.head.AsOf(until.millis())
	if err != nil {
		return err
	}
	var found, choices []string // the ids of the topics, and a line for each
	for _, c := range checkpoints {
		image, err := c.Read(s.Task, s.Requests)
		if tier.IsDamage(err) && (b.allowsMissing || b.topic != nil) {
			continue
		}
		if err != nil {
			return fmt.Errorf("the checkpoint of %s cannot be read: %w. If it is lost, add --allow-missing to use "+
				"one before it", bucket.FormatTime(c.Time), err)
		}
		t := image.Topic(name)
		if t == nil || !t.HasRemoteRecords() || slices.Contains(found, t.ID.String()) {
			continue
		}
		if b.topic == nil {
			b.image, b.topic, b.time = image, t, c.Time
		}
		found = append(found, t.ID.String())
		choices = append(choices, fmt.Sprintf("  --as-of %s  (id %v, %d offsets)",
			bucket.FormatTime(c.Time), t.ID, countOffsets(t)))
		if until != 0 {
			break
		}
	}
	switch {
	case b.topic == nil:
		return fmt.Errorf("no checkpoint has records of topic %s. Only tiered and compacted topics are backed up, "+
			"and the oldest checkpoint is of %s", name, bucket.FormatTime(b.head.All()[0].Time))
	case len(found) > 1:
		return fmt.Errorf("several topics have had the name %s. Choose one:\n%s", name, strings.Join(choices, "\n"))
	}
	fmt.Printf("Restoring topic %s with the id %v, as of %s.\n", name, b.topic.ID, bucket.FormatTime(b.time))
	return b.verify(s)
}

func (b *topicBackup) verify(s tier.Scanner) error {
	damage, err := (&bucket.Verifier{Scanner: s, Image: b.image}).Run(b.topic)
	if len(damage) > 0 && !b.allowsMissing {
		return fmt.Errorf("the store lacks records:\n%s\nPut the objects back, choose another checkpoint with "+
			"--as-of, or restore the rest with --allow-missing", describeDamage(b.image, damage))
	}
	return err
}

// configs returns the configs of the topic, without those of a reassignment.
func (b *topicBackup) configs() map[string]string {
	configs := b.image.Configs(meta.ResourceTopic, b.topic.Name).Map()
	delete(configs, "leader.replication.throttled.replicas")
	delete(configs, "follower.replication.throttled.replicas")
	return configs
}

// records returns the committed records of a partition. It holds one segment in memory.
func (b *topicBackup) records(index int32) iter.Seq2[*kgo.Record, error] {
	return func(yield func(*kgo.Record, error) bool) {
		p, l := meta.PartitionKey{Topic: b.topic.ID, Index: index}, b.topic.RemoteLog(index)
		var segments []meta.RemoteObject
		err := b.scan(func(s tier.Scanner) error {
			return s.Walk(p, l.Roots(), func(o *meta.RemoteObject, damage error) error {
				if o.Level == 0 && o.End > l.Start {
					segments = append(segments, *o)
				}
				return b.skipMissing(index, o, damage)
			})
		})
		bar := newProgress("segments", uint64(len(segments)), true)
		defer bar.clear()
		for i := 0; err == nil && i < len(segments); i++ {
			o := &segments[i]
			var read tier.Records
			err = b.skipMissing(index, o, b.scan(func(s tier.Scanner) (err error) {
				read, err = s.ReadSegment(p, o)
				return err
			}))
			for r, err := range committedRecords(read, max(o.Base, l.Start)) {
				if !yield(r, err) || err != nil {
					return
				}
			}
			bar.set(uint64(i + 1))
		}
		if err != nil {
			yield(nil, err)
		}
	}
}

// skipMissing returns the error of reading an object, unless the object is lost and that is allowed.
func (b *topicBackup) skipMissing(index int32, o *meta.RemoteObject, err error) error {
	switch {
	case !tier.IsDamage(err):
		return err
	case !b.allowsMissing:
		return fmt.Errorf("%w. To restore the rest, add --allow-missing", err)
	}
	fmt.Printf("MISSING: offsets %d to %d of %s-%d (%v)\n", o.Base, o.End-1, b.topic.Name, index, err)
	return nil
}

// committedRecords returns the records of a segment from an offset on, without those of aborted transactions.
func committedRecords(segment tier.Records, from int64) iter.Seq2[*kgo.Record, error] {
	return func(yield func(*kgo.Record, error) bool) {
		codecs, aborted, abortedUntil := record.NewCompressor(), segment.Aborted, map[int64]int64{} // by producer id
		for b, err := range record.Batches(segment.Batches) {
			if err != nil {
				yield(nil, err)
				return
			}
			for ; len(aborted) > 0 && aborted[0].FirstOffset <= b.LastOffset(); aborted = aborted[1:] {
				abortedUntil[aborted[0].ProducerID] = aborted[0].Marker
			}
			if b.IsControl() || (b.IsTransactional() && b.BaseOffset() < abortedUntil[b.ProducerID()]) {
				continue
			}
			for r, err := range wholebatch.Records(b, codecs, 0) {
				if (err != nil || r.Offset >= from) && !yield(logfiles.ClientRecord(r), err) {
					return
				}
			}
		}
	}
}
