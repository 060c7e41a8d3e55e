package storage

import "testing"

// A recovery point has the last stable offset at the synced end of the log. A committed marker may lie beyond
// that, if only the journal has made it durable.
func TestATransactionIsKnownUntilItsMarkerIsSynced(t *testing.T) {
	l := &Log{producers: NewProducers(), end: 10, synced: 5}
	l.transactions.undecided = []EndedTransaction{{FirstOffset: 0, Marker: 2}, {FirstOffset: 4, Marker: 7}}
	l.SetHighWatermark(10)
	if saved, now := l.LastStable(5), l.LastStable(10); saved != 4 || now != 10 || len(l.transactions.undecided) != 1 {
		t.Fatalf("last stable offsets %d and %d, with %v", saved, now, l.transactions.undecided)
	}
}
