package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// streamsCase is the method that runs cases of `make streams-bench`, once. Kafka Streams takes the place of Kafka.
type streamsCase string

func (c streamsCase) measure(ctx context.Context, s *session, e *entry) error {
	if err := s.stopShared(); err != nil {
		return err
	}
	s.logProgress("%s", e.Name)
	libraries := "go"
	if strings.Contains(s.peer, kafka) {
		libraries += ",java"
	}
	cmd := exec.CommandContext(
		ctx,
		"make",
		"-s",
		"--no-print-directory",
		"streams-bench",
		fmt.Sprint("ARGS=-cases ", c, " -libraries ", libraries),
	)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("make streams-bench: %w", err)
	}
	return addStreamsFigures(e, string(out))
}

func addStreamsFigures(e *entry, output string) error {
	for line := range strings.Lines(output) {
		var name, library string
		var wall, cpu, mebibytes float64
		_, err := fmt.Sscanf(line, "%s %s %f s wall %f s CPU %f MiB", &name, &library, &wall, &cpu, &mebibytes)
		if err != nil {
			return fmt.Errorf("result %q: %w", line, err)
		}
		add := e.adder(map[string]string{"go": own, "java": kafka}[library])
		add(name, "seconds", true, wall)
		add(name, "CPU seconds", true, cpu)
		add(name, "peak MiB", true, mebibytes)
	}
	return nil
}
