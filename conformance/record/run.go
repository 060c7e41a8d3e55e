package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"odradek/conformance"
)

// recorder plays scripts against Kafka.
type recorder struct {
	dir, only string
	rewrite   bool
	exitCode  int
}

func (r *recorder) record(ctx context.Context) int {
	scripts, err := conformance.LoadAll(r.dir)
	if err != nil {
		return r.fail(err)
	}
	var chosen []*conformance.Script
	for _, s := range scripts {
		if strings.Contains(s.Name, r.only) {
			chosen = append(chosen, s)
		}
	}
	for _, group := range conformance.GroupByBroker(chosen) {
		if err := r.playGroup(ctx, group); err != nil {
			return r.fail(err)
		}
	}
	return r.exitCode
}

func (r *recorder) fail(err error) int {
	fmt.Fprintln(os.Stderr, err)
	r.exitCode = 2
	return r.exitCode
}

// playGroup starts one broker and plays the scripts that can share it.
func (r *recorder) playGroup(ctx context.Context, scripts []*conformance.Script) (err error) {
	dir, err := os.MkdirTemp("", "oracle-")
	if err != nil {
		return fmt.Errorf("create directory for Kafka: %w", err)
	}
	defer os.RemoveAll(dir)
	if nodes := scripts[0].Nodes; nodes > 0 {
		return r.playOnCluster(ctx, filepath.Join(dir, "kafka"), nodes, scripts)
	}
	k, err := conformance.StartKafka(ctx, filepath.Join(dir, "kafka"), scripts[0].Config)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, k.Stop()) }()
	for _, s := range scripts {
		if err := r.playScript(s, k.Transport()); err != nil {
			return err
		}
	}
	return nil
}

// playOnCluster starts one cluster and plays the scripts that can share it.
func (r *recorder) playOnCluster(
	ctx context.Context, dir string, nodes int, scripts []*conformance.Script,
) (err error) {
	k, err := conformance.StartNodes(ctx, dir, nodes, scripts[0].Config)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, k.KillAll()) }()
	for _, s := range scripts {
		if err := errors.Join(r.playScript(s, k), k.StartStopped()); err != nil {
			return err
		}
	}
	return nil
}

func (r *recorder) playScript(s *conformance.Script, to conformance.Transport) error {
	before := s.String()
	err := conformance.Record(s, to)
	if err != nil { // the responses until then are still compared
		r.fail(err)
	}
	d := conformance.Diff(before, s.String())
	switch {
	case d == "":
		fmt.Printf("equal    %s\n", s.Name)
	case r.rewrite:
		fmt.Printf("updated  %s\n", s.Name)
		return os.WriteFile(s.Name, []byte(s.String()), 0o644)
	default:
		fmt.Printf("differs  %s\n%s", s.Name, d)
		r.exitCode = max(r.exitCode, 1)
	}
	return nil
}
