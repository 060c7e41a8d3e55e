package world

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"odradek/node/env"
	"odradek/node/meta"
)

// Store is the object store that all nodes share. A request takes effect at one moment after it was sent, whether its
// process still runs or not.
type Store struct {
	// FaultEvery lets one request in this many be slow, fail, lose its response, take effect after its timeout, or
	// carry damaged bytes; 0: none.
	FaultEvery int
	// Outage is the error of all requests whose key has OutagePrefix, or nil. With ErrStoreTimeout they hang.
	Outage       error
	OutagePrefix string
	// IgnoresConditions makes every put succeed, as some gateways do.
	IgnoresConditions bool
	// OnChange is called after an object was written or deleted. Its error is a violation. It may be nil.
	OnChange func(key string) error
	// OnWrite is called when a request to write or delete is sent. Its error is a violation. It may be nil.
	OnWrite func(key string) error
	// Requests counts the requests by their kind.
	Requests map[env.StoreKind]int
	// EverDamaged are the records whose objects were damaged at rest, also if they are intact again.
	EverDamaged []meta.RemoteDamage
	// History is odradek.remote.delete.delay.ms of the nodes; 0 if it is unknown.
	History time.Duration

	w         *World
	objects   map[string][]byte // never changed in place
	intact    map[string][]byte // the contents of the damaged objects, see Damage
	keys      []string          // sorted
	rollbacks int
}

// Errors of the store that end by themselves.
var (
	ErrStoreTimeout     = errors.New("no response in time")
	ErrStoreUnavailable = errors.New("service unavailable")
)

// Object returns the content of an object, which must not be changed.
func (s *Store) Object(key string) (data []byte, exists bool) {
	data, exists = s.objects[key]
	return data, exists
}

// Keys returns the keys with a prefix, sorted. The result is valid until the store changes.
func (s *Store) Keys(prefix string) []string {
	from, _ := slices.BinarySearch(s.keys, prefix)
	to, _ := slices.BinarySearch(s.keys, prefix+"\xff")
	return s.keys[from:to]
}

// Set writes an object, or with nil deletes it, as an operator would.
func (s *Store) Set(key string, data []byte) {
	at, exists := slices.BinarySearch(s.keys, key)
	switch {
	case data == nil && exists:
		s.keys = slices.Delete(s.keys, at, at+1)
		delete(s.objects, key)
	case data != nil && !exists:
		s.keys = slices.Insert(s.keys, at, key)
		fallthrough
	case data != nil:
		s.objects[key] = data
	}
}

// BackUp copies the store. restore replaces its content by the copy, and drops the requests in flight.
func (s *Store) BackUp() (restore func()) {
	objects, intact, keys := maps.Clone(s.objects), maps.Clone(s.intact), slices.Clone(s.keys)
	return func() {
		s.objects, s.intact, s.keys = objects, intact, keys
		s.rollbacks++
	}
}

// storeFault is what goes wrong with one request.
type storeFault int

const (
	noStoreFault storeFault = iota
	slowRequest
	refusedRequest
	lostResponse
	repeatedRequest // by the library, after a lost response
	lateRequest
	damagedBytes
	storeFaults
)

// submit carries out the effect of a machine.
func (s *Store) submit(b *mailbox, op env.Store) {
	w, fault := s.w, noStoreFault
	s.Requests[op.Kind]++
	if op.Timeout <= 0 {
		w.fail("a request to the store has no timeout: %v %s", op.Kind, op.Key)
	}
	isWrite := op.Kind == env.PutObject || op.Kind == env.DeleteObject
	if isWrite && s.OnWrite != nil && w.violation == nil {
		w.violation = s.OnWrite(op.Key)
	}
	if s.FaultEvery > 0 && w.Rand.IntN(s.FaultEvery) == 0 {
		fault = 1 + storeFault(w.Rand.IntN(int(storeFaults-1)))
	}
	respond := func(after time.Duration, done env.StoreDone) {
		done.Task = op.Task
		w.After(after, func() { b.post(&done) })
	}
	there, back := w.RandomDuration(0, 2*time.Millisecond), w.RandomDuration(0, 2*time.Millisecond)
	stall := b.process.node.triggerAtStore(&op)
	if stall > 0 {
		fault = noStoreFault
	}
	isOut := s.Outage != nil && strings.HasPrefix(op.Key, s.OutagePrefix)
	switch {
	case isOut && s.Outage == ErrStoreTimeout:
		respond(op.Timeout, env.StoreDone{Err: s.Outage})
		return
	case isOut:
		respond(back, env.StoreDone{Err: s.Outage})
		return
	case fault == refusedRequest:
		respond(back, env.StoreDone{Err: ErrStoreUnavailable})
		return
	case stall > 0 && stall+there+back >= op.Timeout:
		there, fault = stall, lateRequest
		respond(op.Timeout, env.StoreDone{Err: ErrStoreTimeout})
	case stall > 0 && w.Rand.IntN(2) == 0:
		there += stall
	case stall > 0:
		back += stall
	case fault == slowRequest:
		there, back = w.RandomDuration(0, op.Timeout/2), w.RandomDuration(0, op.Timeout/2)
	case fault == lateRequest:
		there = w.RandomDuration(op.Timeout, op.Timeout+2*time.Second)
		respond(op.Timeout, env.StoreDone{Err: ErrStoreTimeout})
	}
	rollbacks := s.rollbacks
	w.After(there, func() {
		if rollbacks != s.rollbacks {
			return
		}
		done := s.applyWith(fault, &op)
		if fault != lateRequest {
			respond(back, done)
		}
	})
}

// applyWith lets a request take effect. Only objects in a directory are stored with damage: the head cannot be read
// back before it counts.
func (s *Store) applyWith(fault storeFault, op *env.Store) env.StoreDone {
	if fault == damagedBytes && strings.Contains(op.Key, "/") {
		op.Data = s.damage(op.Data)
	}
	done := s.apply(op)
	switch fault {
	case lostResponse:
		return env.StoreDone{Err: ErrStoreUnavailable}
	case repeatedRequest:
		return s.apply(op)
	case damagedBytes:
		done.Data = s.damage(done.Data)
	}
	return done
}

// damage returns a copy that is cut short, or has a flipped bit.
func (s *Store) damage(data []byte) []byte {
	if len(data) == 0 {
		return data
	}
	data, at := slices.Clone(data), s.w.Rand.IntN(len(data))
	if s.w.Rand.IntN(4) == 0 {
		return data[:at]
	}
	data[at] ^= 1 << s.w.Rand.IntN(8)
	return data
}

func (s *Store) apply(op *env.Store) (done env.StoreDone) {
	data, exists := s.objects[op.Key]
	etag := func() string { return fmt.Sprintf("%d-%x", len(data), checksum(data)) }
	switch op.Kind {
	case env.GetObject:
		if !exists {
			return env.StoreDone{Err: env.ErrNoObject}
		}
		if op.Len == 0 {
			return env.StoreDone{Data: slices.Clone(data), ETag: etag()}
		}
		from := min(int(op.Off), len(data))
		done.Data = slices.Clone(data[from:min(from+op.Len, len(data))])
	case env.PutObject:
		holds := (!exists && op.ETag == "") || (exists && op.ETag == etag())
		if !holds && !s.IgnoresConditions {
			return env.StoreDone{Err: env.ErrCondition}
		}
		s.change(op.Key, append([]byte{}, op.Data...))
	case env.DeleteObject:
		s.change(op.Key, nil)
	default:
		done.Names = s.list(op)
		for _, name := range done.Names {
			done.Sizes = append(done.Sizes, int64(len(s.objects[op.Key+name])))
		}
	}
	return done
}

func (s *Store) change(key string, data []byte) {
	s.Set(key, data)
	delete(s.intact, key)
	if s.OnChange != nil && s.w.violation == nil {
		s.w.violation = s.OnChange(key)
	}
}

func (s *Store) list(op *env.Store) (names []string) {
	for _, key := range s.Keys(op.Key) {
		name := key[len(op.Key):]
		dir, _, isInDir := strings.Cut(name, "/")
		switch {
		case op.Kind == env.ListPrefixes && isInDir:
			names = append(names, dir)
		case op.Kind == env.ListObjects && name > op.After && len(names) < op.Len:
			names = append(names, name)
		}
	}
	return slices.Compact(names)
}
