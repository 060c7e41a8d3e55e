//go:build interop

package interop

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"odradek/conformance"
)

const (
	confluentKafka = "confluent-kafka==2.16.1"
	kafkaPython    = "kafka-python==3.0.13"
	kafkaJS        = "kafkajs@2.2.4"
)

// requireProgram returns the path of a program, and skips the test if it is not installed.
func requireProgram(t *testing.T, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		t.Skipf("this machine has no %s", name)
	}
	return path
}

// requireInstalled returns the path that get returns, and skips the test if it fails.
func requireInstalled(t *testing.T, program string, get func() (string, error)) string {
	t.Helper()
	path, err := get()
	if err != nil {
		t.Skipf("%s is missing: %v", program, err)
	}
	return path
}

func cacheDir(name string) (string, error) {
	cache, err := conformance.CacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "interop", name)
	return dir, os.MkdirAll(dir, 0o755)
}

// python returns a Python interpreter with confluent-kafka (the binding of librdkafka) and
// kafka-python.
var python = sync.OnceValues(func() (string, error) {
	dir, err := cacheDir("python")
	if err != nil {
		return "", err
	}
	bin := filepath.Join(dir, "bin", "python")
	if exec.Command(bin, "-c", "import confluent_kafka, kafka").Run() == nil {
		return bin, nil
	}
	if err := run("python3", "-m", "venv", dir); err != nil {
		return "", err
	}
	return bin, run(bin, "-m", "pip", "install", "-q", confluentKafka, kafkaPython)
})

// nodeModules returns a directory of modules with kafkajs.
var nodeModules = sync.OnceValues(func() (string, error) {
	dir, err := cacheDir("node")
	if err != nil {
		return "", err
	}
	modules := filepath.Join(dir, "node_modules")
	if _, err := os.Stat(filepath.Join(modules, "kafkajs", "package.json")); err == nil {
		return modules, nil
	}
	return modules, run("npm", "install", "--silent", "--no-fund", "--no-audit", "--prefix", dir, kafkaJS)
})

// kafkaClasses returns a class path with Kafka's jars.
var kafkaClasses = sync.OnceValues(func() (string, error) {
	jars, err := conformance.FetchKafka(context.Background())
	return filepath.Join(jars, "*"), err
})

// javaClient returns a class path that also has the client program in java/.
var javaClient = sync.OnceValues(func() (string, error) {
	jars, err := kafkaClasses()
	if err != nil {
		return "", err
	}
	dir, err := filepath.Abs(filepath.Join("..", "bin", "interop", "java"))
	if err != nil {
		return "", err
	}
	return dir + string(os.PathListSeparator) + jars,
		run("javac", "-cp", jars, "-d", dir, filepath.Join("java", "Client.java"), filepath.Join("java", "Resume.java"),
			filepath.Join("java", "QueueWorker.java"),
			filepath.Join("java", "Adoption.java"))
})

func run(name string, args ...string) error {
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, out)
	}
	return nil
}
