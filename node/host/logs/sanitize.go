package logs

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"odradek/node/env"
)

// maxMessage is the length of a message in bytes above which its middle is left out.
const maxMessage = 8 << 10

// sanitize returns the text of a message without anything that ends a line or controls a terminal. Only the reason
// why the process exits keeps its lines, which the format "text" indents.
func sanitize(m env.Log) string {
	text, isFatal := m.Text, m.Level == env.Fatal
	if excess := len(text) - maxMessage; excess > 0 && !isFatal {
		text = fmt.Sprintf("%s[%d bytes omitted]%s", text[:maxMessage/2], excess, text[len(text)-maxMessage/2:])
	}
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		if (unicode.IsGraphic(r) && r != utf8.RuneError) || r == '\t' || (isFatal && r == '\n') {
			b.WriteString(text[:size])
		} else {
			quoted := strconv.Quote(text[:size])
			b.WriteString(quoted[1 : len(quoted)-1])
		}
		text = text[size:]
	}
	return b.String()
}
