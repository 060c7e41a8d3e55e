package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// publishedBase is the path of the published figures, their page and its plot, without the extension.
const publishedBase = "docs/evaluate/performance"

// readmeTable matches README.md up to the table with our figures, and that table.
var readmeTable = regexp.MustCompile(`(?s)^(.*\n## Speed beside Apache Kafka\n[^|]*)(?:\|[^\n]*\n)+`)

// documents returns the texts that show the report, by their paths in the repository at root.
func (r report) documents(root string) (map[string]string, error) {
	readme, err := os.ReadFile(filepath.Join(root, "README.md"))
	if err != nil {
		return nil, err
	}
	match := readmeTable.FindSubmatch(readme)
	if match == nil {
		return nil, errors.New("README.md has no table of speed")
	}
	return map[string]string{
		publishedBase + ".md":  r.page(),
		publishedBase + ".svg": r.plot(),
		"README.md":            string(match[1]) + markdownTable(r.readmeTable()) + string(readme[len(match[0]):]),
	}, nil
}

// publish writes the documents.
func (r report) publish(root string) error {
	documents, err := r.documents(root)
	for name, text := range documents {
		err = errors.Join(err, os.WriteFile(filepath.Join(root, name), []byte(text), 0o644))
	}
	return err
}

// page returns the report as Markdown.
func (r report) page() string {
	var b strings.Builder
	b.WriteString(pageIntroduction + markdownTable(r.summaryTable()) + pageMethod)
	for _, part := range r.byRun() {
		x := part[0].Run
		fmt.Fprintf(&b, pageRun, x.When.Format("2 January 2006"), x.Commit, x.Machine, x.Rounds, x.Length)
		if x.Note != "" {
			b.WriteString(x.Note + "\n\n")
		}
		b.WriteString(markdownTable(part.table()))
	}
	return b.String() + pageRepeat
}

// byRun splits the report into the entries that were measured on the same day in the same way, newest first.
func (r report) byRun() (parts []report) {
	day := func(x run) run {
		x.When = x.When.UTC().Truncate(24 * time.Hour)
		return x
	}
	for _, e := range r {
		i := slices.IndexFunc(parts, func(p report) bool { return day(p[0].Run) == day(e.Run) })
		if i < 0 {
			i, parts = len(parts), append(parts, nil)
		}
		parts[i] = append(parts[i], e)
	}
	slices.SortStableFunc(parts, func(a, b report) int { return b[0].Run.When.Compare(a[0].Run.When) })
	return parts
}

// markdownTable returns a table whose first line is the header.
func markdownTable(lines [][]string) string {
	var b strings.Builder
	for i, line := range lines {
		fmt.Fprintf(&b, "| %s |\n", strings.Join(line, " | "))
		if i == 0 {
			b.WriteString(strings.Repeat("|---", len(line)) + "|\n")
		}
	}
	return b.String()
}
