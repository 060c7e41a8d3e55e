package house

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
)

var (
	storageMark = regexp.MustCompile(`(?i)storage.?mark`)
	markAsNoun  = regexp.MustCompile(`(?i)\bmarks?\b`)
	markAsVerb  = regexp.MustCompile(`(?i)\b(un)?mark(ed|ing)\b`)
)

// reservesMark keeps one meaning for "mark" in the names and comments of node and sim: the storage mark of a
// log directory. A file that has named the storage mark may shorten it. Watermark and marker are other words.
func reservesMark(f *File, report reporter) {
	if !below(f.dir(), "node", "sim") {
		return
	}
	namesStorageMark := storageMark.MatchString(f.text)
	check := func(at token.Pos, text string) {
		if markAsVerb.MatchString(text) || (markAsNoun.MatchString(text) && !namesStorageMark) {
			report(at, `"mark" means the storage mark: name it so, or use a word such as flag, set or record`)
		}
	}
	f.declaredNames(func(id *ast.Ident) { check(id.Pos(), strings.Join(identifierWords(id.Name), " ")) })
	for _, group := range f.AST.Comments {
		for _, comment := range group.List {
			check(comment.Pos(), comment.Text)
		}
	}
}
