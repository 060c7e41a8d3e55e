package storage

import (
	_ "crypto/rand"  // want determinism: "crypto/rand"
	_ "hash/maphash" // want determinism: "hash/maphash"
	_ "net"          // want determinism: "net"
	_ "net/http"     // want determinism: "net/http"
	_ "net/netip"
	_ "os/signal"   // want determinism: "os/signal"
	_ "sync"        // want determinism: "sync"
	_ "sync/atomic" // want determinism: "sync/atomic"

	_ "golang.org/x/sys/unix" // want determinism: "golang.org/x/sys/unix"
)
