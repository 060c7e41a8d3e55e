package oauth

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// minFetchInterval limits the requests that clients can cause with unknown key ids.
const minFetchInterval = 10 * time.Second

// keySet is a cache of the identity provider's public keys (JWKS, RFC 7517). While the provider is
// unreachable, the previous keys stay in use.
type keySet struct {
	from    *endpoint
	maxAge  time.Duration
	warn    func(string)
	current atomic.Pointer[fetchedKeys]

	fetching  sync.Mutex
	lastFetch time.Time // successful or not
}

type fetchedKeys struct {
	keys   []jose.JSONWebKey
	expiry time.Time
}

// find returns the keys with an id, or all keys for the id "".
func (k *keySet) find(id string, now time.Time) []jose.JSONWebKey {
	cached := k.current.Load()
	if keys := cached.withID(id); len(keys) > 0 && now.Before(cached.expiry) {
		return keys
	}
	k.fetching.Lock()
	defer k.fetching.Unlock()
	if now.Sub(k.lastFetch) >= min(minFetchInterval, k.maxAge) {
		if err := k.fetch(now); err != nil {
			k.warn(fmt.Sprintf("%v. The previous keys stay in use", err))
		}
	}
	return k.current.Load().withID(id)
}

func (f *fetchedKeys) withID(id string) (found []jose.JSONWebKey) {
	for _, key := range f.keys {
		if id == "" || key.KeyID == id {
			found = append(found, key)
		}
	}
	return found
}

// retryInterval is the time after a failed fetch for which logins with known keys do not wait for another.
const retryInterval = time.Minute

func (k *keySet) fetch(now time.Time) error {
	k.lastFetch = now
	keys, err := k.read()
	if err != nil {
		k.current.Store(&fetchedKeys{k.current.Load().keys, now.Add(min(retryInterval, k.maxAge))})
		return fmt.Errorf("cannot read %s: %w", jwksKey, err)
	}
	k.current.Store(&fetchedKeys{keys, now.Add(k.maxAge)})
	return nil
}

// read returns the keys for signatures. Keys of unknown types are skipped (RFC 7517, section 5).
func (k *keySet) read() (keys []jose.JSONWebKey, _ error) {
	data, err := k.from.read(context.Background(), http.MethodGet, http.Header{}, nil)
	if err != nil {
		return nil, err
	}
	var set struct{ Keys []json.RawMessage }
	if json.Unmarshal(data, &set) != nil || set.Keys == nil {
		return nil, errors.New("it is not a JSON Web Key Set")
	}
	for _, text := range set.Keys {
		var key jose.JSONWebKey
		if key.UnmarshalJSON(text) == nil && key.Use != "enc" {
			keys = append(keys, key.Public())
		}
	}
	return keys, nil
}
