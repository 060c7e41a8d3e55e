package fixedseed_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
)

// TestDraw prints what it draws. The test below runs it in processes of their own.
func TestDraw(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		fmt.Println("drawn", rapid.Uint64().Draw(t, "n"))
	})
}

func TestRunsDrawTheSameCasesUnlessASeedIsGiven(t *testing.T) {
	fixed := draw(t, "")
	if !bytes.Contains(fixed, []byte("drawn")) {
		t.Fatalf("nothing was drawn: %s", fixed)
	}
	if !bytes.Equal(fixed, draw(t, "")) {
		t.Error("two runs without a seed drew different cases")
	}
	if !bytes.Equal(fixed, draw(t, "", "-test.short=true")) {
		t.Error("with -short other cases are drawn")
	}
	two := draw(t, "", "-rapid.seed=2")
	if bytes.Equal(two, fixed) {
		t.Error("-rapid.seed=2 has no effect")
	}
	if !bytes.Equal(two, draw(t, "RAPID_SEED=2")) {
		t.Error("RAPID_SEED=2 does not draw what -rapid.seed=2 does")
	}
	if bytes.Equal(draw(t, "RAPID_SEED=0"), draw(t, "RAPID_SEED=0")) {
		t.Error("RAPID_SEED=0 does not draw new cases in every run")
	}
}

// draw returns the cases that TestDraw draws in a process with this variable and these flags.
func draw(t *testing.T, variable string, flags ...string) (drawn []byte) {
	t.Helper()
	c := exec.Command(os.Args[0], append(flags, "-test.run=^TestDraw$")...)
	for _, v := range os.Environ() { // without a seed from outside
		if !strings.HasPrefix(v, "RAPID_SEED=") {
			c.Env = append(c.Env, v)
		}
	}
	if variable != "" {
		c.Env = append(c.Env, variable)
	}
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for line := range bytes.Lines(out) {
		if bytes.HasPrefix(line, []byte("drawn")) {
			drawn = append(drawn, line...)
		}
	}
	return drawn
}
