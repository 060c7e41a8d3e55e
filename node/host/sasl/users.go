package sasl

import (
	"sync"

	"odradek/node/env"
)

// Users are the SCRAM credentials of a node. The zero value has none. It may be used concurrently.
type Users struct {
	mu  sync.RWMutex
	all map[userKey]env.Credential
}

type userKey struct {
	user      string
	mechanism int8
}

// Set applies a change as a whole.
func (u *Users) Set(change env.SetCredentials) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if change.ReplaceAll || u.all == nil {
		u.all = map[userKey]env.Credential{}
	}
	for _, c := range change.Credentials {
		if key := (userKey{c.User, c.Mechanism}); c.Iterations > 0 {
			u.all[key] = c
		} else {
			delete(u.all, key)
		}
	}
}

func (u *Users) find(user string, mechanism int8) (c env.Credential, exists bool) {
	u.mu.RLock()
	defer u.mu.RUnlock()
	c, exists = u.all[userKey{user, mechanism}]
	return c, exists
}
