package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"strings"
)

// newHeader is the header of a new patch. It is not valid until its fields are filled in.
const newHeader = `What goes wrong, and its consequence.

Source:
Simulator: default

`

// diffStart is the first line of the diff of a file.
const diffStart = "diff --git "

// indexLine matches the hashes in a diff, which change with every edit of the file.
var indexLine = regexp.MustCompile(`(?m)^index .*\n`)

// save writes the unstaged changes of Go files to the patch of a mutant. An existing patch keeps its header.
func save(name string) error {
	if ok, _ := path.Match("*/*", name); !ok {
		return fmt.Errorf("the name %q is not of the form DIRECTORY/NAME", name)
	}
	c := exec.Command("git", "diff", "--no-color", "--no-ext-diff", "--src-prefix=a/", "--dst-prefix=b/", "--", "*.go")
	c.Stderr = os.Stderr
	diff, err := c.Output()
	if err != nil {
		return fmt.Errorf("git diff: %w", err)
	}
	if len(diff) == 0 {
		return errors.New("no Go file has unstaged changes: write the bug into the code first")
	}
	file := patchPath(name)
	old, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		old, err = []byte(newHeader), os.MkdirAll(path.Dir(file), 0o777)
	}
	if err != nil {
		return err
	}
	header, _, _ := strings.Cut(string(old), diffStart)
	if err := os.WriteFile(file, append([]byte(header), indexLine.ReplaceAll(diff, nil)...), 0o666); err != nil {
		return err
	}
	fmt.Printf("wrote %s; remove the bug from the work tree with: git apply -R %s\n", file, file)
	return nil
}
