package main

import (
	"fmt"
	"runtime"

	"odradek/cmd/odradek/internal/version"
)

// versionCmd prints the version, like the flag --version.
type versionCmd struct{}

// Run prints one line.
func (versionCmd) Run() error {
	_, err := fmt.Println(versionLine())
	return err
}

func versionLine() string {
	return fmt.Sprintf("odradek %s (%s, %s/%s)", version.String(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}
