package access

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// maxUnindexed is the number of entries that are searched faster than looked up.
const maxUnindexed = 8

// patternEntries are the ACLs that have the same pattern.
type patternEntries struct {
	all   []*Entry
	index *clientIndex // nil, or it has all entries
}

// clientKey is the principal and the host of an entry. A range counts as the wildcard.
type clientKey struct{ principal, host string }

func (e *Entry) clientKey() clientKey {
	if e.network.IsValid() {
		return clientKey{e.Principal, wildcard}
	}
	return clientKey{e.Principal, e.Host}
}

func (p *patternEntries) add(e *Entry) {
	p.all = append(p.all, e)
	if p.index != nil {
		p.index.add(e)
	} else if len(p.all) > maxUnindexed {
		p.index = &clientIndex{lists: entryLists[clientKey]{}}
		for _, e := range p.all {
			p.index.add(e)
		}
	}
}

func (p *patternEntries) remove(e *Entry) {
	p.all = without(p.all, e)
	if len(p.all) == 0 {
		p.index = nil
	} else if p.index != nil {
		p.index.lists.remove(e.clientKey(), e)
	}
}

// decide updates a decision with the entries that match a client and an operation.
func (p *patternEntries) decide(d *Decision, from *wire.Sender, op kmsg.ACLOperation) {
	if p.index == nil {
		d.consider(p.all, from, op)
		return
	}
	for _, principal := range [...]string{from.Principal, wildcardPrincipal} {
		if p.index.hadAddress {
			d.consider(p.index.lists[clientKey{principal, from.Host}], from, op)
		}
		d.consider(p.index.lists[clientKey{principal, wildcard}], from, op)
	}
}

// clientIndex has entries by their clientKey.
type clientIndex struct {
	lists      entryLists[clientKey]
	hadAddress bool // a key with a single host was added; most patterns have none
}

func (x *clientIndex) add(e *Entry) {
	key := e.clientKey()
	x.lists.add(key, e)
	x.hadAddress = x.hadAddress || key.host != wildcard
}

// entryLists are entries by a key. No list is empty.
type entryLists[K comparable] map[K][]*Entry

func (l entryLists[K]) add(key K, e *Entry) { l[key] = append(l[key], e) }

func (l entryLists[K]) remove(key K, e *Entry) {
	l[key] = without(l[key], e)
	if len(l[key]) == 0 {
		delete(l, key)
	}
}

// without removes an entry that is in a list.
func without(list []*Entry, e *Entry) []*Entry {
	at := slices.Index(list, e)
	return slices.Delete(list, at, at+1)
}
