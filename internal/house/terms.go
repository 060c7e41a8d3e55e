package house

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
)

// discouraged are words that no identifier contains, with the usual term of Kafka, Go or
// the literature.
var discouraged = termTable(`
	response, respond:      answer answers answered answering answerer
	request:                ask asks asked asker asking question questions
	notify, report, send:   tell tells told untold
	timeout:                patience patient
	previous, old:          former
	removed, closed:        gone begone
	incarnation, lifetime:  life lives born die dies dying stillborn
	started:                begun
	repair, restore:        mend mends mended mending
	uncertain, unknown:     doubt doubtful unsure vague maybe maybes
	pending, required:      owe owes owed debt
	next owner, successor:  heir heirs
	reason:                 why
	the subject by name:    who what whats whose nobody anybody somebody everybody
	finish, resolve, apply: settle settles settled settling settler unsettled
	heartbeat:              beat beats pulse
	address, listener:      door doors
	damage, disturb:        hurt wounded befall
	idle, stalled:          calm asleep drowse drowsy doze dozes nap naps still
	active, wake up:        astir rouse stir stirs stirring
	lost storage:           bereft bereave bereaved
	check, scan:            glance glimpse glimpses peep
	ignore, clear:          forgive excuse excused pardon
	wrong, stale:           lie lies liar
	unreachable:            deaf haunted
	follow, set:            obey feel confess believe believes believed trusting
	in flight:              flying fly
	example, test double:   toy
	rate, interval:         pace
	victim of a fault:      struck strike
	remove, reject:         expel condemn dismiss doomed forsake bury
	connect, disconnect:    greet greeted greeting welcome goodbye
	user, client:           stranger strangers loner loners crowd
	step function, maximum: ladder climb peaks
	diagram:                picture pictures
	fault:                  mischief
`)

// unclear are words and phrases that no comment or text contains, with a better one.
var unclear = []struct {
	pattern *regexp.Regexp
	better  string
}{
	{regexp.MustCompile(`\btells? whether\b`), "reports whether"},
	{regexp.MustCompile(`(?i)\b(is|are|was|were) told\b`), "gets, or is notified"},
	{regexp.MustCompile(`(?i)\b(nobody|anybody|somebody|everybody|whoever)\b`),
		"the noun: which client, node or function"},
	{regexp.MustCompile(`(?i)\b(lest|surely|hence|thereby|befalls?|in vain)\b`), "plain words"},
	{regexp.MustCompile(`(?i)\b(bereft|astir|rouse[ds]?|drowsy|forgiven?|obeys?|confess(es)?)\b`), "a standard term"},
}

func termTable(text string) map[string]string {
	terms := map[string]string{}
	for _, line := range strings.Split(strings.TrimSpace(text), "\n") {
		better, words, _ := strings.Cut(strings.TrimSpace(line), ":")
		for _, word := range strings.Fields(words) {
			terms[word] = better
		}
	}
	return terms
}

var wordPattern = regexp.MustCompile(`[A-Z]+[a-z0-9]*|[a-z0-9]+`)

// identifierWords splits a name: "errHTTPTimeout" is "err", "httptimeout"; for words of
// which the second begins with one capital letter the split is exact.
func identifierWords(name string) []string {
	words := wordPattern.FindAllString(name, -1)
	for i, word := range words {
		words[i] = strings.ToLower(word)
	}
	return words
}

// usesStandardTerms reports discouraged words in declared names, comments and texts.
func usesStandardTerms(f *File, report reporter) {
	f.declaredNames(func(id *ast.Ident) {
		for _, word := range identifierWords(id.Name) {
			if better, bad := discouraged[word]; bad {
				report(id.Pos(), "%s: instead of %q use a standard term, such as: %s", id.Name, word, better)
			}
		}
	})
	check := func(at token.Pos, kind, text string) {
		for _, u := range unclear {
			if found := u.pattern.FindString(text); found != "" {
				report(at, "%s: instead of %q write %s", kind, found, u.better)
			}
		}
	}
	for _, group := range f.AST.Comments {
		for _, comment := range group.List {
			check(comment.Pos(), "comment", comment.Text)
		}
	}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		// raw strings are patterns and tables
		if text, is := n.(*ast.BasicLit); is && text.Kind == token.STRING && text.Value[0] == '"' {
			check(text.Pos(), "text", text.Value)
		}
		return true
	})
}

// declaredNames calls visit for each name that the file declares, local ones included.
func (f *File) declaredNames(visit func(*ast.Ident)) {
	ast.Inspect(f.AST, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			visit(n.Name)
		case *ast.TypeSpec:
			visit(n.Name)
		case *ast.Field:
			visitAll(n.Names, visit)
		case *ast.ValueSpec:
			visitAll(n.Names, visit)
		case *ast.AssignStmt:
			if n.Tok == token.DEFINE {
				visitNew(n.Lhs, visit)
			}
		case *ast.RangeStmt:
			if n.Tok == token.DEFINE {
				visitNew([]ast.Expr{n.Key, n.Value}, visit)
			}
		}
		return true
	})
}

func visitAll(names []*ast.Ident, visit func(*ast.Ident)) {
	for _, name := range names {
		visit(name)
	}
}

func visitNew(left []ast.Expr, visit func(*ast.Ident)) {
	for _, e := range left {
		if id, ok := e.(*ast.Ident); ok {
			visit(id)
		}
	}
}

// eachName calls visit for each identifier in the file.
func (f *File) eachName(visit func(string)) {
	ast.Inspect(f.AST, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok {
			visit(id.Name)
		}
		return true
	})
}
