package access

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// Set is the ACLs of a cluster, indexed for decisions.
//
// Invariant: each entry is in byID, byACL, byPrincipal and the tree of its resource type.
type Set struct {
	byID        map[env.UUID]*Entry
	byACL       map[ACL]*Entry
	byPrincipal entryLists[string]
	trees       [lastResourceType + 1]patternTree
}

// Entry is an ACL in a Set. It is read-only.
type Entry struct {
	ACL
	ID      env.UUID
	network netip.Prefix // valid if Host is a range
}

// matchesClient reports whether the ACL is about a client's principal and address.
func (e *Entry) matchesClient(from *wire.Sender) bool {
	switch {
	case e.Principal != from.Principal && e.Principal != wildcardPrincipal:
		return false
	case !e.network.IsValid():
		return e.Host == wildcard || e.Host == from.Host
	}
	addr, err := netip.ParseAddr(from.Host)
	return err == nil && e.network.Contains(addr)
}

// NewSet returns an empty set.
func NewSet() *Set {
	return &Set{byID: map[env.UUID]*Entry{}, byACL: map[ACL]*Entry{}, byPrincipal: entryLists[string]{}}
}

// Len returns the number of ACLs.
func (s *Set) Len() int { return len(s.byID) }

// Get returns the entry with an id, or nil.
func (s *Set) Get(id env.UUID) *Entry { return s.byID[id] }

// Has reports whether the set has an ACL.
func (s *Set) Has(a ACL) bool { return s.byACL[a] != nil }

// Add adds an ACL. It returns false if the set has it or its id, or if its resource type is unknown.
func (s *Set) Add(id env.UUID, a ACL) bool {
	if s.byID[id] != nil || s.Has(a) || a.Type < 0 || a.Type > lastResourceType {
		return false
	}
	e := &Entry{ACL: a, ID: id}
	e.network, _ = netip.ParsePrefix(a.Host) // other hosts are compared as text
	if others := s.byPrincipal[e.Principal]; len(others) > 0 {
		e.Principal = others[0].Principal // one copy, which stays in the processor's cache
	}
	s.byID[id], s.byACL[e.ACL] = e, e
	s.byPrincipal.add(e.Principal, e)
	s.trees[a.Type].add(e)
	return true
}

// Remove removes the ACL with an id. It returns false if there is none.
func (s *Set) Remove(id env.UUID) bool {
	e := s.byID[id]
	if e == nil {
		return false
	}
	delete(s.byID, id)
	delete(s.byACL, e.ACL)
	s.byPrincipal.remove(e.Principal, e)
	s.trees[e.Type].remove(e)
	return true
}

// All returns all entries, sorted by their patterns.
func (s *Set) All() (all []*Entry) {
	for _, a := range slices.SortedFunc(maps.Keys(s.byACL), compareACLs) {
		all = append(all, s.byACL[a])
	}
	return all
}

// OnlyWriter returns the principal that the ACLs allow to write a topic, or "" if there are none or several. Only the
// narrowest pattern that allows a principal counts, because wide ones are for tools such as a replicator.
func (s *Set) OnlyWriter(topic string) (principal string) {
	s.trees[kmsg.ACLResourceTypeTopic].visit(topic, true, func(entries *patternEntries) {
		only := ""
		for _, e := range entries.all {
			switch {
			case e.Permission != allow || !e.covers(kmsg.ACLOperationWrite):
			case e.Principal == wildcardPrincipal || (only != "" && only != e.Principal):
				principal = ""
				return
			default:
				only, principal = e.Principal, e.Principal
			}
		}
	})
	return principal
}
