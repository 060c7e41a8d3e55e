package coordinator

import (
	"regexp/syntax"
	"testing"
)

func TestInstructionsAreCountedBeforeCompilation(t *testing.T) {
	for _, regex := range []string{"", "a", "abc|abd|x", ".*", "(a?){250}.*", "(?i)orders-[0-9]+",
		"((a|b){2,5}c){3,}", "[^a]{0}", `\pL{7}`, "(?:(?:a{2}){2}){2}"} {
		parsed, err := syntax.Parse(regex, syntax.Perl)
		if err != nil {
			t.Fatal(err)
		}
		compiled, err := syntax.Compile(parsed.Simplify())
		if err != nil {
			t.Fatal(err)
		}
		actual := len(compiled.Inst) - 2 // without those of each program
		if n := countInstructions(parsed); n < actual || n > 2*actual+2 {
			t.Errorf("%s: counted %d, compiled %d", regex, n, actual)
		}
	}
}

func TestRegexMatchesWholeNames(t *testing.T) {
	for _, c := range []struct {
		regex, name string
		want        bool
	}{
		{"a|ab", "ab", true}, {"a", "ab", false}, {"b", "ab", false}, {"^a.*?$", "aäb", true},
		{`\Qa.`, "a.", true}, {"(?i)A", "a", true}, {"a)|(b", "a", false}, {"*a", "a", false},
	} {
		r, _ := ParseRegex(c.regex)
		if r.Matches(c.name) != c.want || r.MatchesInSlices(c.name, func(int) bool { return true }) != c.want {
			t.Errorf("%q and %q: want %v", c.regex, c.name, c.want)
		}
	}
}
