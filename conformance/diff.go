package conformance

import (
	"fmt"
	"slices"
	"strings"
)

// diffLines returns the differences between two texts, or "" if they are equal. Lines with - are
// only in want, those with + only in got.
func diffLines(want, got []string) string {
	if slices.Equal(want, got) {
		return ""
	}
	common := commonLengths(want, got)
	var b strings.Builder
	i, j := 0, 0
	for i < len(want) || j < len(got) {
		switch {
		case i < len(want) && j < len(got) && want[i] == got[j]:
			fmt.Fprintf(&b, "    %s\n", want[i])
			i, j = i+1, j+1
		case j == len(got) || (i < len(want) && common[i+1][j] >= common[i][j+1]):
			fmt.Fprintf(&b, "  - %s\n", want[i])
			i++
		default:
			fmt.Fprintf(&b, "  + %s\n", got[j])
			j++
		}
	}
	return b.String()
}

// commonLengths returns a table whose entry [i][j] is the length of the longest common
// subsequence of a[i:] and b[j:].
func commonLengths(a, b []string) [][]int {
	table := make([][]int, len(a)+1)
	for i := range table {
		table[i] = make([]int, len(b)+1)
	}
	for i := len(a) - 1; i >= 0; i-- {
		for j := len(b) - 1; j >= 0; j-- {
			if a[i] == b[j] {
				table[i][j] = table[i+1][j+1] + 1
				continue
			}
			table[i][j] = max(table[i+1][j], table[i][j+1])
		}
	}
	return table
}

// Diff returns the lines in which two texts differ, or "" if they are equal.
func Diff(want, got string) string {
	all := diffLines(strings.Split(want, "\n"), strings.Split(got, "\n"))
	var b strings.Builder
	for line := range strings.Lines(all) {
		if !strings.HasPrefix(line, "    ") {
			b.WriteString(line)
		}
	}
	return b.String()
}
