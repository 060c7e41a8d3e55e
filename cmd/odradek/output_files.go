package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
)

// writeFile creates a file with what write writes, and names it on standard error. It does nothing if name is "".
func writeFile(name string, write func(io.Writer) error) error {
	if name == "" {
		return nil
	}
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	if err := errors.Join(write(f), f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	announceFile(name)
	return nil
}

func announceFile(name string) { fmt.Fprintln(os.Stderr, "wrote", name) }

// checkWritable returns an error if one of the files cannot be written, so that a long run does not end with it.
// It changes no file, and ignores the name "".
func checkWritable(names ...string) error {
	for i, name := range names {
		if name == "" {
			continue
		}
		if slices.Contains(names[:i], name) {
			return fmt.Errorf("two flags write the file %s: give each a file of its own", name)
		}
		_, missing := os.Lstat(name)
		f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o666)
		if err == nil {
			err = f.Close()
		}
		if err == nil && missing != nil {
			err = os.Remove(name)
		}
		if err != nil {
			return fmt.Errorf("cannot write a file: %w", err)
		}
	}
	return nil
}
