package console

import (
	"fmt"
	"strconv"
	"strings"
)

// Bytes is a size that is written with a unit, such as 1.5 GiB.
type Bytes int64

// byteUnits are the powers of 1024.
var byteUnits = []string{"B", "KiB", "MiB", "GiB", "TiB"}

func (b Bytes) String() string {
	size, unit := float64(b), 0
	for ; size >= 1024 && unit < len(byteUnits)-1; unit++ {
		size /= 1024
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", size), ".0") + " " + byteUnits[unit]
}

// UnmarshalText parses a whole number of bytes, or of a unit: 1000, 50MiB.
func (b *Bytes) UnmarshalText(text []byte) error {
	for unit, name := range byteUnits {
		n, err := strconv.ParseUint(strings.TrimSuffix(string(text), name), 10, 63-10*unit)
		if err == nil {
			*b = Bytes(n << (10 * unit))
			return nil
		}
	}
	return fmt.Errorf("%q is no size: write a whole number with B, KiB, MiB, GiB or TiB, such as 50MiB", text)
}
