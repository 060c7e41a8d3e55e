package replicas

import (
	"testing"
	"time"
)

func TestATransactionIsReportedOnceADay(t *testing.T) {
	const limit = 20 * time.Minute
	var o transactionAge
	reports := map[int64]int{}
	for minute := range 3 * 24 * 60 {
		// a new transaction every minute
		now, first, end := time.Duration(minute)*time.Minute, int64(minute), int64(minute+1)
		switch {
		case minute >= 2*24*60: // another one hangs
			first = 2000
		case minute >= 10:
			first = 10
		}
		o.update(now, first, end)
		if o.isLate(now, first, limit) && o.shouldReport(now, first) {
			reports[first]++
			if reports[first] == 1 && minute != int(first)+21 && first == 10 {
				t.Errorf("the transaction at %d is reported after %d minutes", first, minute)
			}
		}
	}
	if len(reports) != 2 || reports[10] != 2 || reports[2000] != 1 {
		t.Errorf("reports by first offset: %v", reports)
	}
}

func TestATruncationMakesNoTransactionLate(t *testing.T) {
	var o transactionAge
	o.update(0, 20, 20)
	for minute := time.Minute; minute < time.Hour; minute += time.Minute {
		o.update(minute, 10, 10)
		if o.isLate(minute, 10, 20*time.Minute) {
			t.Fatalf("late after %v, although no transaction is open", minute)
		}
	}
}
