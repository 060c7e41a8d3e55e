package quota

import (
	"maps"
	"slices"
	"strings"
)

// Limits are the quotas of a cluster. The zero value has none.
type Limits struct {
	rates  map[Entity]Rates
	counts [kindCount]int // entities that have a quota, by kind
}

// Rates are the quotas of one entity, by Kind. 0 means no quota.
type Rates [kindCount]float64

// Set sets a quota. A rate of 0 removes it.
func (l *Limits) Set(e Entity, k Kind, rate float64) {
	if l.rates == nil {
		l.rates = map[Entity]Rates{}
	}
	rates := l.rates[e]
	if rates[k] > 0 {
		l.counts[k]--
	}
	rates[k] = rate
	if rate > 0 {
		l.counts[k]++
	}
	l.rates[e] = rates
	if rates == (Rates{}) {
		delete(l.rates, e)
	}
}

// Rates returns the quotas that are set for exactly this entity.
func (l *Limits) Rates(e Entity) Rates { return l.rates[e] }

// Entities returns all entities that have a quota, in a fixed order.
func (l *Limits) Entities() []Entity { return slices.SortedFunc(maps.Keys(l.rates), Entity.compare) }

// IsEmpty reports whether there is no quota.
func (l *Limits) IsEmpty() bool { return len(l.rates) == 0 }

// Client is the sender of a request.
type Client struct {
	Principal string // for instance "User:alice"
	ID        string
}

// Account identifies the clients that share a quota. Its names are never defaults: "" is an empty
// client id.
type Account struct {
	Kind Kind
	Entity
}

// Quota is the limit of an account.
type Quota struct {
	Account
	Rate float64 // amount per second; 0: unlimited
}

// Find returns the quota of a client. As in Kafka, the user decides first, then the client id: a name
// comes before the default, and the default before an entity without that component.
func (l *Limits) Find(k Kind, c Client) Quota {
	if l.counts[k] == 0 {
		return Quota{}
	}
	_, name, _ := strings.Cut(c.Principal, ":")
	for _, user := range precedence(name) {
		for _, id := range precedence(c.ID) {
			if rate := l.rates[Entity{User: user, ClientID: id}][k]; rate > 0 {
				return Quota{Account{k, Entity{User: user.resolve(name), ClientID: id.resolve(c.ID)}}, rate}
			}
		}
	}
	return Quota{}
}

// precedence returns the components that apply to a name, the most specific one first.
func precedence(name string) [3]Name { return [3]Name{{true, name}, {IsSet: true}, {}} }

// resolve replaces the default by a client's own name.
func (n Name) resolve(own string) Name {
	if n.IsSet {
		n.Value = own
	}
	return n
}
