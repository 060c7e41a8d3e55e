package house

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// indexPage lists all pages in the folders of docs.
const indexPage = "docs/README.md"

// document is a text for readers.
type document struct{ path, text string }

// readDocuments returns the documents in docs and in the root. The changelog is left out: it names
// paths of earlier releases.
func readDocuments(root string) (documents []document, err error) {
	paths, err := filepath.Glob(filepath.Join(root, "docs", "*", "*.md"))
	if err != nil {
		return nil, fmt.Errorf("house: %w", err)
	}
	for _, name := range []string{"README.md", "CONTRIBUTING.md", "SECURITY.md", indexPage} {
		paths = append(paths, filepath.Join(root, name))
	}
	for _, file := range paths {
		text, err := os.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("house: %w", err)
		}
		name, _ := filepath.Rel(root, file) // both are absolute
		documents = append(documents, document{filepath.ToSlash(name), string(text)})
	}
	return documents, nil
}

// repositoryPath matches files and directories of this repository in a text; * stands for any
// characters of a name.
var repositoryPath = regexp.MustCompile("(?:^|[\\s`(\"])((?:" + strings.Join(allRoots, "|") +
	`|docs|proof|\.ci)/[\w./*-]*[\w*])`)

var (
	markdownLink = regexp.MustCompile(`\]\(([\w./-]*)(?:#([\w-]+))?\)`) // to a file of the repository, or a heading
	markdownCode = regexp.MustCompile("(?s)```.*?```")
	heading      = regexp.MustCompile(`(?m)^#+ (.*)`)
	notInAnchor  = regexp.MustCompile(`[^\w -]`)
	pagePath     = regexp.MustCompile(`\bdocs/[\w/]+\.(md|txt|json|svg)\b`)
)

// brokenLinks returns the paths and links in documents that lead nowhere, the pages that the index does not list, and
// the pages that Go files name and that do not exist.
func (t *Tree) brokenLinks() (found []Finding) {
	report := func(file string, line int, text string) { found = append(found, Finding{file, line, "link", text}) }
	index, _ := os.ReadFile(filepath.Join(t.root, indexPage)) // without it, no page is listed
	for _, d := range t.documents {
		page, isPage := strings.CutPrefix(d.path, "docs/")
		if isPage && d.path != indexPage && !strings.Contains(string(index), "]("+page+")") {
			report(d.path, 1, indexPage+" does not list this page")
		}
		for i, line := range strings.Split(d.text, "\n") {
			for _, match := range repositoryPath.FindAllStringSubmatch(line, -1) {
				if !t.hasFile(match[1]) {
					report(d.path, i+1, match[1]+" does not exist")
				}
			}
		}
		// Code has calls such as f[T](x).
		prose := markdownCode.ReplaceAllStringFunc(d.text, func(code string) string {
			return strings.Repeat("\n", strings.Count(code, "\n"))
		})
		for i, line := range strings.Split(prose, "\n") {
			for _, match := range markdownLink.FindAllStringSubmatch(line, -1) {
				file := path.Join(path.Dir(d.path), cmp.Or(match[1], path.Base(d.path)))
				if !t.hasFile(file) {
					report(d.path, i+1, file+" does not exist")
				} else if match[2] != "" && !t.hasHeading(file, match[2]) {
					report(d.path, i+1, file+" has no heading #"+match[2])
				}
			}
		}
	}
	for _, f := range t.Files {
		for _, at := range pagePath.FindAllStringIndex(f.text, -1) {
			if page := f.text[at[0]:at[1]]; !t.hasFile(page) {
				report(f.Path, 1+strings.Count(f.text[:at[0]], "\n"), page+" does not exist")
			}
		}
	}
	return found
}

// hasFile reports whether a file or a directory of the repository matches a pattern.
func (t *Tree) hasFile(pattern string) bool {
	files, err := filepath.Glob(filepath.Join(t.root, pattern))
	return err == nil && len(files) > 0
}

// hasHeading reports whether a Markdown file has a heading to which GitHub gives this anchor.
func (t *Tree) hasHeading(file, anchor string) bool {
	text, _ := os.ReadFile(filepath.Join(t.root, file)) // a file that cannot be read has no headings
	return slices.ContainsFunc(heading.FindAllStringSubmatch(string(text), -1), func(match []string) bool {
		return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-") == anchor
	})
}
