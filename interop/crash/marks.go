package main

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"odradek/internal/fusedisk"
)

// The marked program writes the number of a place to a file on the disk before it carries out the operation, and "-"
// afterwards, from the same thread. An env.Disk takes the number to the host in its field Flags, which only Open uses.
const (
	marksVariable = "ODRADEK_CRASH_MARKS"
	marksFile     = "marks"
	firstPlace    = 1000 // above all real flags
)

//go:embed marks.go.txt
var marksPackage []byte

// place is an expression in the code that syncs, renames or deletes.
type place struct {
	name   string // file:function:operation, and #2 and so on if that is not unique
	number int
	isSync bool
}

var (
	markedKind = regexp.MustCompile(`^env\.(Sync|SyncDir|Rename|Remove)$`)
	// markedHelper matches functions that only wrap an operation. Their callers are the places.
	markedHelper = regexp.MustCompile(`^diskio\.(SyncDir|Remove)$`)
	// markedCall matches calls outside of machines. They all return only an error.
	markedCall = regexp.MustCompile(
		`\.Sync$|^os\.(Rename|Remove|RemoveAll|Link)$|^dirsync\.|syncParents$|^syncAndClose$|` +
			`^(unix|syscall)\.(F(data)?sync|Rmdir|Unlink|Rename)$`,
	)
	// unmarkedFile matches the files that do not belong to a node, or to a command for its files.
	unmarkedFile = regexp.MustCompile(`_test\.go$|/testdata/|^cmd/odradek/(torture|output_files|internal/tools/)`)
)

// writeOverlay writes the marked sources to a directory, and returns the file for "go build -overlay".
func writeOverlay(dir string) (places []place, overlay string, err error) {
	sources := map[string][]byte{"internal/crashmark/marks.go": marksPackage}
	visit := func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".go" || unmarkedFile.MatchString(name) {
			return err
		}
		if isBuilt, err := build.Default.MatchFile(filepath.Split(name)); !isBuilt {
			return err
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		m := &marker{file: name, places: places}
		marked, err := m.mark(text)
		if len(m.insertions) > 0 {
			sources[name], places = marked, m.places
		}
		return err
	}
	if err := cmp.Or(filepath.WalkDir("node", visit), filepath.WalkDir("cmd/odradek", visit)); err != nil {
		return nil, "", err
	}
	replace := map[string]string{}
	for name, text := range sources {
		replace[name] = filepath.Join(dir, strings.ReplaceAll(name, "/", "_"))
		if err := os.WriteFile(replace[name], text, 0o644); err != nil {
			return nil, "", err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	overlay = filepath.Join(dir, "overlay.json")
	return places, overlay, cmp.Or(err, os.WriteFile(overlay, text, 0o644))
}

// marker marks the places of one file.
type marker struct {
	file, function string
	places         []place // also those of earlier files
	insertions     []insertion
	needsImport    bool
}

type insertion struct {
	at   token.Pos
	text string
}

func (m *marker) mark(text []byte) ([]byte, error) {
	f, err := parser.ParseFile(token.NewFileSet(), m.file, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	ast.Inspect(f, m.visit)
	if m.needsImport {
		m.insert(f.Name.End(), `; import "odradek/internal/crashmark"`)
	}
	slices.SortStableFunc(m.insertions, func(a, b insertion) int { return cmp.Compare(b.at, a.at) })
	for _, in := range m.insertions {
		text = slices.Insert(text, int(in.at-f.FileStart), []byte(in.text)...)
	}
	return text, nil
}

func (m *marker) isInHelper() bool {
	return markedHelper.MatchString(filepath.Base(filepath.Dir(m.file)) + "." + m.function)
}

func (m *marker) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncDecl:
		m.function = n.Name.Name
		if m.isInHelper() {
			m.insert(n.Type.Params.Closing, ", place int")
		}
		if m.file == "node/host/disk_perform.go" && m.function == "perform" {
			m.insert(n.Body.Lbrace+1, "defer crashmark.Enter(r.ops[0].Flags)();")
			m.needsImport = true
		}
	case *ast.KeyValueExpr:
		kind := types.ExprString(n.Value)
		switch {
		case types.ExprString(n.Key) != "Kind" || !markedKind.MatchString(kind):
		case m.isInHelper():
			m.insert(n.End(), ", Flags: place")
		default:
			m.insert(n.End(), ", Flags: "+m.add(kind))
		}
	case *ast.CallExpr:
		switch callee := types.ExprString(n.Fun); {
		case markedHelper.MatchString(callee):
			m.insert(n.Args[len(n.Args)-1].End(), ", "+m.add(callee))
		case markedCall.MatchString(callee) &&
			(strings.HasPrefix(m.file, "node/host/") || strings.HasPrefix(m.file, "cmd/")) &&
			callee != "recovery.Sync":
			m.insert(n.Pos(), "crashmark.Call("+m.add(callee)+", func() error { return ")
			m.insert(n.End(), " })")
			m.needsImport = true
		}
	}
	return true
}

func (m *marker) insert(at token.Pos, text string) {
	m.insertions = append(m.insertions, insertion{at, text})
}

// add adds a place in the current function, and returns its number.
func (m *marker) add(operation string) string {
	base := m.file + ":" + m.function + ":" + operation[strings.LastIndex(operation, ".")+1:]
	p := place{base, firstPlace + len(m.places), strings.Contains(strings.ToLower(operation), "sync")}
	for i := 2; slices.ContainsFunc(m.places, func(other place) bool { return other.name == p.name }); i++ {
		p.name = fmt.Sprint(base, "#", i)
	}
	m.places = append(m.places, p)
	return strconv.Itoa(p.number)
}

// readMarks sets the log to all operations but the marks, and notes the places of those after begin.
func (r *recording) readMarks(log []fusedisk.Op) {
	r.places, r.reached = map[int][]int{}, map[int]bool{}
	entered, hasStarted := map[uint32][]int{}, false // by thread
	for _, op := range log {
		places := entered[op.Thread]
		number, err := strconv.Atoi(string(op.Data[:min(len(op.Data), 8)]))
		switch {
		case op.Path != marksFile:
			hasStarted = hasStarted || op.Note == begin{}
			if hasStarted && isSync(op) {
				r.places[len(r.log)] = slices.Clone(places)
			}
			r.log = append(r.log, op)
		case err == nil:
			entered[op.Thread], r.reached[number] = append(places, number), hasStarted
		case len(places) > 0:
			entered[op.Thread] = places[:len(places)-1]
		}
	}
}
