package house

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// document is a text for readers.
type document struct{ path, text string }

// readDocuments returns the documents in docs and in the root. The changelog is left out: it names
// paths of earlier releases.
func readDocuments(root string) (documents []document, err error) {
	paths, err := filepath.Glob(filepath.Join(root, "docs", "*", "*.md"))
	if err != nil {
		return nil, fmt.Errorf("house: %w", err)
	}
	for _, name := range []string{"README.md", "CONTRIBUTING.md", "SECURITY.md"} {
		paths = append(paths, filepath.Join(root, name))
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("house: %w", err)
		}
		name, _ := filepath.Rel(root, path) // both are absolute
		documents = append(documents, document{filepath.ToSlash(name), string(text)})
	}
	return documents, nil
}

// repositoryPath matches files and directories of this repository in a text; * stands for any
// characters of a name.
var repositoryPath = regexp.MustCompile("(?:^|[\\s`(\"])((?:" + strings.Join(allRoots, "|") +
	`|docs|proof|\.ci)/[\w./*-]*[\w*])`)

// brokenLinks returns the paths in documents that do not exist.
func (t *Tree) brokenLinks() (found []Finding) {
	for _, d := range t.documents {
		for i, line := range strings.Split(d.text, "\n") {
			for _, match := range repositoryPath.FindAllStringSubmatch(line, -1) {
				if files, err := filepath.Glob(filepath.Join(t.root, match[1])); err != nil || len(files) == 0 {
					found = append(found, Finding{d.path, i + 1, "link", match[1] + " does not exist"})
				}
			}
		}
	}
	return found
}
