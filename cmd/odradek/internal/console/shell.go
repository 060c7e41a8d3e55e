package console

import (
	"regexp"
	"strings"
)

// plainWord matches the words that a shell leaves as they are.
var plainWord = regexp.MustCompile(`^[\w./=,:@+-]+$`)

// ShellQuote returns words as a part of a shell command, each in quotes if it needs them.
func ShellQuote(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = word
		if !plainWord.MatchString(word) {
			quoted[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}
