package kubernetes_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	batch "k8s.io/api/batch/v1"
)

func TestTheSweepHasAPodForEachShard(t *testing.T) {
	var job batch.Job
	text, err := os.ReadFile("sweep/job.yaml")
	if err != nil {
		t.Fatal(err)
	}
	decode(t, string(text), batch.SchemeGroupVersion, &job)
	shard := fmt.Sprintf("--shard=$(JOB_COMPLETION_INDEX)/%d", *job.Spec.Completions)
	command := job.Spec.Template.Spec.Containers[0].Command
	if *job.Spec.CompletionMode != batch.IndexedCompletion || !slices.Contains(command, shard) {
		t.Errorf("the mode is %s, and the command %q; want %s", *job.Spec.CompletionMode, command, shard)
	}
}
