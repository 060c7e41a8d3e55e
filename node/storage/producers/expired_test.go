package producers

import "testing"

// Every third producer of two blocks of ids has expired.
func TestExpiredProducersAreRememberedInBoundedSpace(t *testing.T) {
	p := New()
	var ids []int64
	for id := int64(0); id < 600; id += 3 {
		ids = append(ids, id, 1000+id)
		p.getOrCreate(id)
		p.getOrCreate(1000 + id)
		p.Expire(1, 1, &Transactions{}, 0)
	}
	loaded, err := Decode(p.Encode(nil))
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []*State{p, loaded, p.Before(0)} {
		if x.Len() != 0 || x.IsEmpty() || len(x.expired) > maxExpiredRanges {
			t.Fatalf("%d producers and %d ranges are left", x.Len(), len(x.expired))
		}
		for _, id := range ids {
			if !x.MayHaveExpired(id) {
				t.Errorf("producer %d is not remembered", id)
			}
		}
		if x.MayHaveExpired(600) || x.MayHaveExpired(1600) {
			t.Errorf("the next id of a block counts as expired: %v", x.expired)
		}
	}
}
