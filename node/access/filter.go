package access

import (
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Filter selects ACLs to be described or deleted. nil and ANY match all values. With the pattern type
// MATCH it selects all patterns that match the name.
type Filter kmsg.DeleteACLsRequestFilter

// Find returns the entries that a filter selects, sorted by their patterns.
func (s *Set) Find(f Filter) (found []*Entry) {
	switch {
	case f.ResourceName != nil:
		for i := range s.trees {
			s.trees[i].visit(*f.ResourceName, true, func(p *patternEntries) { found = f.appendMatching(found, p.all) })
		}
	case f.Principal != nil:
		found = f.appendMatching(nil, s.byPrincipal[*f.Principal])
	default:
		for _, principal := range slices.Sorted(maps.Keys(s.byPrincipal)) {
			found = f.appendMatching(found, s.byPrincipal[principal])
		}
	}
	slices.SortFunc(found, func(a, b *Entry) int { return compareACLs(a.ACL, b.ACL) })
	return found
}

func (f *Filter) appendMatching(found, list []*Entry) []*Entry {
	for _, e := range list {
		if f.matchesPermission(e) && f.matchesPattern(e) {
			found = append(found, e)
		}
	}
	return found
}

func (f *Filter) matchesPattern(e *Entry) bool {
	if f.ResourceType != kmsg.ACLResourceTypeAny && f.ResourceType != e.Type {
		return false
	}
	sameName := f.ResourceName == nil || *f.ResourceName == e.Name
	if f.ResourcePatternType == kmsg.ACLResourcePatternTypeMatch {
		prefix, isPrefix := e.place()
		return sameName || isPrefix && strings.HasPrefix(*f.ResourceName, prefix)
	}
	return sameName && (f.ResourcePatternType == kmsg.ACLResourcePatternTypeAny || f.ResourcePatternType == e.Pattern)
}

func (f *Filter) matchesPermission(e *Entry) bool {
	return (f.Principal == nil || *f.Principal == e.Principal) && (f.Host == nil || *f.Host == e.Host) &&
		(f.Operation == kmsg.ACLOperationAny || f.Operation == e.Operation) &&
		(f.PermissionType == kmsg.ACLPermissionTypeAny || f.PermissionType == e.Permission)
}

// HasUnknownValue reports whether a type or the operation does not exist.
func (f *Filter) HasUnknownValue() bool {
	return f.ResourceType <= 0 || f.ResourceType > lastResourceType || f.ResourcePatternType <= 0 || f.ResourcePatternType > prefixed ||
		f.Operation <= 0 || f.Operation > lastOperation || f.PermissionType <= 0 || f.PermissionType > allow
}
