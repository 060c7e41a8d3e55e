package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// A process can still read and write an open file that another program has deleted or replaced, but the next
// process cannot. So the scrub also looks at the file that has the name of a segment:
//
//	there is none     the open file may be the last copy: it is written back
//	it is another one an old copy was restored: the log fails, and is opened again with these files

// errReplaced wraps env.ErrNotExist, because the file of the log is not in its directory any more.
var errReplaced = fmt.Errorf("its file was replaced while it was open: %w", env.ErrNotExist)

// checkName checks that the open file of a segment still has its name.
func (l *Log) checkName(t *env.Task, c scrubCursor) error {
	s := c.segment
	isChanging := func() bool { return l.scrubOutdated(&c) || s.replacing || l.truncations > 0 || s.pendingCreates > 0 }
	if s.file == 0 || isChanging() || mutant.On("H26") { // H26: the scrub reads only the open file
		return nil
	}
	err := l.compareWithNamedFile(t, s)
	switch {
	case err == nil || isChanging():
		return nil
	case errors.Is(err, errReplaced) || !errors.Is(err, env.ErrNotExist):
		return fmt.Errorf("check segment %d: %w", s.base, err)
	}
	return l.writeBack(t, s)
}

// compareWithNamedFile returns errReplaced if the file with the name of a segment has another size than the open
// one, and env.ErrNotExist if there is none. Records may be appended meanwhile.
func (l *Log) compareWithNamedFile(t *env.Task, s *segment) error {
	file := l.path(fileName(s.base, logSuffix))
	size, err := diskio.FileSize(t, file)
	switch {
	case err != nil || size == s.size:
		return err
	case size > s.size:
		return errReplaced
	}
	more, err := l.readBytes(t, s, size, 1)
	if err != nil || len(more) == 0 {
		return err // the open file itself was cut short: its records show that
	}
	// A read at the end makes the host write the lazy writes that it has in memory.
	if _, err := l.readBytes(t, s, s.size, 1); err != nil {
		return err
	}
	later, err := diskio.FileSize(t, file)
	if err == nil && later == size {
		return errReplaced
	}
	return err
}

// writeBack gives a segment a new file with the bytes of its open one. If the disk is full, the next round of the
// scrub tries again.
func (l *Log) writeBack(t *env.Task, s *segment) error {
	t.Out().Logf(env.Error, "%s was deleted while it was open. The node writes it again. To delete records, use "+
		"retention or DeleteRecords", l.path(fileName(s.base, logSuffix)))
	if s == l.active() && l.CheckAppendable() == nil {
		l.roll(t.Out())
		l.emitSyncs(t.Out())
	}
	isReady := func() bool { return l.stopErr != nil || s.removed || (!l.isBusy() && l.durable >= s.end) }
	if err := t.Await(func() bool { return !s.sealed || isReady() }); err != nil || s.removed {
		return err
	}
	err := l.runRepair(t, s, func(t *env.Task) error {
		nothing := damagedRange{Range: record.Range{From: s.end, To: s.end}, position: s.size, endPosition: s.size}
		return l.replaceSegment(t, s, nothing, nil, s.end)
	})
	if errors.Is(err, ErrBusy) || errors.Is(err, env.ErrNoSpace) {
		return nil
	}
	return err
}
