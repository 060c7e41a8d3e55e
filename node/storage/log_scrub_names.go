package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// A process can still read and write an open file that another program has deleted or replaced, but the next
// process cannot. So the scrub also looks at the file that has the name of a segment:
//
//	there is none     the open file may be the last copy: it is written back
//	it is another one an old copy was restored: the log fails, and is opened again with these files

// checkName checks that the open file of a segment still has its name.
func (l *Log) checkName(t *env.Task, c scrubCursor) error {
	s := c.segment
	isChanging := func() bool {
		return l.scrubOutdated(&c) || s.Replacing || l.status.Truncations > 0 || s.PendingCreates > 0
	}
	if s.File == 0 || isChanging() || mutant.On("H26") { // H26: the scrub reads only the open file
		return nil
	}
	err := s.CompareWithNamedFile(t)
	switch {
	case err == nil || isChanging():
		return nil
	case errors.Is(err, segment.ErrReplaced) || !errors.Is(err, env.ErrNotExist):
		return fmt.Errorf("check segment %d: %w", s.Base, err)
	}
	return l.writeBack(t, s)
}

// writeBack gives a segment a new file with the bytes of its open one. If the disk is full, the next round of the
// scrub tries again.
func (l *Log) writeBack(t *env.Task, s *segment.Segment) error {
	t.Out().Logf(env.Error, "%s was deleted while it was open. The node writes it again. To delete records, use "+
		"retention or DeleteRecords", s.Path(segment.LogSuffix))
	if s == l.segments.Active() && l.CheckAppendable() == nil {
		l.roll(t.Out())
		l.emitSyncs(t.Out())
	}
	isReady := func() bool { return l.status.StopErr != nil || s.Removed || (!l.isBusy() && l.durable >= s.End) }
	if err := t.Await(func() bool { return !s.Sealed || isReady() }); err != nil || s.Removed {
		return err
	}
	err := l.runRepair(t, s, func(t *env.Task) error {
		nothing := segment.Damage{Range: record.Range{From: s.End, To: s.End}, Position: s.Size, EndPosition: s.Size}
		return l.replaceSegment(t, s, nothing, nil, s.End)
	})
	if errors.Is(err, ErrBusy) || errors.Is(err, env.ErrNoSpace) {
		return nil
	}
	return err
}
