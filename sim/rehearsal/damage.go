package rehearsal

import (
	"math"
	"path"
	"slices"
	"strings"

	"odradek/faults"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/producers"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// damage is what has happened to the files. "Missing and damaged files" in docs/internals/design.md says what follows:
// a file that is derived from the records costs nothing, and a log that lacks records reports that.
type damage struct {
	file          string // "": there is no damage
	hitsRecords   bool   // or the recovery point, which says which records there are
	hitsPoint     bool   // the recovery point may be missing, or an older one
	needsScrub    bool   // the start does not have to notice it
	isListed      bool   // the manifest has the size of the segment
	isFlipped     bool   // a bit of a segment
	isRestored    bool   // the records may be from before a truncation
	epochsKnownTo int64  // the manifest has the leader epoch of the record before it
	hasSkipped    bool   // a start has given up the oldest records, because there are no other replicas
}

// damageFile damages one file, the end of the log, or the whole directory. Each type of file is as likely.
func (r *rehearsal) damageFile() {
	var types []string
	byType := map[string][]string{}
	r.process.disk.EachWritten(r.Dir, func(name string, _ []byte) {
		if _, isSwap := segment.ParseSwapName(name); isSwap || strings.HasSuffix(name, diskio.TmpSuffix) {
			return
		}
		kind := strings.TrimLeft(name, "0123456789")
		if byType[kind] == nil {
			types = append(types, kind)
		}
		byType[kind] = append(byType[kind], name)
	})
	segments := byType[segment.LogSuffix]
	if len(segments) == 0 {
		return
	}
	switch n := r.rng.IntN(10); {
	case n == 0:
		r.cutEnd(segments)
	case n == 1:
		r.damageRecords("", r.drawDamage("", faults.Delete, faults.Truncate, faults.Restore, faults.Restore))
	case n < 5:
		r.damageSegment(r.oneOfLast(segments))
	default:
		types = slices.DeleteFunc(types, func(kind string) bool { return kind == segment.LogSuffix })
		if len(types) > 0 {
			r.damageOtherFile(r.oneOfLast(byType[world.OneOf(r.rng, types...)]))
		}
	}
}

// oneOfLast returns one of the names, in half of the cases one of the last two.
func (r *rehearsal) oneOfLast(names []string) string {
	if r.rng.IntN(2) == 0 {
		names = names[max(len(names)-2, 0):]
	}
	return world.OneOf(r.rng, names...)
}

// drawDamage returns one of the actions. In place of a restore without an older file it returns faults.Delete.
func (r *rehearsal) drawDamage(name string, actions ...faults.Action) faults.Action {
	action := world.OneOf(r.rng, actions...)
	if action != faults.Restore {
		return action
	}
	if r.Older == nil {
		return faults.Delete
	}
	if name == "" {
		name = recovery.MetadataFile
	}
	if _, exists := r.Older.Cached(r.path(name)); !exists {
		return faults.Delete
	}
	return action
}

// apply damages a file, or the directory if the name is "".
func (r *rehearsal) apply(name string, action faults.Action) {
	r.damage.file = path.Join(r.name(), name)
	r.process.disk.DamagePath(action, path.Join(r.Dir, name), r.rng.Uint64(), r.Older)
	content, _ := r.process.disk.Cached(r.path(name))
	r.note("%v %s (%d bytes)", action, r.damage.file, len(content))
}

// flip inverts a bit of a file.
func (r *rehearsal) flip(name string) {
	bit := r.rng.Uint64N(8 * maxBytes)
	r.damage.file = name
	r.process.disk.Flip(bit, func(file string) bool { return file == strings.TrimPrefix(r.path(name), "/") })
	r.note("flip bit %d of %s", bit, name)
}

// damageOtherFile damages a file without records. Kafka's text files have no checksum, and get no flipped bits. An
// older snapshot with the same name is the same, unless it is of other records.
func (r *rehearsal) damageOtherFile(name string) {
	switch {
	case name == checkpoint.PointFile:
		r.damageRecords(name, world.OneOf(r.rng, faults.Delete, faults.Truncate))
	case name != epochs.File && name != recovery.MetadataFile && r.rng.IntN(3) == 0:
		r.flip(name)
	case strings.HasSuffix(name, producers.SnapshotSuffix):
		r.apply(name, world.OneOf(r.rng, faults.Delete, faults.Truncate))
	default:
		r.apply(name, r.drawDamage(name, faults.Delete, faults.Truncate, faults.Empty, faults.Restore, faults.Restore))
	}
}

// damageSegment damages the file of a segment.
func (r *rehearsal) damageSegment(name string) {
	if base, _ := segment.ParseFileName(name, segment.LogSuffix); base >= r.maxStart && r.rng.IntN(3) == 0 {
		r.limitToRecorded(name)
		r.flip(name)
		r.damage.isFlipped, r.damage.needsScrub = true, true
		return
	}
	actions := []faults.Action{faults.Delete, faults.Truncate, faults.Empty}
	if !r.Exempts(exemption.OlderCompactedSegment, r.IsCompacted) {
		actions = append(actions, faults.Restore, faults.Restore)
	}
	r.damageRecords(name, r.drawDamage(name, actions...))
}

// cutEnd deletes the last segments, and cuts the one before them.
func (r *rehearsal) cutEnd(segments []string) {
	last := r.oneOfLast(segments)
	r.damageRecords(last, faults.Truncate)
	for _, name := range segments[slices.Index(segments, last)+1:] {
		r.apply(name, faults.Delete)
	}
}

// damageRecords damages a segment, the recovery point or the directory.
func (r *rehearsal) damageRecords(name string, action faults.Action) {
	r.limitToRecorded(name)
	r.apply(name, action)
	if base, ok := segment.ParseFileName(name, segment.LogSuffix); ok && base < r.expected().SegmentsTo {
		r.damage.isListed, r.damage.needsScrub = true, r.hasListedSize()
	}
	if action == faults.Restore {
		r.MaxEnd, r.damage.isRestored = math.MaxInt64, true
		r.Committed = min(r.Committed, r.damage.epochsKnownTo)
	}
}

// limitToRecorded lowers the bounds to what the other files say about the log if one is damaged; "": the directory.
func (r *rehearsal) limitToRecorded(name string) {
	listed := r.expected()
	end := listed.End
	// The manifest has one epoch. Its record may have been replaced since, or a replay may append it to other ones.
	if listed.NextEpoch > 0 && r.IsEligible && len(r.Journaled) == 0 {
		r.damage.epochsKnownTo = listed.End
	}
	if strings.HasSuffix(name, segment.LogSuffix) {
		point := pointOf(r.process.disk.Durable(r.path(checkpoint.PointFile))) // a power cut may follow
		end = max(end, point.Offset, point.HighWatermark)
		r.damage.epochsKnownTo = 0 // the manifest shows an older copy of the whole log, not of one segment
	} else {
		r.damage.hitsPoint = true
	}
	for _, x := range r.Journaled {
		if name != "" || listed.HasRecords() { // a replay takes a missing directory for that of a deleted topic
			end = max(end, x.DurableEnd)
		}
	}
	if r.Exempts(exemption.LastSecond, end < max(r.Durable, r.Acknowledged)) {
		r.Durable, r.Acknowledged = min(r.Durable, end), min(r.Acknowledged, end)
	}
	r.damage.hitsRecords = true
}

// firstBase returns the base offset of the oldest segment.
func (r *rehearsal) firstBase() int64 {
	first := int64(math.MaxInt64)
	r.eachSegment(func(base, _ int64) { first = min(first, base) })
	return first
}

// hasListedSize reports whether the segments that the manifest covers have the size that it says.
func (r *rehearsal) hasListedSize() bool {
	listed, sum := r.expected(), int64(0)
	r.eachSegment(func(base, size int64) {
		if base < listed.SegmentsTo {
			sum += size
		}
	})
	return sum == listed.SegmentBytes
}

// eachSegment calls visit for each segment of the copy.
func (r *rehearsal) eachSegment(visit func(base, size int64)) {
	r.process.disk.EachWritten(r.Dir, func(name string, data []byte) {
		if base, ok := segment.ParseFileName(name, segment.LogSuffix); ok {
			visit(base, int64(len(data)))
		}
	})
}
