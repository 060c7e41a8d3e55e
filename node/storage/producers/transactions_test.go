package producers

import "testing"

// A recovery point has the last stable offset at the synced end of the log. A committed marker may lie beyond
// that, if only the journal has made it durable.
func TestATransactionIsKnownUntilItsMarkerIsSynced(t *testing.T) {
	x := Transactions{undecided: []EndedTransaction{{FirstOffset: 0, Marker: 2}, {FirstOffset: 4, Marker: 7}}}
	x.ForgetDecided(10, 5)
	saved, now := x.FirstUnstable(New(), 5), x.FirstUnstable(New(), 10)
	if saved != 4 || now != 10 || len(x.undecided) != 1 {
		t.Fatalf("last stable offsets %d and %d, with %v", saved, now, x.undecided)
	}
}
