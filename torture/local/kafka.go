package local

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
)

// Kafka says how to run Apache Kafka 4.
type Kafka struct {
	Jars      string   // directory with its jars, such as libs in its distribution
	JVM       []string // flags of the JVM
	Features  []string // levels to format the storage with, such as transaction.version=1
	ClusterID string   // "": a fixed one
}

const kafkaClusterID = "b2RyYWRlay1sb2NhbC0wMQ"

func (k *Kafka) command(class string, args ...string) []string {
	logging := "-Dorg.apache.logging.log4j.level=INFO"
	return slices.Concat([]string{"java"}, k.JVM, []string{logging, "-cp", filepath.Join(k.Jars, "*"), class}, args)
}

// Format runs Kafka's storage tool, with further flags, for the node with this configuration file.
func (k *Kafka) Format(ctx context.Context, config string, flags ...string) error {
	id := cmp.Or(k.ClusterID, kafkaClusterID)
	args := append(k.command("kafka.tools.StorageTool", "format", "--cluster-id", id, "--config", config), flags...)
	for _, feature := range k.Features {
		args = append(args, "--feature", feature)
	}
	return run(ctx, args...)
}

// run runs a program, and returns an error with its output if it fails.
func run(ctx context.Context, args ...string) error {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.SysProcAttr = processAttributes()
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", args[0], err, out[max(0, len(out)-2000):])
	}
	return nil
}
