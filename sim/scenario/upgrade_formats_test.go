package scenario_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"odradek/node/meta"
	"odradek/node/wire"
)

// formatTable returns the cells of the table under a heading of docs/operate/upgrades.md, without its header.
func formatTable(t *testing.T, heading string) (rows [][]string) {
	page, err := os.ReadFile("../../docs/operate/upgrades.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "### "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for line := range strings.Lines(section) {
		if strings.HasPrefix(line, "| ") {
			rows = append(rows, strings.Split(strings.Trim(line, "| \n"), " | "))
		}
	}
	if len(rows) < 2 {
		t.Fatalf("no table under %q", heading)
	}
	return rows[1:]
}

// rowOfFile returns the row whose first cell has a pattern that matches a name, or nil.
func rowOfFile(rows [][]string, name string) []string {
	for _, row := range rows {
		for pattern := range strings.SplitSeq(row[0], ", ") {
			if matches, _ := path.Match(strings.Trim(pattern, "`"), name); matches {
				return row
			}
		}
	}
	return nil
}

func TestTheGuideHasTheVersionOfEveryFile(t *testing.T) {
	rows := formatTable(t, "Files")
	c := newRackCluster(t)
	c.create()
	c.produce("a")
	n := c.w.Nodes()[c.leader]
	check := func() {
		for _, file := range n.Disk().Paths() {
			content, _ := n.Disk().Cached(file)
			if len(content) == 0 { // a directory, too
				continue
			}
			row := rowOfFile(rows, path.Base(file))
			if row == nil {
				t.Errorf("%s is missing in docs/operate/upgrades.md", file)
			} else if text, isText := strings.CutPrefix(row[2], "`"); isText {
				text = strings.TrimSuffix(text, "`")
				if !bytes.Contains(content, []byte(text)) || !strings.HasSuffix(text, row[1]) {
					t.Errorf("%s does not have version %s as %s", file, row[1], text)
				}
			}
		}
	}
	check()
	c.stopNode(n)
	check()

	// Some files exist only after damage or compaction.
	constant := regexp.MustCompile(`(?m)^(?:const |\t)\w+File += "([^"/]+)"$`)
	sources, _ := filepath.Glob("../../node/*/*.go")
	nested, _ := filepath.Glob("../../node/*/*/*.go")
	sources = append(sources, nested...)
	for _, file := range slices.DeleteFunc(sources, func(s string) bool { return strings.HasSuffix(s, "_test.go") }) {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range constant.FindAllSubmatch(source, -1) {
			if rowOfFile(rows, string(m[1])) == nil {
				t.Errorf("%s of %s is missing in docs/operate/upgrades.md", m[1], file)
			}
		}
	}
}

func TestTheGuideHasTheVersionOfEveryMetadataRecord(t *testing.T) {
	var documented, known []string
	for _, row := range formatTable(t, "Metadata records") {
		for key := range strings.SplitSeq(row[0], ", ") {
			documented = append(documented, key+" v"+row[1])
		}
	}
	isKnown := func(key, version int) bool {
		header := binary.AppendUvarint([]byte{1}, uint64(key))
		return meta.NeedsNewerBinary(append(header, byte(version)), meta.LatestLevel) == ""
	}
	for key := range math.MaxInt16 {
		version := -1
		for isKnown(key, version+1) {
			version++
		}
		if version >= 0 {
			known = append(known, fmt.Sprintf("%d v%d", key, version))
		}
	}
	slices.Sort(documented)
	slices.Sort(known)
	if !slices.Equal(documented, known) {
		t.Errorf("docs/operate/upgrades.md has\n%v, the code\n%v", documented, known)
	}
}

func TestTheGuideHasTheVersionOfEveryRequestOfOurOwn(t *testing.T) {
	var documented, known []string
	for _, row := range formatTable(t, "Requests between nodes") {
		documented = append(documented, strings.Join(row[:3], " "))
	}
	for key := int16(wire.Raft); key < math.MaxInt16; key++ {
		if req := wire.NewRequest(key); req != nil {
			known = append(known, fmt.Sprint(wire.KeyName(key), " ", key, req.MaxVersion()))
		}
	}
	if !slices.Equal(documented, known) {
		t.Errorf("docs/operate/upgrades.md has\n%v, the code\n%v", documented, known)
	}
}
