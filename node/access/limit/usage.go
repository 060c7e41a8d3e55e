package limit

import (
	"cmp"
	"maps"
	"slices"

	"odradek/node/wire"
)

// Usage has the amounts of one limit, by owner. The zero value is empty.
//
// Invariant: total is the sum of all amounts; byTenant has no amount of 0.
type Usage struct {
	total, unowned int64
	byTenant       map[string]int64
}

// Add adds an amount, which may be negative.
func (u *Usage) Add(owner string, amount int64) {
	u.total += amount
	if owner == NoOwner {
		u.unowned += amount
		return
	}
	if u.byTenant == nil {
		u.byTenant = map[string]int64{}
	}
	u.byTenant[owner] += amount
	if u.byTenant[owner] == 0 {
		delete(u.byTenant, owner)
	}
}

// Of returns the amount of an owner.
func (u *Usage) Of(owner string) int64 {
	if owner == NoOwner {
		return u.unowned
	}
	return u.byTenant[owner]
}

// Total returns the amount of all owners.
func (u *Usage) Total() int64 { return u.total }

// Owners returns the owners that have an amount, by name.
func (u *Usage) Owners() []string {
	all := slices.Sorted(maps.Keys(u.byTenant))
	if u.unowned != 0 {
		return slices.Insert(all, 0, NoOwner)
	}
	return all
}

// maxRows is the number of owners that are described for one limit.
const maxRows = 100

// AppendRows appends the owners that have most, for `odradek cluster top`.
func (r Rule) AppendRows(dst []byte, u *Usage) []byte {
	owners := u.Owners()
	slices.SortStableFunc(owners, func(a, b string) int { return cmp.Compare(u.Of(b), u.Of(a)) })
	for _, owner := range owners[:min(len(owners), maxRows)] {
		used := u.Of(owner)
		dst = wire.AppendLimitUsage(dst,
			wire.LimitUsage{Limit: r.Kind.String(), Owner: owner, Used: used, Allowed: r.Part(owner, u.total-used)})
	}
	return dst
}
