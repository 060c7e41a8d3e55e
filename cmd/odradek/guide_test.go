package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// progressLine is printed only if the machine is slow.
var progressLine = regexp.MustCompile(`(?m)^.* so far, [0-9.]+ a second\n`)

var seedOutput = flag.String("seed-output", "",
	`what to do with the numbers in the output of seeds that guides show: "compare" or "update"; default: ignore them`)

// TestGuides runs the commands of the README and of the guides, and compares their output with what the page shows.
// Each page has a script in testdata/guides. PREFIX selects the first command of the page that begins with it and
// has not run yet. Besides the commands of testscript there are:
//
//	page FILE                     selects the page
//	[!] run [OPTION...] PREFIX    runs a command of the page; with ! it must fail
//	start [OPTION...] PREFIX TEXT runs it in the background until its output in background.log matches TEXT
//	interrupt                     presses Ctrl-C for the last one that was started
//	untested PREFIX REASON        states why a command is not run
//	block PREFIX FILE             writes the indented block that begins with PREFIX to a file
//	shell COMMAND                 runs a command that is not on the page; shell-start COMMAND TEXT is like start
//
// The options are:
//
//	-numbers     numbers and ids in the output may differ
//	-seed        the same, but -seed-output applies: the output depends only on the commit
//	-eventually  the command is repeated until the cluster has reached the state that is shown
//	-repository  the command runs in the repository, with the real Go and the real ports
//
// All other commands run in a temporary directory. Ports from 9092 to 9406 are replaced by free ones, also those
// that odradek uses by default, and make does not compile.
func TestGuides(t *testing.T) {
	for _, program := range []string{"bash", "make"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	type command = func(*testscript.TestScript, bool, []string)
	of := func(method func(*guide, bool, []string)) command {
		return func(ts *testscript.TestScript, negated bool, args []string) {
			g := ts.Value(guideKey{}).(*guide)
			g.ts = ts
			method(g, negated, args)
		}
	}
	testscript.Run(t, testscript.Params{
		Dir:   "testdata/guides",
		Setup: func(e *testscript.Env) error { return setUpGuide(t, e) },
		Cmds: map[string]command{
			"page": of((*guide).selectPage), "run": of((*guide).run), "start": of((*guide).start),
			"interrupt": of((*guide).interrupt), "untested": of((*guide).untested), "block": of((*guide).block),
			"shell": of((*guide).shell), "shell-start": of((*guide).shellStart),
		},
	})
}

// pagesWithOwnTests need other programs. Their commands are run by the tests of the modules streams/verify and deploy.
var pagesWithOwnTests = []string{"docs/develop/streams.md", "docs/operate/deploy.md"}

func TestEachCommandOfTheGuidesIsInAScript(t *testing.T) {
	scripts, _ := filepath.Glob("testdata/guides/*.txtar")
	prefixes, name := map[string][]string{}, ""
	use := regexp.MustCompile(`(?m)^page (\S+)|^(?:\S+ )*?(?:run|start|untested) (?:-\w+ )*'([^']+)'`)
	for _, script := range scripts {
		text, err := os.ReadFile(script)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range use.FindAllStringSubmatch(string(text), -1) {
			name = cmp.Or(match[1], name)
			prefixes[name] = append(prefixes[name], match[2])
		}
	}
	pages, _ := fs.Glob(os.DirFS(repository), "docs/*/*.md")
	for _, name := range append(pages, "README.md", "maelstrom/README.md") {
		p, err := readPage(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range p.examples() {
			selects := func(prefix string) bool { return prefix != "" && strings.HasPrefix(x.command, prefix) }
			if !slices.ContainsFunc(prefixes[name], selects) && !slices.Contains(pagesWithOwnTests, name) {
				t.Errorf("%s: no script in testdata/guides has a line run, start or untested for: %s", name, x.command)
			}
		}
	}
}

// guide is the state of one script.
type guide struct {
	ts         *testscript.TestScript
	env        []string
	page       *page
	used       map[int]bool // the examples that have run, by their index
	portOffset int
	background []*exec.Cmd
}

type guideKey struct{}

// Ports of the guides.
const (
	firstGuidePort = 9092
	lastGuidePort  = 9406
)

// defaultPorts is a shell script that adds the ports that odradek would use by default. The verbs are the client
// port and the controller port.
const defaultPorts = `case " $* " in
*" -b "* | *" --bootstrap-server "*) ;;
" topic "* | " backup flush "*) set -- "$@" -b 127.0.0.1:%[1]d ;;
*" --config "*) ;;
" dev "* | " chaos "*) set -- "$@" --port %[1]d ;;
" serve "*) set -- "$@" --override listeners=PLAINTEXT://127.0.0.1:%[1]d,CONTROLLER://127.0.0.1:%[2]d \
	--override controller.quorum.voters=1@127.0.0.1:%[2]d ;;
" produce "* | " consume "* | " group "* | " cluster "* | " transaction "* | " acl "* | " dead-letters "*)
	set -- "$@" -b 127.0.0.1:%[1]d ;;
esac`

func setUpGuide(t *testing.T, e *testscript.Env) error {
	port := freePorts(t, 4)
	g := &guide{portOffset: port - firstGuidePort}
	e.Values[guideKey{}] = g
	e.Defer(func() {
		for _, c := range g.background {
			_ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) // it may have exited
			_ = c.Wait()
		}
	})
	e.Setenv("HOME", e.WorkDir)
	e.Setenv("STORE", "file://"+e.WorkDir+"/data-dev/store") // each command has its own shell, so an export is lost
	e.Setenv("MAKEFLAGS", "--silent GO=true")
	installErr := installBinary(e, fmt.Sprintf(defaultPorts, port, port+1))
	g.env = e.Vars
	makefile, err := filepath.Abs(filepath.Join(repository, "Makefile"))
	return errors.Join(installErr, err, os.Symlink(makefile, filepath.Join(e.WorkDir, "Makefile")))
}

var portInText = regexp.MustCompile(`:\d{4,5}\b`)

// shiftPorts adds by to each port in text that is in the range of the guides after from was subtracted.
func shiftPorts(text string, from, by int) string {
	return portInText.ReplaceAllStringFunc(text, func(match string) string {
		port, _ := strconv.Atoi(match[1:])
		if port-from < firstGuidePort || port-from > lastGuidePort {
			return match
		}
		return fmt.Sprintf(":%d", port+by)
	})
}

func (g *guide) selectPage(_ bool, args []string) {
	p, err := readPage(args[0])
	g.ts.Check(err)
	g.page, g.used = p, map[int]bool{}
}

// take returns the first example that begins with prefix and has not run yet.
func (g *guide) take(prefix string) example {
	for i, x := range g.page.examples() {
		if strings.HasPrefix(x.command, prefix) && !g.used[i] {
			g.used[i] = true
			return x
		}
	}
	g.ts.Fatalf("%s has no further command %s", g.page.path, prefix)
	return example{}
}

func (g *guide) untested(_ bool, args []string) {
	if len(args) != 2 {
		g.ts.Fatalf("usage: untested PREFIX REASON")
	}
	g.take(args[0])
}

func (g *guide) block(_ bool, args []string) {
	text := g.page.block(args[0])
	if text == "" {
		g.ts.Fatalf("%s has no block that begins with %s", g.page.path, args[0])
	}
	g.ts.Check(os.WriteFile(g.ts.MkAbs(args[1]), []byte(shiftPorts(text, 0, g.portOffset)), 0o644))
}

func (g *guide) command(text string, options flagSet) *exec.Cmd {
	c := exec.Command("bash", "-o", "pipefail", "-c", shiftPorts(text, 0, g.portOffset))
	c.Dir, c.Env, c.SysProcAttr = g.ts.MkAbs("."), g.env, &syscall.SysProcAttr{Setpgid: true}
	if options.has("-repository") {
		c.Dir, c.Env = repository, append(os.Environ(), "MAKEFLAGS=--silent")
	}
	return c
}

// guideTimeout is how long a command may take to print what is expected.
const guideTimeout = time.Minute

// poll calls isDone until it returns true, for at most guideTimeout.
func poll(isDone func() bool) bool {
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for start := time.Now(); time.Since(start) < guideTimeout; <-ticker.C {
		if isDone() {
			return true
		}
	}
	return false
}

// difference returns an error unless output is what the page shows for the example, or the page shows nothing.
func (g *guide) difference(x example, output string, options flagSet) error {
	output = shiftPorts(output, g.portOffset, -g.portOffset)
	if options.has("-seed") && *seedOutput == "update" {
		return g.page.replaceOutput(x, output)
	}
	anyNumbers := options.has("-numbers") || (options.has("-seed") && *seedOutput != "compare")
	if shown := g.page.text(x.from, x.to, x.indent); shown != "" && !isShown(output, shown, anyNumbers) {
		return fmt.Errorf("it prints\n%s\nbut %s shows\n%s\n(make docs updates the output of seeds)",
			output, g.page.path, shown)
	}
	return nil
}

// repositoryLock keeps one script from building a binary that another one runs.
var repositoryLock sync.Mutex

func (g *guide) run(mustFail bool, args []string) {
	options, x := flagSet(args[:len(args)-1]), g.take(args[len(args)-1])
	if options.has("-repository") {
		repositoryLock.Lock()
		defer repositoryLock.Unlock()
	}
	var problem error
	poll(func() bool {
		output, err := g.command(x.command, options).CombinedOutput()
		if (err != nil) != mustFail {
			problem = fmt.Errorf("its error is %v:\n%s", err, output)
		} else {
			problem = g.difference(x, progressLine.ReplaceAllString(string(output), ""), options)
		}
		return problem == nil || !options.has("-eventually")
	})
	g.ts.Check(problem)
}

func (g *guide) shell(_ bool, args []string) {
	if output, err := g.command(args[0], nil).CombinedOutput(); err != nil {
		g.ts.Fatalf("%v:\n%s", err, output)
	}
}

func (g *guide) start(_ bool, args []string) {
	options, x := flagSet(args[:len(args)-2]), g.take(args[len(args)-2])
	g.ts.Check(g.difference(x, g.startInBackground(x.command, args[len(args)-1]), options))
}

func (g *guide) shellStart(_ bool, args []string) { g.startInBackground(args[0], args[1]) }

// startInBackground starts a command, and returns its output once that matches the regular
// expression text. As on a terminal its input stays open.
func (g *guide) startInBackground(command, text string) (output string) {
	name := g.ts.MkAbs("background.log")
	g.ts.Check(os.RemoveAll(name)) // an earlier command may still write to it
	log, err := os.Create(name)
	g.ts.Check(err)
	defer log.Close()
	c := g.command(command, nil)
	c.Stdout, c.Stderr = log, log
	_, err = c.StdinPipe() // Wait closes it
	g.ts.Check(err)
	g.ts.Check(c.Start())
	g.background = append(g.background, c)
	hasText := func() bool {
		output = g.ts.ReadFile(name)
		return regexp.MustCompile(text).MatchString(output)
	}
	if !poll(hasText) {
		g.ts.Fatalf("it did not print %q:\n%s", text, output)
	}
	return output
}

func (g *guide) interrupt(bool, []string) {
	c := g.background[len(g.background)-1]
	g.background = g.background[:len(g.background)-1]
	g.ts.Check(syscall.Kill(-c.Process.Pid, syscall.SIGINT))
	_ = c.Wait() // make reports the signal as an error
}
