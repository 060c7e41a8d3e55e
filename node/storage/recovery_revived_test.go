package storage_test

import (
	"fmt"
	"testing"
)

// Found by the default seeds: a full disk, a failed sync and a power cut, one after the other.
func TestARevivedSegmentHidesNoRecords(t *testing.T) {
	if n := lostToRevivedSegment(t); n != 0 {
		t.Fatalf("%d durable records are lost", n)
	}
}

func lostToRevivedSegment(t *testing.T) int64 {
	d := newPlainDriver(t, 5)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 3)
	must(t, d.closeCleanly())
	point := d.log.End()
	d.fill(t, 3)
	end := d.log.Durable()
	d.powerCut()
	d.overwrite(t, fmt.Sprintf("%020d.log", point), nil)
	_, err := d.openOnce()
	must(t, err)
	return end - d.log.End()
}
