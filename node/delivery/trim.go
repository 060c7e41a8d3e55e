package delivery

// A consumer may acquire a few records of a large batch. It then gets an excerpt with only these, if that is much
// smaller. The excerpt has a new checksum. It cannot hide damage, because replicas.ReadBatches has verified the stored
// one.

import (
	"cmp"
	"errors"
	"slices"
	"sort"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/share"
	"odradek/node/storage/diskio"
)

const (
	minTrimmedBytes = 512      // that an excerpt has to save
	maxIndexBytes   = 16 << 20 // of one batch. A visit that has indexed as many sends further batches as they are
)

// acquiredIn returns the ranges that overlap a batch, and the number of their offsets in it.
func acquiredIn(b record.Batch, all []share.Range) (ranges []share.Range, count int64) {
	all = all[sort.Search(len(all), func(i int) bool { return all[i].Last >= b.BaseOffset() }):]
	ranges = all[:sort.Search(len(all), func(i int) bool { return all[i].First > b.LastOffset() })]
	for _, r := range ranges {
		count += min(r.Last, b.LastOffset()) - max(r.First, b.BaseOffset()) + 1
	}
	return ranges, count
}

// maxExcerpt returns the size up to which an excerpt replaces its batch.
func (v *visit) maxExcerpt(b record.Batch) int {
	return min(len(b)/2, len(b)-cmp.Or(v.all.Out.Knobs.ShareTrimBytes, minTrimmedBytes))
}

// mayTrim reports whether it is worth looking into a batch of the current partition.
func (v *visit) mayTrim(b record.Batch) bool {
	if v.maxExcerpt(b) <= record.HeaderSize {
		return false
	}
	_, count := acquiredIn(b, v.current.Ranges)
	return 2*count <= b.NextOffset()-b.BaseOffset()
}

// trim replaces batches of the current partition by excerpts, and goes on with the next partition.
func (v *visit) trim(l *leader) {
	v.all.Start(func(t *env.Task) error {
		r := &v.current
		r.isTrimmed = true
		for i, b := range r.Batches {
			if !v.mayTrim(b) || l.scope.HasEnded() {
				continue
			}
			index, err := v.indexOf(t, l, b)
			if err != nil {
				return err
			}
			if excerpt := v.excerptOf(b, index); excerpt != nil {
				r.Batches[i] = excerpt
			}
		}
		return nil
	}, func(error) {
		if l.scope.HasEnded() {
			v.current.Delivery = share.Delivery{} // its locks have ended
		}
		v.endPartition()
		v.proceed()
	})
}

// excerptOf returns the acquired records of a batch, or nil if the batch is sent as it is.
func (v *visit) excerptOf(b record.Batch, index *record.Index) record.Batch {
	if index == nil {
		return nil
	}
	acquired, _ := acquiredIn(b, v.current.Ranges)
	ranges := slices.Grow([]record.Range(nil), len(acquired))
	for _, r := range acquired {
		ranges = append(ranges, record.Range{From: r.First, To: r.Last + 1})
	}
	return index.Excerpt(ranges, v.maxExcerpt(b))
}

// indexOf returns the index of a batch, or nil if it has none. The cache keeps either result with the batch.
func (v *visit) indexOf(t *env.Task, l *leader, b record.Batch) (*record.Index, error) {
	c := &l.reader.cache
	index, isKnown := c.index(b)
	if isKnown || v.indexed >= maxIndexBytes {
		return index, nil
	}
	err := v.all.replicas.Pacer().Run(t, len(b), l.scope.HasEnded, func(z *record.Compressor) (err error) {
		index, isKnown = c.index(b) // another visit may have been faster
		if !isKnown {
			index, err = record.NewIndex(b, record.Budget{Compressor: z, Memory: maxIndexBytes})
		}
		return err
	})
	switch {
	case errors.Is(err, env.ErrCancelled), errors.Is(err, diskio.ErrBusy):
		return nil, err
	case err != nil:
		v.indexed += maxIndexBytes
	case !isKnown:
		v.indexed += index.Bytes()
	}
	c.addIndex(&v.all.memory, b, index, v.all.maxBatchBytes())
	return index, nil
}
