package house_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestFilesAndTypesMayReachTheirLimitsButNotExceedThem(t *testing.T) {
	lines := func(n int) string { return "package a\n" + strings.Repeat("\n", n-1) }
	methods := func(receiver string, from, to int) string {
		text := "package a\n"
		for i := from; i < to; i++ {
			text += fmt.Sprintf("func (%s) m%d() {}\n", receiver, i)
		}
		return text
	}
	dir := t.TempDir()
	write(t, dir, "go.mod", "module sizes\n\ngo 1.26\n")
	write(t, dir, "short.go", lines(600))
	write(t, dir, "long.go", lines(601))
	write(t, dir, "small.go", methods("small", 0, 80)+"type small int\n")
	write(t, dir, "large.go", methods("large[T]", 0, 40)+"type large[T any] int\n")
	write(t, dir, "large_more.go", methods("*large[E]", 40, 81))

	var got []string
	for _, f := range load(t, dir).Check() {
		if f.Rule == "size" {
			got = append(got, fmt.Sprintf("%s:%d", f.Path, f.Line))
		}
	}
	if want := []string{"large_more.go:42", "long.go:1"}; !slices.Equal(got, want) {
		t.Errorf("findings at %v, want %v", got, want)
	}
}
