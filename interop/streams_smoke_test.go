//go:build interop

package interop

import (
	"context"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"odradek/conformance"
)

// smokeVersion is the last release of Kafka Streams whose tests are published.
const smokeVersion = "4.3.1"

func TestTheSmokeTestOfKafkaStreamsPasses(t *testing.T) {
	jars := requireInstalled(t, "the smoke test of Kafka Streams", func() (string, error) {
		return conformance.FetchJars(t.Context(), "kafka-streams-smoke-"+smokeVersion,
			conformance.Artifact{Group: "org.apache.kafka", Name: "kafka-streams", Version: smokeVersion},
			conformance.Artifact{Group: "org.apache.kafka", Name: "kafka-clients:test", Version: smokeVersion},
			conformance.Artifact{Group: "org.apache.kafka", Name: "kafka-streams:test", Version: smokeVersion})
	})
	for _, guarantee := range []string{"at_least_once", "exactly_once_v2"} {
		t.Run(guarantee, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
			defer cancel()
			command := smallJava(t, filepath.Join(jars, "*"), filepath.Join("java", "Smoke.java"), serve(t).addr,
				guarantee, t.TempDir())
			out, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput()
			t.Logf("%s", tail(out))
			must(t, err)
		})
	}
}
