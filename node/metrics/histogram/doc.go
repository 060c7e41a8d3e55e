// Package histogram counts durations in buckets whose width grows with the value, so that the
// relative error of every quantile is the same. With 128 buckets for each power of two:
//
//	values 0 to 127: one bucket for each nanosecond
//	each power of two above: 128 buckets of equal width
//	        128..255 in steps of 1, 256..511 in steps of 2, 512..1023 in steps of 4, ...
//
// There are two sizes: Coarse for the metrics of a node, and Fine for benchmarks. Neither allocates.
package histogram
