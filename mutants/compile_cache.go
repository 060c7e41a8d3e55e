package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/gcexportdata"
)

// The go command compiles a package again whenever a package below it has changed: a patch in node/storage costs
// twenty packages. But the compiler reads only the export data of the imports, which most patches leave as it is.
// So the builds run the compiler through this program, which reuses its earlier result if the sources and that data
// are the same. The linker refuses a package that was compiled with other export data.

// toolexecCommand is the command of this program that go -toolexec calls.
const toolexecCommand = "toolexec"

// runTool runs a tool of the go command, unless cacheDir has its result. All builds with the same cacheDir must
// have the same flags.
func runTool(cacheDir, tool string, args []string) error {
	c := exec.Command(tool, args...)
	c.Stdout, c.Stderr = os.Stdout, os.Stderr
	if filepath.Base(tool) != "compile" || !strings.HasPrefix(flagValue(args, "-p"), "odradek/") {
		return c.Run()
	}
	key, err := hashInputs(tool, args)
	if err != nil {
		return err
	}
	cached, output := filepath.Join(cacheDir, key), flagValue(args, "-o")
	if os.Link(cached, output) == nil {
		return nil
	}
	if err := c.Run(); err != nil {
		return err
	}
	if err := os.Link(output, cached); !errors.Is(err, fs.ErrExist) { // another build may have been faster
		return err
	}
	return nil
}

// flagValue returns the argument after a flag, or "".
func flagValue(args []string, name string) string {
	if i := slices.Index(args, name); i >= 0 && i+1 < len(args) {
		return args[i+1]
	}
	return ""
}

// hashInputs returns a hash of the sources in a command line of the compiler, and of the export data of their imports.
func hashInputs(compiler string, args []string) (string, error) {
	h := sha256.New()
	fmt.Fprintln(h, compiler, flagValue(args, "-p"))
	for _, arg := range args {
		if filepath.Ext(arg) != ".go" {
			continue
		}
		source, err := os.ReadFile(arg)
		if err != nil {
			return "", err
		}
		h.Write(source)
	}
	imports, err := os.ReadFile(flagValue(args, "-importcfg"))
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(string(imports)) {
		if !strings.HasPrefix(line, "packagefile ") {
			continue
		}
		_, archive, _ := strings.Cut(strings.TrimSpace(line), "=")
		if err := copyExportData(h, archive); err != nil {
			return "", fmt.Errorf("%s: %w", archive, err)
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

func copyExportData(to io.Writer, archive string) error {
	f, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer f.Close()
	//lint:ignore SA1019 only the compiler's own archive has what it reads; NewReader finds that until Go 1.29
	data, err := gcexportdata.NewReader(f)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, data)
	return err
}
