package access

import (
	"slices"

	"odradek/node/wire"
)

// maxUnindexed is the number of entries that are searched faster than looked up.
const maxUnindexed = 8

// patternEntries are the ACLs that have the same pattern.
type patternEntries struct {
	all   []*Entry
	index entryLists[clientKey] // empty, or it has all entries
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
	if p.all = append(p.all, e); len(p.index) > 0 {
		p.index.add(e.clientKey(), e)
	} else if len(p.all) > maxUnindexed {
		p.index = entryLists[clientKey]{}
		for _, e := range p.all {
			p.index.add(e.clientKey(), e)
		}
	}
}

func (p *patternEntries) remove(e *Entry) {
	if p.all = without(p.all, e); len(p.index) > 0 {
		p.index.remove(e.clientKey(), e)
	}
}

// candidates returns lists with all entries that match a client, and perhaps others.
func (p *patternEntries) candidates(from *wire.Sender) [4][]*Entry {
	if len(p.index) == 0 {
		return [4][]*Entry{p.all}
	}
	return [4][]*Entry{
		p.index[clientKey{from.Principal, from.Host}], p.index[clientKey{from.Principal, wildcard}],
		p.index[clientKey{wildcardPrincipal, from.Host}], p.index[clientKey{wildcardPrincipal, wildcard}],
	}
}

// entryLists are entries by a key. No list is empty.
type entryLists[K comparable] map[K][]*Entry

func (l entryLists[K]) add(key K, e *Entry) { l[key] = append(l[key], e) }

func (l entryLists[K]) remove(key K, e *Entry) {
	if l[key] = without(l[key], e); len(l[key]) == 0 {
		delete(l, key)
	}
}

// without removes an entry that is in a list.
func without(list []*Entry, e *Entry) []*Entry {
	at := slices.Index(list, e)
	return slices.Delete(list, at, at+1)
}
