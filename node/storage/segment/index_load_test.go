package segment

import "testing"

// A recovery that finds a segment damaged scans it again, after a lookup may have rebuilt and saved its indexes.
func TestNoEntryCountsAsSavedWhenASegmentIsScannedFromItsBeginning(t *testing.T) {
	s := &Segment{savedOffsetEntries: 3, savedTimeEntries: 3}
	if _, err := s.LoadIndexesBelow(nil, 0, 0); err != nil {
		t.Fatal(err)
	}
	if s.savedOffsetEntries != 0 || s.savedTimeEntries != 0 {
		t.Errorf("%d and %d entries of empty indexes count as saved", s.savedOffsetEntries, s.savedTimeEntries)
	}
}
