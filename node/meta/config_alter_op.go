package meta

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// applyOp returns the value of a config after the operation; nil if it is deleted.
func (c *configChanger) applyOp(o configOp, kind int8, current ConfigSet) (*string, *responseError) {
	switch o.Op {
	case kmsg.IncrementalAlterConfigOpSet:
		return o.Value, nil
	case kmsg.IncrementalAlterConfigOpDelete:
		return nil, nil
	}
	list, ok := c.settings.listDefault(kind, o.Name)
	if !ok {
		return nil, errorf(kerr.InvalidConfig, "config %s is not a list, so nothing can be appended or subtracted",
			o.Name)
	}
	if value, set := current.Get(o.Name); set {
		list = value
	}
	parts := slices.DeleteFunc(strings.Split(list, ","), func(part string) bool { return part == "" })
	if o.Op == kmsg.IncrementalAlterConfigOpAppend {
		parts = appendMissing(parts, strings.Split(*o.Value, ","))
	} else {
		parts = subtract(parts, strings.Split(*o.Value, ","))
	}
	return new(strings.Join(parts, ",")), nil
}

// appendMissing appends the items that a list does not have yet.
func appendMissing(list, items []string) []string {
	has := countOf(list)
	for _, item := range items {
		if has[item] == 0 {
			list = append(list, item)
		}
		has[item]++
	}
	return list
}

// subtract removes the first occurrence of each item from a list.
func subtract(list, items []string) []string {
	left := countOf(items)
	return slices.DeleteFunc(list, func(item string) bool {
		left[item]--
		return left[item] >= 0
	})
}
