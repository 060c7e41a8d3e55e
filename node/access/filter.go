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
	lists, size := s.candidates(f)
	if lists == nil && size > 0 {
		for _, principal := range slices.Sorted(maps.Keys(s.byPrincipal)) {
			lists = append(lists, s.byPrincipal[principal])
		}
	}
	for _, list := range lists {
		found = f.appendMatching(found, list)
	}
	slices.SortFunc(found, func(a, b *Entry) int { return compareACLs(a.ACL, b.ACL) })
	return found
}

// SearchSize returns the number of entries that Find compares with a filter.
func (s *Set) SearchSize(f Filter) int {
	_, size := s.candidates(f)
	return size
}

// candidates returns the fewest entries that the indexes have for a filter, and their number. If these are all
// entries, lists is nil.
func (s *Set) candidates(f Filter) (lists [][]*Entry, size int) {
	if f.ResourceName == nil {
		size = s.Len()
	}
	for i := 0; i < len(s.trees) && f.ResourceName != nil; i++ {
		s.trees[i].visit(*f.ResourceName, true, func(p *patternEntries) {
			lists, size = append(lists, p.all), size+len(p.all)
		})
	}
	if f.Principal != nil && len(s.byPrincipal[*f.Principal]) <= size {
		own := s.byPrincipal[*f.Principal]
		return [][]*Entry{own}, len(own)
	}
	return lists, size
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
		return sameName || (isPrefix && strings.HasPrefix(*f.ResourceName, prefix))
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
	return f.ResourceType <= 0 || f.ResourceType > lastResourceType ||
		f.ResourcePatternType <= 0 || f.ResourcePatternType > prefixed ||
		f.Operation <= 0 || f.Operation > lastOperation ||
		f.PermissionType <= 0 || f.PermissionType > allow
}
