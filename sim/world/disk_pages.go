package world

import "math/rand/v2"

// maxMixedPages limits the work of mixPages: a larger range gets larger pages.
const maxMixedPages = 256

// mixPages returns what a power cut leaves of the changes of a file if the kernel has written its pages and its size
// at different times, as ext4 and XFS do. size is the durable one.
//
//	synced            Z Z | Z . | . . | . .
//	write             Z a | a a | a a | a .
//	truncate          Z . | . . | . . | . .     the rest of its page becomes zeros
//	after a power cut Z . | Z . | a a           each page from another moment, and the size from the middle of the write
//
// Pages are as small as one byte, because the files of the simulator are small.
func mixPages(rng *rand.Rand, changes []change, size int64) (kept []change) {
	from, to, sizes := size, size, []int64{size} // sizes has that of each moment
	for _, c := range changes {
		end := c.off + int64(len(c.data))
		if c.data == nil || end > size {
			size = end
		}
		from, to, sizes = min(from, c.off), max(to, end), append(sizes, size)
	}
	pageBytes := max(OneOf[int64](rng, 1, 2, 16, 128, 512, 4096), (to-from)/maxMixedPages)
	for start := from - from%pageBytes; start < to; start += pageBytes {
		for _, c := range changes[:rng.IntN(len(sizes))] {
			kept = c.appendPart(kept, start, start+pageBytes)
		}
	}
	moment := rng.IntN(len(sizes))
	size = sizes[moment]
	if moment < len(changes) && changes[moment].data != nil && rng.IntN(2) == 0 {
		size += rng.Int64N(sizes[moment+1] - size + 1)
	}
	return append(kept, change{off: size})
}

// appendPart appends the part of a change that is within a range of the file. That of a truncation writes zeros.
func (c change) appendPart(all []change, from, to int64) []change {
	from = max(from, c.off)
	if c.data != nil {
		to = min(to, c.off+int64(len(c.data)))
	}
	switch {
	case from >= to:
		return all
	case c.data == nil:
		return append(all, change{from, make([]byte, to-from)})
	}
	return append(all, change{from, c.data[from-c.off : to-c.off]})
}
