package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// errViolation marks the failure of a check, as opposed to one of this program.
var errViolation = errors.New("violation")

// check starts the nodes on a state, and returns errViolation unless they keep all promises. Then it leaves the files
// and the logs in keepIn, unless that is empty.
func (t *tool) check(ctx context.Context, s crashState, keepIn string) error {
	addrs := <-t.addrs
	defer func() { t.addrs <- addrs }()
	scratch, err := os.MkdirTemp(t.scratch, "state")
	if err != nil {
		return err
	}
	dir := filepath.Join(scratch, "files")
	if err := s.disk.Save(dir); err != nil {
		return err
	}
	c, err := newCluster(s.recording.script, t.binary, dir, scratch, addrs)
	if err != nil {
		return err
	}
	violation := s.promised.verify(ctx, c)
	err = cmp.Or(ctx.Err(), c.close())
	violation = cmp.Or(c.alarm(s.promised.allowedAlarms), violation)
	t.checked.Add(1)
	if err == nil && violation != nil {
		err = fmt.Errorf("%w: %v: %w", errViolation, s, violation)
		if keepIn != "" {
			err = errors.Join(err, keep(s, scratch, keepIn))
		}
	}
	return errors.Join(err, os.RemoveAll(scratch))
}

// verify starts a cluster, and checks all claims.
func (p *promises) verify(ctx context.Context, c *cluster) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	go func() { // after an alarm a claim may wait until the timeout
		for ctx.Err() == nil && c.alarm(p.allowedAlarms) == nil {
			time.Sleep(10 * pollInterval)
		}
		cancel()
	}()
	if err := forClaims(p.beforeStart, func(holds claim) error { return holds(ctx, c) }); err != nil {
		return err
	}
	if err := start(ctx, c.nodes...); err != nil {
		return err
	}
	return forClaims(p.afterStart, func(holds claim) error {
		return eventually(ctx, func() error { return holds(ctx, c) })
	})
}

func forClaims(claims map[string]claim, check func(claim) error) error {
	for _, subject := range slices.Sorted(maps.Keys(claims)) {
		if claims[subject] == nil {
			continue
		}
		if err := check(claims[subject]); err != nil {
			return fmt.Errorf("%s: %w", subject, err)
		}
	}
	return nil
}

// keep saves a state as it was before the start, the last operations before it, and the logs of its check.
func keep(s crashState, scratch, dir string) error {
	files := filepath.Join(scratch, "files")
	return errors.Join(os.RemoveAll(files), os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(scratch)),
		s.disk.Save(filepath.Join(dir, "files")),
		os.WriteFile(filepath.Join(dir, "operations"), []byte(lastOps(s.recording.log[:s.index])), 0o644))
}
