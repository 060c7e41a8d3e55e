package torture

import (
	"errors"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestTheLastRecordOfEachKeyMustSurvive(t *testing.T) {
	update := func(offset int64) *kgo.Record {
		return &kgo.Record{Key: []byte("k"), Offset: offset, Value: fmt.Appendf(nil, "%d %s", offset, padding)}
	}
	tombstone := func(offset int64) *kgo.Record {
		return &kgo.Record{Key: []byte("k"), Offset: offset, Headers: []kgo.RecordHeader{{Value: update(offset).Value}}}
	}
	type records = []*kgo.Record
	for name, c := range map[string]struct {
		acknowledged, unknown, read records
		isLost                      bool
	}{
		"replaced":             {records{update(1), update(2)}, nil, records{update(2)}, false},
		"deleted":              {records{update(1), tombstone(2)}, nil, nil, false},
		"possibly deleted":     {records{update(1)}, records{tombstone(2)}, nil, false},
		"possibly replaced":    {records{update(1)}, records{update(2)}, records{update(2)}, false},
		"removed":              {records{update(1)}, records{update(2)}, nil, true},
		"the old value stays":  {records{update(2), update(1)}, nil, records{update(1)}, true},
		"a deleted key exists": {records{update(1), tombstone(2)}, nil, records{update(1)}, true},
	} {
		x := newTable()
		for _, r := range c.acknowledged {
			x.addWritten(r, nil)
		}
		for _, r := range c.unknown {
			x.addWritten(r, errors.New("timeout"))
		}
		for _, r := range c.read {
			x.addRead(r)
		}
		if found := x.check("t"); (len(found) > 0) != c.isLost {
			t.Errorf("%s: %v", name, found)
		}
	}
}
