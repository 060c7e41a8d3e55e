//go:build plan9 && mutants

package storage

import (
	_ "net" // want determinism: "net"
	"time"
)

func elsewhere() { time.Sleep(1) } // want determinism: time.Sleep
