package record

import (
	"cmp"
	"slices"
)

// Index knows where the records of a batch are, so that the cost of an excerpt depends only on its own size. It keeps
// the records of a compressed batch decompressed.
type Index struct {
	source  Batch
	records []byte
	places  []place // ascending
}

// place is where a record ends in Index.records. It begins where the previous one ends.
type place struct {
	offsetDelta, end int32
}

const placeMemory = 8

// NewIndex reads a batch that passed Check. It returns ErrOverBudget if the index needs more than the budget's memory.
func NewIndex(b Batch, budget Budget) (*Index, error) {
	left := int64(budget.Memory) - placeMemory*int64(b.Count())
	if left < 0 {
		return nil, ErrOverBudget
	}
	x := &Index{source: b, places: make([]place, 0, b.Count())}
	keep := func(piece []byte) error {
		x.records = append(x.records, piece...)
		return nil
	}
	previous := b.BaseOffset() - 1
	for r, err := range Read(b, budget) {
		switch {
		case err != nil:
			return nil, err
		case r.Offset <= previous || r.Offset > b.LastOffset():
			return nil, errDelta
		case b.Codec() == None:
			x.records = b[HeaderSize:min(HeaderSize+r.end, int64(len(b)))]
		case int64(len(x.records)+r.Remaining()) > left:
			return nil, ErrOverBudget
		default:
			x.records = r.appendHead(x.records, 0)
			r.stream(r.Remaining(), keep) // the next iteration has its error
		}
		previous = r.Offset
		x.places = append(x.places, place{int32(r.Offset - b.BaseOffset()), int32(len(x.records))})
	}
	return x, nil
}

// Bytes returns the memory that the index takes beside its batch.
func (x *Index) Bytes() int {
	if x.source.Codec() == None {
		return placeMemory * len(x.places)
	}
	return placeMemory*len(x.places) + cap(x.records)
}

// find returns the records with the offsets of a range, and their number.
func (x *Index) find(r Range) (records []byte, count int) {
	search := func(offset int64) (i int, at int32) {
		i, _ = slices.BinarySearchFunc(x.places, offset-x.source.BaseOffset(),
			func(p place, delta int64) int { return cmp.Compare(int64(p.offsetDelta), delta) })
		if i > 0 {
			at = x.places[i-1].end
		}
		return i, at
	}
	first, begin := search(r.From)
	last, end := search(r.To)
	return x.records[begin:end], last - first
}

// Excerpt returns the batch with only the records of some ascending ranges, without compression. As after compaction,
// it covers the same offsets, and its timestamps and producer stay the same. It returns nil if the excerpt would have
// no records, or more than maxBytes.
func (x *Index) Excerpt(ranges []Range, maxBytes int) Batch {
	size, total := HeaderSize, 0
	for _, r := range ranges {
		records, count := x.find(r)
		size, total = size+len(records), total+count
	}
	if total == 0 || size > maxBytes {
		return nil
	}
	b := append(make(Batch, 0, size), x.source[:HeaderSize]...)
	for _, r := range ranges {
		records, _ := x.find(r)
		b = append(b, records...)
	}
	be.PutUint32(b[atCount:], uint32(total))
	return sealBatch(b, None)
}
