package house

import (
	"go/ast"
	"regexp"
	"strings"
)

// article may stand before the name in the comment on a type.
var article = regexp.MustCompile(`^(A|An|The) `)

// hasDocComments reports comments on functions and types that do not begin with the name,
// as Go's do. Tests are free, because their names say what they hold.
func hasDocComments(f *File, report reporter) {
	if f.Test {
		return
	}
	for _, d := range f.AST.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			beginsWithName(d.Name, d.Doc, report)
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if t, ok := spec.(*ast.TypeSpec); ok {
					doc := t.Doc
					if !d.Lparen.IsValid() {
						doc = d.Doc
					}
					beginsWithName(t.Name, doc, report)
				}
			}
		}
	}
}

func beginsWithName(name *ast.Ident, doc *ast.CommentGroup, report reporter) {
	if doc == nil {
		return
	}
	text := article.ReplaceAllString(doc.Text(), "")
	if text != "" && !strings.HasPrefix(text, name.Name) {
		report(name.Pos(), "the comment on %s begins with %q instead of its name", name.Name, strings.Fields(text)[0])
	}
}
