package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// noAssertions is the diff that all programs are built with.
const noAssertions = patchDir + "/no_assertions.diff"

// streamsEnv is the environment for the modules below streams, as STREAMS_GO in the Makefile.
var streamsEnv = []string{"GOTOOLCHAIN=go1.27.3", "CGO_ENABLED=0"}

// program is the command or the tests in a directory of the repository.
type program struct {
	dir    string
	isTest bool
	// isOptimized is for a program that runs for long. It shares no compiled packages with the other builds.
	isOptimized bool
}

// changes is a patch, or mutants behind switches.
type changes interface {
	// apply returns the changed content of files, by their absolute paths.
	apply() (map[string]string, error)
}

// build builds a program with changes, which may be empty, and returns the path of the binary. It creates its
// files in dir, and shares compiled packages with all builds that have the same cacheDir.
func (p program) build(ctx context.Context, edits changes, dir, cacheDir string) (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	overlay, err := writeOverlay(edits, dir)
	if err != nil {
		return "", err
	}
	args := []string{"build", "-buildvcs=false"}
	if p.isTest {
		args = []string{"test", "-c", "-vet=off"}
	}
	binary := filepath.Join(dir, "program")
	args = append(args, "-o", binary, "-overlay", overlay, "-ldflags=-s -w")
	if !p.isOptimized {
		args = append(args,
			"-gcflags=odradek/...=-l -dwarf=false", // inlining would put the bodies of functions into the export data
			fmt.Sprintf("-toolexec='%s' %s '%s'", self, toolexecCommand, cacheDir))
	}
	c := exec.CommandContext(ctx, "go", args...)
	c.Dir, c.Env = p.dir, append(os.Environ(), "GOGC=400", "GOTMPDIR="+dir)
	if strings.HasPrefix(p.dir, "streams") {
		c.Env = append(c.Env, streamsEnv...)
	}
	if output, err := c.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building %s: %w\n%s", p.dir, err, output)
	}
	return binary, nil
}

// writeOverlay writes the changed files to dir, with those of noAssertions. It returns the file for go -overlay.
func writeOverlay(edits changes, dir string) (string, error) {
	common, _, err := readPatch(noAssertions)
	if err != nil {
		return "", err
	}
	files, err := common.apply()
	if err != nil {
		return "", err
	}
	edited, err := edits.apply()
	if err != nil {
		return "", err
	}
	maps.Copy(files, edited)
	copies := map[string]string{}
	for name, text := range files {
		copies[name] = filepath.Join(dir, fmt.Sprintf("%d_%s", len(copies), filepath.Base(name)))
		if err := os.WriteFile(copies[name], []byte(text), 0o666); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": copies})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, text, 0o666)
}

// runGo runs a subcommand of go with a mutant.
func runGo(ctx context.Context, name, subcommand string, args []string) error {
	m, err := loadMutant(name)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	overlay, err := writeOverlay(m.patch, dir)
	if err != nil {
		return err
	}
	c := exec.CommandContext(ctx, "go", append([]string{subcommand, "-overlay", overlay}, args...)...)
	c.Stdout, c.Stderr = os.Stdout, os.Stderr
	return c.Run()
}
