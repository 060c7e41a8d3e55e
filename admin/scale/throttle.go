package scale

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
)

// throttle keeps track of the configs that limit moves, including those that an earlier command has left.
//
// Topics get their lists before brokers get their rates, and lose them after. So a topic shows what a command that was
// killed has left, and the next command finds it.
type throttle struct {
	client  *Client
	rate    int64                    // 0: moves are not limited
	configs map[string]admin.Configs // of the topics when the command began
	topics  map[string]bool          // those that may list replicas
	isSet   bool                     // brokers may have a rate
}

func newThrottle(c *Client, l *Layout, rate int64) *throttle {
	topics := l.throttledTopics()
	return &throttle{client: c, rate: rate, configs: l.configs, topics: topics, isSet: len(topics) > 0}
}

// set limits these transfers and no others, on the brokers that are live. A topic that throttles all its replicas keeps
// that setting.
func (t *throttle) set(ctx context.Context, transfers map[admin.Partition]admin.Transfer, live []int32) error {
	if t.rate == 0 {
		transfers = nil
	}
	lists, brokers := admin.ListThrottledReplicas(transfers)
	lists = slices.DeleteFunc(lists, func(c admin.ConfigChange) bool { return t.configs[c.Name].ThrottlesAll() })
	brokers = slices.DeleteFunc(brokers, func(id int32) bool { return !slices.Contains(live, id) })
	unused := maps.Clone(t.topics)
	for _, c := range lists {
		t.topics[c.Name] = true
		delete(unused, c.Name)
	}
	t.isSet = t.isSet || len(transfers) > 0
	for _, changes := range [][]admin.ConfigChange{
		append(lists, clearLists(unused)...), admin.SetRates(brokers, t.rate, admin.ThrottleRates...),
	} {
		if err := t.client.alterConfigs(ctx, changes...); err != nil {
			return fmt.Errorf("set the throttle: %w", err)
		}
	}
	maps.DeleteFunc(t.topics, func(topic string, _ bool) bool { return unused[topic] })
	return nil
}

func clearLists(topics map[string]bool) (all []admin.ConfigChange) {
	for topic := range topics {
		all = append(all,
			admin.ConfigChange{Kind: kmsg.ConfigResourceTypeTopic, Name: topic, Delete: admin.ThrottleReplicas})
	}
	return all
}

// release removes all lists and rates. While reassignments are in progress it keeps them, and notifies the operator.
func (t *throttle) release(ctx context.Context) error {
	if !t.isSet {
		return nil
	}
	err := t.client.retry(ctx, func(ctx context.Context) error {
		moving, err := t.client.reassignments(ctx)
		if err != nil {
			return err
		}
		if len(moving) == 0 {
			return t.clear(ctx)
		}
		if len(t.topics) > 0 {
			t.client.notifyf(
				"%d partitions go on moving, so the throttle stays. The next command that moves partitions "+
					`removes it at its end, and so does "odradek cluster balance --cancel".`, len(moving))
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf(`a throttle may be left, which "odradek cluster balance --cancel" removes: %w`, err)
	}
	return nil
}

func (t *throttle) clear(ctx context.Context) error {
	brokers, err := t.client.brokers(ctx)
	if err != nil {
		return err
	}
	var rates []admin.ConfigChange
	for _, id := range unfenced(brokers) {
		rates = append(rates,
			admin.ConfigChange{Kind: kmsg.ConfigResourceTypeBroker, Name: fmt.Sprint(id), Delete: admin.ThrottleRates})
	}
	if err := t.client.alterConfigs(ctx, rates...); err != nil {
		return err
	}
	if err := t.client.alterConfigs(ctx, clearLists(t.topics)...); err != nil {
		return err
	}
	for _, b := range brokers {
		if b.IsFenced {
			t.client.notifyf("Broker %d is stopped, and keeps a throttle rate if it had one. That limits nothing now. "+
				`"odradek cluster balance --cancel" removes it when the broker runs.`, b.NodeID)
		}
	}
	return nil
}
