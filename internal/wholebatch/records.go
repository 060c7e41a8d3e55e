package wholebatch

import (
	"cmp"
	"iter"

	"odradek/node/record"
)

// defaultLimit is in bytes.
const defaultLimit = 1 << 30

// Records returns the records of a batch that passed record.Check, and then the error that ends them, if there is one.
// They may take limit bytes of memory (0: 1 GiB). c may be nil; the loop may use it for other batches.
func Records(b record.Batch, c *record.Compressor, limit int) iter.Seq2[record.Record, error] {
	return func(yield func(record.Record, error) bool) {
		all, err := decode(b, record.Budget{Compressor: c, Memory: cmp.Or(limit, defaultLimit)})
		for _, r := range all {
			if !yield(r, nil) {
				return
			}
		}
		if err != nil {
			yield(record.Record{}, err)
		}
	}
}

// decode returns the records before the first error.
func decode(b record.Batch, budget record.Budget) (all []record.Record, err error) {
	for r, err := range record.Read(b, budget) {
		var x record.Record
		if err == nil {
			x, err = r.Record()
		}
		if err != nil {
			return all, err
		}
		all = append(all, x)
	}
	return all, nil
}
