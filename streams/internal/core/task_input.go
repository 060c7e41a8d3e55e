package core

// maxBatches is the number of unprocessed batches at which an input is paused.
const maxBatches = 2

// input is a partition that a task processes.
//
// Invariant: committed <= position() <= fetched; no batch is empty.
type input struct {
	source    *Source
	partition Partition
	batches   [][]Record
	committed int64
	fetched   int64 // the next offset that the client returns
	end       int64 // as last reported by the broker
	purged    int64
	paused    bool
}

// position returns the offset of the next record to process.
func (in *input) position() int64 {
	if len(in.batches) == 0 {
		return in.fetched
	}
	return in.first().Offset
}

func (in *input) first() *Record { return &in.batches[0][0] }

func (in *input) take() *Record {
	r := in.first()
	if in.batches[0] = in.batches[0][1:]; len(in.batches[0]) == 0 {
		in.batches[0], in.batches = nil, in.batches[1:]
	}
	return r
}

// enqueue adds fetched records to an input.
func (t *Task) enqueue(in *input, b Batch) {
	in.fetched, in.end = max(in.fetched, b.Next), b.End
	if len(b.Records) == 0 {
		return
	}
	defer t.stopOnPanic()
	t.Operator, t.Origin = in.source.Readers[0].Operator, Origin{b.From.Topic, &b.Records[0]}
	t.stop(in.source.checkPartitioner(b, t.spec.Stage.Partitions))
	for i := 0; i < len(b.Records) && in.source.Time != nil; i++ {
		t.Origin.Record = &b.Records[i]
		b.Records[i].Time = in.source.Time(&b.Records[i])
	}
	in.batches = append(in.batches, b.Records)
}

// nextInput returns the input with the oldest record. It returns nil if there is none, or if the
// broker has records for an empty input: they may be older.
func (t *Task) nextInput() (oldest *input) {
	for _, in := range t.inputs {
		if len(in.batches) == 0 {
			if in.fetched < in.end {
				return nil
			}
		} else if oldest == nil || in.isBefore(oldest) {
			oldest = in
		}
	}
	return oldest
}

func (in *input) isBefore(other *input) bool {
	a, b := in.first().Time, other.first().Time
	return a < b || a == b && in.source.WinsTies && !other.source.WinsTies
}

func (in *input) setPaused(c Client, paused bool) {
	if in.paused != paused {
		in.paused = paused
		c.SetPaused(in.partition, paused)
	}
}
