// Package env reads the clock.
package env

import "time"

// Time is a time.
type Time int64

// Now is banned.
func Now() Time {
	return Time(time.Now().UnixNano()) // want determinism: time.Now
}

// The guide is docs/moved.md. // want link: does not exist
