package diskio

import (
	"hash/crc32"
	"strings"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Checksum returns the CRC-32C of some bytes.
func Checksum(b []byte) uint32 { return crc32.Checksum(b, castagnoli) }

// IsDamagedID reports whether the text of a UUID differs from the original in one or two characters. Two
// random ids never do. An id with many zero bits in a row is not random.
func IsDamagedID(id, original string) bool {
	const length = 22
	if len(id) != length || len(original) != length || strings.Contains(original, "AAAA") {
		return false
	}
	differences := 0
	for i := range length {
		if id[i] != original[i] {
			differences++
		}
	}
	return differences == 1 || differences == 2
}
