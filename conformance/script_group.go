package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// GroupByBroker groups the scripts that can use the same broker: those that need the same
// configuration. A script with @fresh has a group of its own.
func GroupByBroker(scripts []*Script) (groups [][]*Script) {
	at := map[string]int{}
	for _, s := range scripts {
		key := s.brokerKey()
		i, ok := at[key]
		if !ok {
			i = len(groups)
			at[key] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], s)
	}
	return groups
}

// brokerKey returns a text that is equal for scripts that can share a broker.
func (s *Script) brokerKey() string {
	if s.Fresh {
		return s.Name
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%d nodes\n", s.Nodes)
	for _, key := range slices.Sorted(maps.Keys(s.Config)) {
		fmt.Fprintf(&b, "%s=%s\n", key, s.Config[key])
	}
	return b.String()
}
