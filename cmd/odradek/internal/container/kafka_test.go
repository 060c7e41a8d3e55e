package container

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"odradek/conformance"
	"odradek/node/config"
)

var runKafka = flag.Bool("kafka", false, "record the golden files with KafkaDockerWrapper (needs Java and Maven)")

// A golden file begins with the environment, in which a line that begins with a blank continues a
// value. The files of the container follow. The last one is FinalFile as Kafka wrote it.
func TestPropertiesMatchThoseOfKafkasWrapper(t *testing.T) {
	paths, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no golden files: %v", err)
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			golden, err := txtar.ParseFile(path)
			must(t, err)
			environment, given := inputsOf(golden)
			final := &golden.Files[len(golden.Files)-1]
			if *runKafka {
				final.Data = runWrapper(t, environment, given)
				must(t, os.WriteFile(path, txtar.Format(golden), 0o644))
			}
			c, err := Configure(environment, given.read)
			must(t, err)
			want, got := parse(t, string(final.Data)), parse(t, c.Text())
			for _, own := range []string{
				"cluster.id", "log.dirs", "odradek.http.address", "odradek.log.level", "odradek.loggers",
			} {
				if _, inKafka := want[own]; !inKafka {
					delete(got, own)
				}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-Kafka +Odradek:\n%s", diff)
			}
		})
	}
}

func inputsOf(golden *txtar.Archive) (environment []string, given files) {
	for line := range strings.Lines(string(golden.Comment)) {
		line = strings.TrimSuffix(line, "\n")
		if strings.HasPrefix(line, " ") {
			environment[len(environment)-1] += "\n" + line
		} else {
			environment = append(environment, line)
		}
	}
	given = files{}
	for _, f := range golden.Files[:len(golden.Files)-1] {
		given[f.Name] = string(f.Data)
	}
	return environment, given
}

// runWrapper returns the FinalFile of "KafkaDockerWrapper setup". Without CLUSTER_ID the wrapper
// stops after it has written the file, and does not format the log directories.
func runWrapper(t *testing.T, environment []string, given files) []byte {
	jars, err := conformance.FetchKafka(t.Context())
	must(t, err)
	root := t.TempDir()
	dirOf := func(file string) string {
		must(t, os.MkdirAll(root+filepath.Dir(file), 0o755))
		return root + filepath.Dir(file)
	}
	cmd := exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", jars+"/*", "kafka.docker.KafkaDockerWrapper", "setup",
		"-D", dirOf(DefaultFile), "-M", dirOf(MountedFile), "-F", dirOf(FinalFile))
	cmd.Env = slices.Concat(environment, []string{"LANG=C.UTF-8"})
	for name, text := range given {
		must(t, os.WriteFile(root+name, []byte(text), 0o644))
	}
	if out, err := cmd.CombinedOutput(); !strings.Contains(string(out), "CLUSTER_ID") {
		t.Fatalf("the wrapper did not get as far as CLUSTER_ID: %v\n%s", err, out)
	}
	text, err := os.ReadFile(root + FinalFile)
	must(t, err)
	return text
}

func parse(t *testing.T, text string) map[string]string {
	t.Helper()
	settings, err := config.Parse(text)
	must(t, err)
	return config.Values(settings)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
