package bucket

import (
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
	"odradek/node/tier"
)

// writer writes checkpoints and heads in one epoch of the active controller.
type writer struct {
	auditor
	history *quorum.History

	last      string                   // key of the last checkpoint that it has written
	logs      []savedLog               // of that checkpoint
	firstSeen map[string]time.Duration // when it learned of each checkpoint, by key
}

// savedLog is a remote log with records in a checkpoint. Those from onlyFrom on may be in no earlier one that stays.
type savedLog struct {
	partition     meta.PartitionKey
	onlyFrom, end int64
}

// isLostIn reports whether an image lacks records that only the checkpoint may have.
func (s savedLog) isLostIn(image *meta.Image) bool {
	t := image.TopicByID(s.partition.Topic)
	if t == nil {
		return true
	}
	l := t.RemoteLog(s.partition.Index)
	return l.End() < s.end || (s.onlyFrom < s.end && s.onlyFrom < l.Start)
}

func newWriter(k *Keeper) *writer {
	w := &writer{history: k.history}
	w.auditor = auditor{node: k.node, scope: k.epoch(), requests: k.requests, broken: map[string]bool{}}
	if k.head != nil {
		w.damage = k.head.Damage
	}
	return w
}

// update saves the metadata if they have changed, drops old checkpoints, and lets the auditor work. old is the head as
// just read, or nil. It returns the head if it has written one. mustSave writes a checkpoint in any case.
func (w *writer) update(t *env.Task, old *Head, mustSave bool) (written *Head, err error) {
	var all []Checkpoint
	next := &Head{Format: headFormat, ClusterID: w.node.Image.ClusterID, Damage: w.damage}
	if old != nil {
		all, next.Owner, next.etag = old.All(), old.Owner, old.etag
	}
	all = slices.DeleteFunc(all, func(c Checkpoint) bool { return w.broken[c.Key] })
	isCurrent := next.etag != "" && !w.broken[old.Key] && old.Version >= w.node.Image.Version()
	if mustSave || !isCurrent || (w.delay() > 0 && len(w.thin(all)) == 0) {
		all, err = w.save(t, all)
		if err != nil {
			return nil, err
		}
		next.Owner = all[len(all)-1].Source
	}
	next.Checkpoint, next.Earlier = all[len(all)-1], w.thin(all)
	if old != nil && slices.Equal(next.All(), old.All()) && slices.Equal(next.Damage, old.Damage) {
		w.startIfDue(old)
		_, err = w.requests.Do(t, env.Store{Kind: env.GetObject, Key: old.Key, Len: 1}) // it may have been deleted
		w.noteFailure(old.Checkpoint, err)
		return nil, err
	}
	if err := next.swap(t, w.requests); err != nil {
		return nil, err
	}
	w.startIfDue(next)
	return next, nil
}

func (w *writer) delay() time.Duration {
	return w.node.Config.Duration(config.OdradekRemoteDeleteDelayMs)
}

// thin returns those of the checkpoints before the last one that stay now. A checkpoint ages also if a wrong clock has
// given it a time in the future.
func (w *writer) thin(all []Checkpoint) []Checkpoint {
	now, seen := w.node.Now, map[string]time.Duration{}
	for _, c := range all {
		at, isKnown := w.firstSeen[c.Key]
		if !isKnown {
			at = now.Mono
		}
		seen[c.Key] = at
	}
	w.firstSeen = seen
	age := func(c Checkpoint) int64 { return max(now.Earliest()-c.Time, (now.Mono - seen[c.Key]).Milliseconds()) }
	return thin(all, age, w.delay())
}

// save uploads the metadata, and appends their checkpoint to the earlier ones.
func (w *writer) save(t *env.Task, all []Checkpoint) ([]Checkpoint, error) {
	image := w.node.Image
	c := Checkpoint{
		Key:    checkpointsDir + tier.Name{Version: image.Version(), Nonce: w.node.Rand.Int64()}.String(),
		Source: w.history.Position(), Version: image.Version(), Time: t.Now().Wall,
	}
	stays := false // the checkpoint before it
	if n := len(all); n > 0 {
		before, isLost := &all[n-1], func(s savedLog) bool { return s.isLostIn(image) }
		before.IsPinned = before.IsPinned || before.Key != w.last || slices.ContainsFunc(w.logs, isLost)
		stays = before.Key == w.last && before.staysBefore(c, w.delay())
	}
	w.last = c.Key
	w.noteLogs(image, stays)
	data, err := encodeCheckpoint(t, slices.Collect(image.Records()))
	if err != nil {
		return nil, err
	}
	c.Checksum = diskio.Checksum(data)
	return append(all, c), w.requests.Create(t, c.Key, data)
}

// noteLogs replaces the logs by those of the next checkpoint. With lastStays the last one is not thinned out.
func (w *writer) noteLogs(image *meta.Image, lastStays bool) {
	onlyFrom := make(map[meta.PartitionKey]int64, len(w.logs))
	for _, s := range w.logs {
		onlyFrom[s.partition] = s.onlyFrom
		if lastStays {
			onlyFrom[s.partition] = s.end
		}
	}
	w.logs = w.logs[:0]
	for t := range image.Topics() {
		for i := range t.Partitions {
			p := meta.PartitionKey{Topic: t.ID, Index: t.Partitions[i].Index}
			if l := t.RemoteLog(p.Index); l.HasRecords() {
				w.logs = append(w.logs, savedLog{p, max(onlyFrom[p], l.Start), l.End()})
			}
		}
	}
}
