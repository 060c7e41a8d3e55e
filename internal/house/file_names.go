package house

import (
	"path"
	"regexp"
	"strings"
)

var (
	fileMention = regexp.MustCompile(`[a-z0-9_/]+\.(go|txt|md)\b`)
	commentWord = regexp.MustCompile(`[a-z0-9]+`)
)

// joinedFileNames returns files whose name joins two words without an underscore. Words are
// what identifiers and comments of the module consist of.
func (t *Tree) joinedFileNames() (found []Finding) {
	words := map[string]bool{"syscalls": true}
	for _, f := range t.Files {
		f.addWords(words)
	}
	for _, f := range t.Files {
		name := strings.TrimSuffix(path.Base(f.Path), ".go")
		for _, part := range strings.Split(name, "_") {
			if first, second := joined(part, words); first != "" {
				found = append(found,
					Finding{f.Path, 1, "file name", part + " is two words: write " + first + "_" + second})
			}
		}
	}
	return found
}

// joined returns the two words that an unknown one consists of, or "".
func joined(part string, words map[string]bool) (first, second string) {
	const shortest = 3
	if words[part] {
		return "", ""
	}
	for i := shortest; i <= len(part)-shortest; i++ {
		if words[part[:i]] && words[part[i:]] {
			return part[:i], part[i:]
		}
	}
	return "", ""
}

func (f *File) addWords(words map[string]bool) {
	f.eachName(func(name string) {
		for _, word := range identifierWords(name) {
			words[word] = true
		}
	})
	for _, group := range f.AST.Comments {
		text := fileMention.ReplaceAllString(strings.ToLower(group.Text()), "")
		for _, word := range commentWord.FindAllString(text, -1) {
			words[word] = true
		}
	}
}
