package checker

import "sort"

// checkRetention checks that retention has deleted no record that is within retention.ms and
// retention.bytes. A segment is deleted as a whole: when its youngest record is old enough, or when the
// segments after it are large enough.
func (s *startChecker) checkRetention(id ID, r *row, start int64) {
	if s.timestamps == nil {
		return
	}
	requested, _ := s.requestedStarts.before(r.ret + 1)
	oldest := s.opts.WallClock + r.ret/1e6 - s.opts.RetentionMs
	o, t, ok := s.timestamps.first(requested.value, start, oldest)
	switch {
	case !ok:
	case s.opts.RetentionBytes == 0:
		s.report("deleted-too-early", []ID{id},
			"reported the start %d, but offset %d had the timestamp %d, and %d was old enough", start, o, t, oldest-1)
	case !s.gapsAllowed():
		o = s.lastYoungOffset(o, start, oldest)
		if size := s.maxBytesAfter(o, r.ret); size < s.opts.RetentionBytes {
			s.report("deleted-too-much", []ID{id},
				"reported the start %d, but at most %d bytes followed offset %d, and %d must be kept",
				start, size, o, s.opts.RetentionBytes)
		}
	}
}

// lastYoungOffset returns the last offset in [from, to) whose timestamp is at least oldest. The offset
// from must be such a one.
func (s *startChecker) lastYoungOffset(from, to, oldest int64) int64 {
	onlyOldFollow := func(i int) bool { return s.timestamps.firstIndex(from+int64(i), to, oldest) < 0 }
	return from - 1 + int64(sort.Search(int(to-from), onlyOldFollow))
}

// maxBytesAfter returns how many bytes any replica can have had after an offset at a time, but
// stops counting at retention.bytes. Each attempt to send a batch may have added a copy.
func (s *startChecker) maxBytesAfter(offset, at int64) (size int64) {
	sent := sort.Search(len(s.produces), func(i int) bool { return s.row(s.produces[i]).invoke > at })
	for i := sent - 1; i >= 0 && size < s.opts.RetentionBytes; i-- {
		id := s.produces[i]
		r := s.row(id)
		copies := r.attempts()
		switch base := s.baseOffset[id]; {
		case r.outcome == Fail:
			continue
		case copies == 0:
			return s.opts.RetentionBytes // the size is unknown
		case base != unknownBase && base <= offset:
			copies--
		}
		size += copies * r.batchBytes()
	}
	return size
}
