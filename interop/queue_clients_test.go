//go:build interop

package interop

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestShareGroupTestsOfFranzGoPass(t *testing.T) {
	c := startCluster(t, 3)
	tests := exec.CommandContext(t.Context(), "go", "test", "-v", "-vet=off", "-count=1", "-timeout=8m",
		"-run=^TestShareGroup", "github.com/twmb/franz-go/pkg/kgo")
	tests.Env = append(os.Environ(), "KGO_SEEDS="+strings.Join(c.addrs(), ","), "KGO_LOG_LEVEL=none")
	output, err := tests.CombinedOutput()
	t.Logf("%s", output)
	must(t, err)
	if strings.Contains(string(output), "--- SKIP") || !strings.Contains(string(output), "PASS: TestShareGroupETL") {
		t.Error("not all tests have run")
	}
}

func TestWorkersOfTheQueueGuideRetryAFailedJob(t *testing.T) {
	s := serve(t)
	s.create(queueTopic, 1)
	producer := s.client(kgo.DefaultProduceTopic(queueTopic))
	must(t, producer.ProduceSync(testContext(t), kgo.StringRecord("three"), kgo.StringRecord("4")).FirstErr())
	for _, language := range []string{"java", "go", "python"} {
		t.Run(language, func(t *testing.T) {
			configureShareGroup(t, s, language, "none")
			worker := startBackground(t, guideWorker(t, language, s.addr)...)
			awaitNoShareLag(t, kadm.NewClient(producer), language)
			worker.checkRunning()
			want := "attempt 1 failed\n16\n"
			for attempt := 2; attempt <= 5; attempt++ {
				want += fmt.Sprintf("attempt %d failed\n", attempt)
			}
			if got := string(worker.output("stdout")); got != want {
				t.Errorf("the worker printed\n%swant\n%s", got, want)
			}
		})
	}
}

// guideWorker returns the command for a program of docs/develop/queues.md. Its group is named after its language.
func guideWorker(t *testing.T, language, addr string) []string {
	page, err := os.ReadFile("../docs/develop/queues.md")
	must(t, err)
	_, source, _ := strings.Cut(string(page), "```"+language+"\n")
	source, _, _ = strings.Cut(source, "```")
	source = strings.NewReplacer("127.0.0.1:9092", addr, "workers", language).Replace(source)
	binary := filepath.Join(t.TempDir(), "worker")
	file := binary + "." + language
	must(t, os.WriteFile(file, []byte(source), 0o644))
	switch language {
	case "java":
		return smallJava(t, requireInstalled(t, "Kafka", kafkaClasses), file)
	case "python":
		return []string{requireInstalled(t, "Python", python), "-u", file}
	}
	must(t, run("go", "build", "-o", binary, file))
	return []string{binary}
}
