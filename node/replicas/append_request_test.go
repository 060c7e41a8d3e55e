package replicas

import (
	"testing"

	"odradek/node/record"
)

func TestInvalidRecordsAreLimitedForTheWholeRequest(t *testing.T) {
	const partitions = 5
	s := newAppendOrder(partitions)
	var results []AppendResult
	j := &AppendJob{s: s.Set, left: partitions, caller: appendFunc(func(all []AppendResult) { results = all })}
	j.request.Parts = make([]AppendPart, partitions)
	j.allocateResults(partitions)
	for i := range partitions {
		j.finishPart(i, &record.ProduceError{Code: 87, Records: make([]record.RecordError, 600)})
	}
	for i, want := range []int{600, 400, 1, 1, 1} {
		if got := len(results[i].Records); got != want {
			t.Errorf("partition %d lists %d records, want %d", i, got, want)
		}
	}
}

func TestARequestThatHasTimedOutKeepsNoRecords(t *testing.T) {
	s := newAppendOrder(1)
	s.produce("long", 0, batchOfZeros(t, 16<<20))
	timeout, _ := s.Timers.Pop(minProduceTimeout)
	timeout.Fired()
	if kept := timeout.(*AppendJob).request.Parts[0].Records; kept != nil {
		t.Errorf("the queue of validations keeps %d bytes", len(kept))
	}
	s.run()
}
