package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// startProfile takes a CPU profile of our own broker's first node during a round, if -profiles is set. done waits
// for the profile and takes an allocation profile.
func (o *options) startProfile(ctx context.Context, r round) (done func() error) {
	if o.profiles == "" || r.name != own {
		return func() error { return nil }
	}
	base, debug := filepath.Join(o.profiles, profileFileName(r.measurement)), r.Nodes[0].Debug
	exited := make(chan error, 1)
	go func() {
		exited <- download(ctx, fmt.Sprintf("http://%s/debug/pprof/profile?seconds=%d",
			debug, max(1, int(r.length.Seconds()))), base+".cpu")
	}()
	return func() error {
		return errors.Join(<-exited, download(ctx, "http://"+debug+"/debug/pprof/allocs", base+".allocs"))
	}
}

// profileFileName returns the measurement's name with only letters, digits and dashes.
func profileFileName(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool {
		return !(('a' <= r && r <= 'z') || ('A' <= r && r <= 'Z') || ('0' <= r && r <= '9'))
	}), "-")
}

func download(ctx context.Context, url, name string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return fmt.Errorf("profile: %w", err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return fmt.Errorf("profile: %w", err)
	}
	defer resp.Body.Close()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return fmt.Errorf("profile: %w", err)
	}
	f, err := os.Create(name)
	if err != nil {
		return fmt.Errorf("profile: %w", err)
	}
	_, err = io.Copy(f, resp.Body)
	return errors.Join(err, f.Close())
}
