package host

import (
	"fmt"
	"sync"
	"time"

	"odradek/node/env"
)

// rareLogInterval is the time between two messages of a rareLog.
const rareLogInterval = 10 * time.Second

// rareLog logs messages about something that may happen many times a second. It drops those that
// follow another one within rareLogInterval, except for a burst.
type rareLog struct {
	log   func(env.Level, string)
	burst int // further messages in each interval

	mu   sync.Mutex
	next time.Time
	left int // of burst
}

func (r *rareLog) printf(level env.Level, format string, args ...any) {
	now := time.Now()
	r.mu.Lock()
	due := !now.Before(r.next)
	if due {
		r.next, r.left = now.Add(rareLogInterval), r.burst
	} else if r.left > 0 {
		due = true
		r.left--
	}
	r.mu.Unlock()
	if due && r.log != nil {
		r.log(level, fmt.Sprintf(format, args...))
	}
}
