//go:build plan9 && interop

package storage

import "time"

func elsewhere() { time.Sleep(1) } // want determinism: time.Sleep
