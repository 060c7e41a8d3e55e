package exemption

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// read returns the text of files on one line.
func read(t *testing.T, files ...string) string {
	t.Helper()
	var words []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		words = append(words, strings.Fields(string(text))...)
	}
	return strings.Join(words, " ")
}

func TestEverySentenceIsInTheDocuments(t *testing.T) {
	documents := read(t, "../../docs/internals/design.md", "../../docs/evaluate/missing.md")
	for _, e := range All {
		if !strings.Contains(documents, e.Sentence) {
			t.Errorf("%s: the documents do not say %q", e.Name, e.Sentence)
		}
	}
}

func TestEveryExemptionIsUsed(t *testing.T) {
	var files []string
	err := filepath.WalkDir("..", func(file string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go") {
			files = append(files, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	isUsed := map[string]bool{}
	for _, use := range regexp.MustCompile(`Exempts\(exemption\.(\w+)`).FindAllStringSubmatch(read(t, files...), -1) {
		isUsed[strings.ToLower(use[1])] = true
	}
	for _, e := range All {
		if !isUsed[strings.ReplaceAll(e.Name, "-", "")] {
			t.Errorf("no check uses %s", e.Name)
		}
	}
}

func TestASetHasOnlyTheAppliedExemptions(t *testing.T) {
	for _, applied := range All {
		var s Set
		for _, e := range All {
			s.Exempts(e, e == applied)
		}
		for _, e := range All {
			if s.Has(e) != (e == applied) {
				t.Fatalf("after %s the set has %s: %t", applied.Name, e.Name, s.Has(e))
			}
		}
	}
}
