package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// CoordinatorSplit says how a request that names several coordinator keys (groups or transactional ids)
// is split into one request for the coordinator of each key, and how the responses become one response.
type CoordinatorSplit struct {
	since int16 // first version that has several keys
	parts func(kmsg.Request) []CoordinatorPart
	merge func(whole, part kmsg.Response)
}

// CoordinatorPart is the part of a request that is about one coordinator key.
type CoordinatorPart struct {
	Key     string
	Request func() kmsg.Request // builds it. To build thousands at once would make a step long
}

// Parts returns one request for each key that a request names.
func (s *CoordinatorSplit) Parts(req kmsg.Request) []CoordinatorPart { return s.parts(req) }

// Merge adds the response to the next part to the response to the whole request.
func (s *CoordinatorSplit) Merge(whole, part kmsg.Response) { s.merge(whole, part) }

// CoordinatorSplit returns how to split a request, or nil if it has one coordinator key or none.
func (a *API) CoordinatorSplit(req kmsg.Request) *CoordinatorSplit {
	if a.split == nil || req.GetVersion() < a.split.since {
		return nil
	}
	return a.split
}

// splitByKey returns the split of requests of type Q, in which list finds the items, and key the
// coordinator key of one. rows finds the list in the response that has one element for each item.
func splitByKey[Q, A, G, R any](list func(*Q) *[]G, key func(G) string, rows func(*A) *[]R) *CoordinatorSplit {
	return &CoordinatorSplit{
		parts: func(req kmsg.Request) (parts []CoordinatorPart) {
			whole := any(req).(*Q)
			for i, item := range *list(whole) {
				parts = append(parts, CoordinatorPart{key(item), func() kmsg.Request {
					one := *whole
					items := list(&one)
					*items = (*items)[i : i+1 : i+1]
					return any(&one).(kmsg.Request)
				}})
			}
			return parts
		},
		merge: func(whole, part kmsg.Response) {
			into := rows(any(whole).(*A))
			*into = append(*into, *rows(any(part).(*A))...)
		},
	}
}

// from limits s to versions from v on, and returns it. Requests of older versions have one key.
func (s *CoordinatorSplit) from(v int16) *CoordinatorSplit {
	s.since = v
	return s
}

// unique returns the split with duplicate keys removed.
func (s *CoordinatorSplit) unique() *CoordinatorSplit {
	all := s.parts
	s.parts = func(req kmsg.Request) (parts []CoordinatorPart) {
		seen := map[string]bool{}
		for _, part := range all(req) {
			if !seen[part.Key] {
				seen[part.Key], parts = true, append(parts, part)
			}
		}
		return parts
	}
	return s
}

// itself is the key of an item that is only a name.
func itself(key string) string { return key }
