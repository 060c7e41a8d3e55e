package tiered

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// IsEnabled reports whether a topic exists and is tiered.
func IsEnabled(im *meta.Image, topic string) bool {
	value, _ := im.Configs(meta.ResourceTopic, topic).Get("remote.storage.enable")
	return value == "true"
}

// enableForAdopted makes the topics tiered that the cluster had before its adoption.
func (x *Workload) enableForAdopted(s *client.Script) {
	var configs []kafka.ConfigOp
	for c := range slices.Chunk(x.Params.TieredConfigs(), 2) {
		configs = append(configs, kafka.ConfigOp{Name: c[0], Value: &c[1]})
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	for _, name := range slices.Concat(x.TopicNames, x.TxnTopics) {
		req.Resources = append(req.Resources, kmsg.IncrementalAlterConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name, Configs: configs,
		})
	}
	for ; ; s.SleepFor(client.RetryAfter) {
		resp, err := s.Call(x.client, x.RandomNode(), req)
		if err == nil && len(kafka.ErrorCodes(resp)) == 0 {
			return
		}
	}
}
