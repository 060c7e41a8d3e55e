package logs

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"odradek/node/env"
)

func TestAMessageIsOneShortLineOfPrintableText(t *testing.T) {
	name := "é\n2026-01-01T00:00:00Z INFO forged\r\x1b[2K\x00\x7f\u0085\u2028\u202e\xff" + strings.Repeat("x", 1<<20)
	for _, format := range []string{"text", "json"} {
		var out strings.Builder
		w := New(&out)
		w.SetFormat(format)
		w.Write(env.Log{Level: env.Info, Logger: env.AuthorizerLogger, Text: "group " + name + " was denied"})
		line := strings.TrimSuffix(out.String(), "\n")
		if strings.ContainsAny(line, "\n\r\x1b\x00\x7f\u0085\u2028\u202e") || !utf8.ValidString(line) ||
			len(line) > 2*maxMessage || !strings.Contains(line, "group é") || !strings.Contains(line, "was denied") {
			t.Errorf("%s: %.300q", format, line)
		}
	}
}

func TestClientsCannotFillTheLogOrHideOtherMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var text strings.Builder
		w, out := New(&text), env.NewOutbox(1)
		for range 1000 {
			out.For(&env.Cause{}, func() { out.Logf(env.Info, "flood") })
			out.Logf(env.Info, "own")
		}
		out.For(&env.Cause{}, func() { out.Logf(env.Info, "other") })
		for _, e := range out.Take() {
			w.Write(e.(env.Log))
		}
		time.Sleep(window)
		w.Write(env.Log{Level: env.Info, Text: "later"})
		for part, want := range map[string]int{"flood\n": maxOfKind, "own": 1000, "other": 1, "900 similar": 1} {
			if got := strings.Count(text.String(), part); got != want {
				t.Errorf("%q was logged %d times", part, got)
			}
		}
	})
}
