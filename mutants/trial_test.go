package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// TestMain lets the go command call the test binary in place of the program.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == toolexecCommand {
		main()
		return
	}
	m.Run()
}

// exampleModule has a function below another package, which the compile cache must not keep from seeing a patch.
var exampleModule = map[string]string{
	"go.mod":       "module odradek\n\ngo 1.26\n",
	"low/low.go":   "package low\n\nconst Limit = 1\n\nfunc One() int {\n\treturn 1\n}\n",
	"low/other.go": "package low\n\nvar Asserts = true\n",
	"top/top.go":   "package top\n\nimport \"odradek/low\"\n\nfunc Two() int { return low.One() + low.Limit }\n",
	"top/top_test.go": `package top

import "testing"

func TestTwo(t *testing.T) {
	if Two() != 2 {
		t.Fatal("not two")
	}
}

func TestBroken(t *testing.T) { t.Fatal("broken") }
`,
	noAssertions: replaceLine("low/other.go", "var Asserts = true", "var Asserts = false"),
}

func replaceLine(file, old, new string) string {
	return fmt.Sprintf("diff --git a/%s b/%[1]s\n--- a/%[1]s\n+++ b/%[1]s\n@@ -1 +1 @@\n-%s\n+%s\n", file, old, new)
}

func TestOnlyAFailureThatTheMutantCausesCounts(t *testing.T) {
	if testing.Short() {
		t.Skip("it builds a program for each case")
	}
	t.Chdir(t.TempDir())
	writeFiles(t, exampleModule)
	all := &trials{dir: t.TempDir()}
	for _, c := range []struct{ old, new, fields, wantError string }{
		{"return 1", "return 2", "Test: top TestTwo", ""},
		{"const Limit = 1", "const Limit = 2", "Test: top TestTwo", ""},
		{"return 1", "panic(1)", "Test: top TestTwo", ""},
		{"return 1", "return 2", "Test: top TestTwo\nTest-Output: not three", "fails without"},
		{"return 1", "return 2 - 1", "Test: top TestTwo", "TestTwo passes"},
		{"return 1", "return 2", "Test: top TestBroken", "also fails without the mutant"},
		{"return 1", "return x", "Test: top TestTwo", "undefined: x"},
		{"return 1", "for {}", "Test: top TestTwo", "no result after"},
	} {
		header := "A bug.\n\nSource: none\nSimulator-Misses: all\n" + c.fields + "\n\n"
		writeFiles(t, map[string]string{patchPath("x/bug"): header + replaceLine("low/low.go", c.old, c.new)})
		m, err := loadMutant("x/bug")
		if err != nil {
			t.Fatal(err)
		}
		all.timeout = time.Minute
		if c.new == "for {}" {
			all.timeout = 100 * time.Millisecond
		}
		_, err = all.try(t.Context(), m)
		if (err == nil) != (c.wantError == "") || !strings.Contains(fmt.Sprint(err), c.wantError) {
			t.Errorf("%s, %s: got the error %v, want %q", c.new, c.fields, err, c.wantError)
		}
	}
}
