// Package env knows no client.
package env

import (
	"broken/node/config" // want import: the interfaces to clock
	"os"                 // want determinism: "os"
	"time"
)

// Time is a time.
type Time int64

// Now is banned.
func Now() Time {
	_ = config.Name
	_ = os.Args
	return Time(time.Now().UnixNano()) // want determinism: time.Now
}
