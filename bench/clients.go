package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"odradek/conformance"
)

// clientCommand installs a client if necessary, and returns the command that runs its program in bench/clients.
// The program takes these arguments:
//
//	produce ADDR TOPIC MILLISECONDS   produces records of 1,000 bytes as fast as it can
//	fetch ADDR TOPIC MILLISECONDS     reads the topic from its start, until its end or until the time is over
//
// It prints "start" after its own warm-up, and then a line with a result.
type clientCommand func(ctx context.Context) ([]string, error)

const confluentKafka = "2.16.1" // version of the Python package that contains librdkafka

func javaCommand(ctx context.Context) ([]string, error) {
	jars, err := conformance.FetchKafka(ctx)
	if err != nil {
		return nil, err
	}
	const source, classes = "bench/clients/Load.java", "bin/bench"
	path := classes + string(os.PathListSeparator) + filepath.Join(jars, "*")
	if !isNewer(filepath.Join(classes, "Load.class"), source) {
		err = runProgram(ctx, "javac", "-proc:none", "-cp", path, "-d", classes, source)
	}
	return []string{"java", "-cp", path, "Load"}, err
}

func librdkafkaCommand(ctx context.Context) ([]string, error) {
	cache, err := conformance.CacheDir()
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(cache, "confluent-kafka-"+confluentKafka)
	python := filepath.Join(dir, "bin", "python")
	if runProgram(ctx, python, "-c", "import confluent_kafka") != nil {
		if err := runProgram(ctx, "python3", "-m", "venv", dir); err != nil {
			return nil, err
		}
		err = runProgram(ctx, python, "-m", "pip", "install", "-q", "confluent-kafka=="+confluentKafka)
	}
	return []string{python, "bench/clients/load.py"}, err
}

// isNewer reports whether both files exist, and the first was changed later.
func isNewer(first, second string) bool {
	a, errA := os.Stat(first)
	b, errB := os.Stat(second)
	return errA == nil && errB == nil && a.ModTime().After(b.ModTime())
}

func runProgram(ctx context.Context, name string, args ...string) error {
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, out)
	}
	return nil
}
