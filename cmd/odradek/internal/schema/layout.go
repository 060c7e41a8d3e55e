package schema

import (
	"cmp"
	_ "embed"
	"slices"
	"strconv"
	"strings"
	"sync"
)

//go:embed layouts.txt
var layoutsText string

var layouts = sync.OnceValue(func() map[string]*layout { return parseLayouts(layoutsText) })

// layout describes a message.
type layout struct {
	name               string
	versions, flexible versionRange
	fields             []field
}

// field describes a field of a message or struct.
type field struct {
	name, kind string
	versions   versionRange
	tag        int  // -1 if it is not a tagged field
	isNullable bool // for a struct: a byte before it says whether it is present
	fields     []field
}

type versionRange struct{ first, last int }

func (r versionRange) contains(version int16) bool {
	return r.first <= int(version) && int(version) <= r.last
}

// parseVersions parses "1", "1-3", "1+" and "none".
func parseVersions(text string) versionRange {
	from, to, _ := strings.Cut(strings.NewReplacer("+", "-32767", "none", "1-0").Replace(text), "-")
	return versionRange{number(from), number(cmp.Or(to, from))}
}

// number panics, because layouts.txt is part of the program.
func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		panic(err)
	}
	return n
}

func parseLayouts(text string) map[string]*layout {
	all := map[string]*layout{}
	lines := slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool {
		return line == "" || line[0] == '#'
	})
	for len(lines) > 0 {
		words := strings.Fields(lines[0])
		l := &layout{name: words[1], versions: parseVersions(words[2]), flexible: parseVersions(words[3])}
		l.fields, lines = parseFields(lines[1:], "\t")
		all[words[0]] = l
	}
	return all
}

// parseFields parses the lines with an indentation, and returns those after them.
func parseFields(lines []string, indentation string) (all []field, rest []string) {
	for len(lines) > 0 && strings.HasPrefix(lines[0], indentation) {
		words := strings.Fields(lines[0])
		f := field{
			name:       words[0],
			kind:       words[1],
			versions:   parseVersions(words[2]),
			tag:        -1,
			isNullable: slices.Contains(words, "nullable"),
		}
		if len(words) > 3 {
			f.tag = number(strings.TrimPrefix(words[3], "tag="))
		}
		f.fields, lines = parseFields(lines[1:], indentation+"\t")
		all = append(all, f)
	}
	return all, lines
}
