package options

import (
	"slices"
	"strings"
)

// Complete returns the words that begin with prefix and may follow the arguments before, sorted.
// It returns none where any value is allowed, such as a file name.
func (c *Command) Complete(s Syntax, before []string, prefix string) []string {
	own := c.options(s)
	for i := 0; i < len(before); i++ {
		if sub := c.subcommand(before[i]); sub != nil {
			return sub.Complete(s, before[i+1:], prefix)
		}
		if o, _ := find(own, strings.TrimLeft(before[i], "-")); o.kind != "" && !o.hasOptionalValue {
			i++
			if i == len(before) {
				return withPrefix(prefix, o.choices())
			}
		}
	}
	return withPrefix(prefix, append(longNames(own), c.subcommandNames()...))
}

func longNames(all []option) (names []string) {
	for _, o := range all {
		names = append(names, "--"+o.name)
	}
	return names
}

// withPrefix returns the names that begin with prefix, sorted.
func withPrefix(prefix string, names []string) []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool {
		return !strings.HasPrefix(name, prefix)
	})
}
