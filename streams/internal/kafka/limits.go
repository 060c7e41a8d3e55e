package kafka

import (
	"errors"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
)

// batchLimits has the largest batches that the client may write.
type batchLimits struct {
	ofClient func(topic string) int32
	ofTopics sync.Map // max.message.bytes as int32, by topic
}

func (l *batchLimits) batchBytes(topic string) int32 {
	if limit, ok := l.ofTopics.Load(topic); ok {
		return min(limit.(int32), l.ofClient(topic))
	}
	return l.ofClient(topic)
}

// loadClientLimit finds the limit of the options.
func (c *Client) loadClientLimit() error {
	client, err := c.newClient()
	if err != nil {
		return err
	}
	defer client.Close()
	c.ofClient = client.OptValue(kgo.ProducerBatchMaxBytesFn).(func(string) int32)
	return nil
}

// loadLimits adds the limits of all topics that operators write to the plan. It must precede the
// first record.
func (c *Client) loadLimits() (err error) {
	var topics []string
	for _, sink := range c.plan.Sinks {
		topics = append(topics, sink.Topic)
	}
	for _, store := range c.plan.Stores {
		topics = append(topics, store.Changelog)
	}
	for i := 0; i < len(topics) && err == nil; i++ {
		c.plan.Limits[topics[i]], err = c.limitsOf(topics[i])
	}
	return err
}

func (c *Client) limitsOf(topic string) (limits core.Limits, err error) {
	const smallestBatch = 512 // of franz-go
	config, err := c.topicConfig(topic)
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		c.Log.Info("no permission for DescribeConfigs: a record that the topic refuses stops the application",
			"topic", topic)
	} else if err != nil {
		return limits, c.failure("configuration of topic "+topic, err)
	}
	if size, err := strconv.ParseInt(config["max.message.bytes"], 10, 32); err == nil {
		c.ofTopics.Store(topic, max(int32(size), smallestBatch))
	}
	limits.BatchBytes = int(c.batchBytes(topic))
	if config["message.timestamp.type"] == "CreateTime" { // an absent value is 0
		limits.BeforeMs, _ = strconv.ParseInt(config["message.timestamp.before.max.ms"], 10, 64)
		limits.AfterMs, _ = strconv.ParseInt(config["message.timestamp.after.max.ms"], 10, 64)
	}
	return limits, nil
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
