package torture

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"syscall"
	"time"
)

// Nemesis carries out faults; the term is Jepsen's. A *local.Cluster is one. Nodes are broker ids.
type Nemesis interface {
	// Inject starts a fault.
	Inject(ctx context.Context, kind string, nodes []int32) error
	// Heal ends the fault of a node. It is also called if Inject has failed.
	Heal(ctx context.Context, kind string, node int32) error
}

// Script is a Nemesis that runs a program, for one node at a time: "PATH kill 2", and later "PATH heal 2 kill".
type Script struct {
	Path   string
	Output io.Writer // gets what the program prints
}

// Inject implements Nemesis.
func (s Script) Inject(ctx context.Context, kind string, nodes []int32) error {
	for _, node := range nodes {
		if err := s.run(ctx, kind, fmt.Sprint(node)); err != nil {
			return err
		}
	}
	return nil
}

// Heal implements Nemesis.
func (s Script) Heal(ctx context.Context, kind string, node int32) error {
	return s.run(ctx, healVerb, fmt.Sprint(node), kind)
}

// run runs the script. A Ctrl-C can end it in the moment before it has its own process group. It has done nothing then,
// and is run again.
func (s Script) run(ctx context.Context, args ...string) error {
	err := s.runOnce(ctx, args...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		if status, _ := exit.Sys().(syscall.WaitStatus); status.Signal() == syscall.SIGINT {
			return s.runOnce(ctx, args...)
		}
	}
	return err
}

func (s Script) runOnce(ctx context.Context, args ...string) error {
	cmd := exec.CommandContext(ctx, s.Path, args...)
	cmd.Stdout, cmd.Stderr = s.Output, s.Output
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not end it halfway
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // a node that it has started may keep its output open
	err := cmd.Run()
	switch {
	case err == nil || errors.Is(err, exec.ErrWaitDelay):
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("%s did not end within the recovery timeout, and was killed", cmd)
	}
	return fmt.Errorf("%s: %w", cmd, err)
}
