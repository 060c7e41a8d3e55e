package diskio

import "hash/crc32"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Checksum returns the CRC-32C of some bytes.
func Checksum(b []byte) uint32 { return crc32.Checksum(b, castagnoli) }
