package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"odradek/node/env"
	"odradek/node/host/objectstore"
	"odradek/torture/local"
)

const parallelDownloads = 8

// tieredStore is the object store of a tieredRun.
type tieredStore struct {
	name, dir, url string
	open           func(key string) (io.ReadCloser, error) // uses none of the broker's code
	stop           func()
	isDownloaded   map[string]bool // by key
}

// startStore starts SeaweedFS in dir if it is installed. Otherwise dir itself is the store.
func startStore(ctx context.Context, dir string) (*tieredStore, error) {
	dir, err := filepath.Abs(dir)
	if err := errors.Join(err, os.MkdirAll(dir, 0o755)); err != nil {
		return nil, err
	}
	s := &tieredStore{name: "a directory", dir: dir, url: "file://" + dir, stop: func() {}}
	s.isDownloaded = map[string]bool{}
	s.open = func(key string) (io.ReadCloser, error) { return os.Open(filepath.Join(dir, key)) }
	if _, err := exec.LookPath("weed"); err != nil {
		return s, nil
	}
	server, err := local.StartSeaweedFS(ctx, dir)
	if err != nil {
		return nil, err
	}
	for name, value := range server.Env {
		_ = os.Setenv(name, value) // the names are valid
	}
	s.name, s.url, s.stop = "SeaweedFS", server.URL, server.Kill
	s.open = func(key string) (io.ReadCloser, error) {
		resp, err := http.Get(server.ObjectURL(key))
		if err != nil {
			return nil, err
		}
		if resp.StatusCode != http.StatusOK {
			return nil, errors.Join(fmt.Errorf("download %s: %s", key, resp.Status), resp.Body.Close())
		}
		return resp.Body, nil
	}
	return s, nil
}

// listNewSegments returns the keys of the segments that no earlier call has returned.
func (s *tieredStore) listNewSegments(ctx context.Context) (keys []string, err error) {
	store, err := objectstore.Open(s.url)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	for op := (env.Store{Kind: env.ListObjects, Key: "topics/", Len: 1000}); ; {
		listed := store.Do(ctx, &op)
		if listed.Err != nil || len(listed.Names) == 0 {
			return keys, listed.Err
		}
		for _, key := range listed.Names {
			if strings.Contains(key, "/segments/") && !s.isDownloaded[key] {
				keys = append(keys, op.Key+key)
				s.isDownloaded[key] = true
			}
			op.After = key
		}
	}
}

// downloadNewSegments reads and discards the segments of the latest round, and returns the rate in MB/s.
func (s *tieredStore) downloadNewSegments(ctx context.Context) (float64, error) {
	keys, err := s.listNewSegments(ctx)
	if err != nil {
		return 0, err
	}
	var size atomic.Int64
	start := time.Now()
	err = inParallel(parallelDownloads, func(first int) error {
		buffer := make([]byte, 1<<20)
		for i := first; i < len(keys); i += parallelDownloads {
			object, err := s.open(keys[i])
			if err != nil {
				return err
			}
			// The wrappers hide ReadFrom and WriteTo, which would use a small buffer.
			n, err := io.CopyBuffer(struct{ io.Writer }{io.Discard}, struct{ io.Reader }{object}, buffer)
			if err := errors.Join(err, object.Close()); err != nil {
				return err
			}
			size.Add(n)
		}
		return nil
	})
	return float64(size.Load()) / 1e6 / time.Since(start).Seconds(), err
}
