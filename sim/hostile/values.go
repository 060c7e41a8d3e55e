package hostile

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
)

// ForgedLine is a line that hostile strings try to write into the log of a node.
const ForgedLine = "\nlevel=ERROR forged"

// oddStrings are short strings with a special meaning in a file system, a log, a pattern or a number.
var oddStrings = []string{
	"", " ", ".", "..", "/", "../..", "*", "-", "-1", "0", "1", "a,b", "a:b", "a=b", "%s%n", "<default>", "User:",
	"User:*", "\x00", "\xff\xfe", "\x1b[2J", "\r", `"`, `\`, ForgedLine, "(", "(a*)*b", "((a{30}){30}){30}",
	"__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata",
}

// longStringUnits are repeated to make a long string. Some are patterns that are expensive to compile or match.
var longStringUnits = []string{"a", "a", "a", "a.", "1", ",", "\xff", "ä", "a{1000}", "(a|b)*", `\pL`, "(", "1:1,"}

// stringLengths are at the limits of topic names, file names and lengths of 16 bits.
var stringLengths = []int{249, 250, 255, 256, 4096, 32_700, 32_766, 32_767, 32_767, 32_767, 32_768, 65_535, 65_536}

// configValues are values for configs of all types.
var configValues = []string{
	"-1", "0", "1", "14", "1000", "1048576", "2147483647", "9223372036854775807", "-9223372036854775808", "0.5", "NaN",
	"true", "false", "", "*", "compact", "compact,delete", "zstd", "gzip", "LogAppendTime",
}

func pick[T any](rng *rand.Rand, from []T) T { return from[rng.IntN(len(from))] }

// drawCount returns a number from 1 to limit. All orders of magnitude are equally likely.
func drawCount(rng *rand.Rand, limit int) int {
	bits := 1
	for 1<<bits <= limit {
		bits++
	}
	low := 1 << rng.IntN(bits)
	return max(1, min(limit, low+rng.IntN(low)))
}

// oddNumber returns a number of some bits that is at a limit, or next to a valid one.
func oddNumber(rng *rand.Rand, valid int64, bits int) int64 {
	largest := int64(math.MaxInt64) >> (64 - bits)
	switch rng.IntN(6) {
	case 0:
		return valid + pick(rng, []int64{-1, 1})
	case 1, 2:
		return rng.Int64N(14) - 7
	case 3:
		return pick(rng, []int64{1, -1})<<pick(rng, []int{7, 15, 16, 31, 32, 53, 62}) - rng.Int64N(2)
	}
	return pick(rng, []int64{largest, largest, largest - 1, -largest - 1, -largest - 1, -largest})
}

// oddString returns a string that is long, reserved or odd. A long one begins with the valid one, so that
// a permission for a prefix covers it.
func (g *Generator) oddString(valid string) string {
	switch g.rng.IntN(10) {
	case 0, 1:
		return pick(g.rng, oddStrings)
	case 2:
		return valid + pick(g.rng, oddStrings)
	case 3, 4:
		return pick(g.rng, slices.Concat(g.options.Reserved, []string{victim, victim}))
	case 5:
		return padString(valid, pick(g.rng, longStringUnits), drawCount(g.rng, g.options.MaxBytes))
	}
	return padString(valid, pick(g.rng, longStringUnits), pick(g.rng, stringLengths))
}

// padString returns a string of a length: the start, whole units, and letters.
func padString(start, unit string, length int) string {
	start = start[:min(len(start), length)]
	start += strings.Repeat(unit, (length-len(start))/len(unit))
	return start + strings.Repeat("a", length-len(start))
}

// oddBytes returns bytes that are missing, cut, long or damaged.
func (g *Generator) oddBytes(valid []byte) []byte {
	switch g.rng.IntN(5) {
	case 0:
		return pick(g.rng, [][]byte{nil, {}})
	case 1:
		return valid[:g.rng.IntN(len(valid)+1)]
	case 2:
		return slices.Concat(valid, make([]byte, drawCount(g.rng, g.options.MaxBytes)))
	}
	return overwrite(g.rng, slices.Clone(valid))
}

// overwrite writes an odd number into a random place of b, and returns b.
func overwrite(rng *rand.Rand, b []byte) []byte {
	size := min(pick(rng, []int{1, 2, 4, 8}), len(b))
	if size > 0 {
		putNumber(b[rng.IntN(len(b)-size+1):][:size], oddNumber(rng, 0, 8*size))
	}
	return b
}

// putNumber fills b with a number in big-endian order.
func putNumber(b []byte, n int64) {
	for i := range slices.Backward(b) {
		b[i] = byte(n)
		n >>= 8
	}
}
