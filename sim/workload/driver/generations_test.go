package driver

import (
	"testing"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/workload"
)

// Seed 64201460: a request waited behind an AddRaftVoter, timed out, and deleted the topic of the next generation.
func TestALateDeletionCannotHitATopicOfTheNextGeneration(t *testing.T) {
	im, id := meta.NewImage(), env.UUID{1: 1}
	im.MustReplay(0, &meta.TopicRecord{Name: workload.TxnTopic, TopicID: id})
	req := deletionOfOwnTopics(im, "")
	if len(req.TopicNames) > 0 || len(req.Topics) != 1 || req.Topics[0].Topic != nil || req.Topics[0].TopicID != id {
		t.Errorf("the request is %+v", req)
	}
}
