//go:build interop

package interop

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"odradek/node/meta"
)

// firstRelease is the oldest commit from which a cluster can be upgraded.
const firstRelease = "74741a95"

// firstReleaseBinary returns the binary that ODRADEK_FIRST_RELEASE names, or builds one from the history of git.
func firstReleaseBinary(t *testing.T) string {
	if given := os.Getenv("ODRADEK_FIRST_RELEASE"); given != "" {
		return given
	}
	dir, err := cacheDir("release-" + firstRelease)
	must(t, err)
	binary := filepath.Join(dir, "odradek")
	if _, err := os.Stat(binary); err == nil {
		return binary
	}
	source := t.TempDir()
	archive := filepath.Join(source, "source.tar")
	if err := run("git", "-C", "..", "archive", "--output", archive, firstRelease); err != nil {
		t.Skipf("commit %s is missing; fetch the whole history, or set ODRADEK_FIRST_RELEASE: %v", firstRelease, err)
	}
	must(t, run("tar", "-C", source, "-xf", archive))
	must(t, run("go", "-C", source, "build", "-buildvcs=false", "-o", binary, "./cmd/odradek"))
	return binary
}

// nextRecordType is a type of metadata record that only nextReleaseBinary knows.
const nextRecordType = 32000

// nextRecordFile is the code of that record.
var nextRecordFile = fmt.Sprintf(`package meta

type nextRecord struct{}

func (*nextRecord) recordType() recordType { return recordType{%d, 0} }
func (*nextRecord) fields(c *codec)        { c.taggedFields() }
func (*nextRecord) level() Level           { return LatestLevel }

// WithNextRecord adds the record to a change, once its level is finalized.
func (im *Image) WithNextRecord(records []Record) []Record {
	if im.Finalized(LatestLevel) {
		return append(records, &nextRecord{})
	}
	return records
}
`, nextRecordType)

// nextReleaseBinary builds this commit with one more level. At that level each change of a quota writes a record of
// nextRecordType, too. The files of the repository stay as they are.
func nextReleaseBinary(t *testing.T) string {
	root, err := filepath.Abs("..")
	must(t, err)
	dir, overlay := t.TempDir(), map[string]string{}
	write := func(file, content string) {
		changed := filepath.Join(dir, filepath.Base(file))
		overlay[filepath.Join(root, file)] = changed
		must(t, os.WriteFile(changed, []byte(content), 0o644))
	}
	edit := func(file, pattern, replacement string) {
		source, err := os.ReadFile(filepath.Join(root, file))
		must(t, err)
		changed := regexp.MustCompile(pattern).ReplaceAllString(string(source), replacement)
		if changed == string(source) {
			t.Fatalf("%s does not match %s", file, pattern)
		}
		write(file, changed)
	}
	write("node/meta/next_record.go", nextRecordFile)
	edit("node/meta/level.go", `LatestLevel = \w+`, fmt.Sprintf("LatestLevel Level = %d", meta.LatestLevel+1))
	edit("node/meta/record_layout.go", `switch key \{`,
		fmt.Sprintf("$0\ncase %d: return &nextRecord{}", nextRecordType))
	edit("node/controller/active/decide.go", `return decision\((d.AlterClientQuotas\(req\))\)`,
		"records, resp := $1\nreturn c.node.Image.WithNextRecord(records), resp")
	list, err := json.Marshal(map[string]any{"Replace": overlay})
	must(t, err)
	listFile, binary := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "odradek")
	must(t, os.WriteFile(listFile, list, 0o644))
	must(t, run("go", "build", "-overlay", listFile, "-o", binary, "odradek/cmd/odradek"))
	return binary
}

// currentBinary returns the binary of this commit.
func currentBinary(t *testing.T) string {
	binary, err := buildBinary()
	must(t, err)
	return binary
}

// runBinary runs a command of a binary, and returns its output and whether it has succeeded.
func runBinary(t *testing.T, binary string, args ...string) (output string, ok bool) {
	out, err := exec.CommandContext(testContext(t), binary, args...).CombinedOutput()
	return string(out), err == nil
}
