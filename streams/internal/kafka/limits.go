package kafka

import (
	"errors"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
)

// loadLimits adds the limits of all topics that operators write to the plan.
func (c *Client) loadLimits() error {
	for _, sink := range c.plan.Sinks {
		config, err := c.topicConfig(sink.Topic)
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			c.Log.Info("no permission for DescribeConfigs: a timestamp that the topic refuses stops the application", "topic", sink.Topic)
		} else if err != nil {
			return c.failure("configuration of topic "+sink.Topic, err)
		}
		limits := core.Limits{BatchBytes: int(c.data.OptValue(kgo.ProducerBatchMaxBytes).(int32))}
		if config["message.timestamp.type"] == "CreateTime" { // an absent value is 0
			limits.BeforeMs, _ = strconv.ParseInt(config["message.timestamp.before.max.ms"], 10, 64)
			limits.AfterMs, _ = strconv.ParseInt(config["message.timestamp.after.max.ms"], 10, 64)
		}
		c.plan.Limits[sink.Topic] = limits
	}
	return nil
}

// topicConfig returns the configuration of a topic that may be too new for some brokers.
func (c *Client) topicConfig(topic string) (map[string]string, error) {
	config := map[string]string{}
	return config, c.retry(func() error {
		all, err := c.admin.DescribeTopicConfigs(c.ctx, topic)
		for _, described := range all {
			for _, entry := range described.Configs {
				config[entry.Key] = entry.MaybeValue()
			}
			err = described.Err
		}
		return err
	})
}
