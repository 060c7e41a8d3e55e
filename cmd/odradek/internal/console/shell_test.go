package console

import "testing"

func TestOnlyWordsThatAShellWouldChangeAreQuoted(t *testing.T) {
	const want = `--set a.b=1@h:9 '' 'two words' '$HOME' 'it'\''s'`
	if got := ShellQuote("--set", "a.b=1@h:9", "", "two words", "$HOME", "it's"); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
