package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The configs that limit moves between brokers (KIP-73). The rate of a broker applies to the replicas that their topic
// lists, while these are not in the ISR.
var (
	ThrottleRates    = []string{"leader.replication.throttled.rate", "follower.replication.throttled.rate"}
	ThrottleReplicas = []string{"leader.replication.throttled.replicas", "follower.replication.throttled.replicas"}
)

// Transfer has the brokers that send the records of a partition, and those that receive them.
type Transfer struct{ Sources, Targets []int32 }

// NewTransfer returns the transfer that moves a partition from one set of replicas to another.
func NewTransfer(from, to []int32) Transfer { return Transfer{from, Without(to, from)} }

// ListThrottledReplicas returns a change for each topic that lists the replicas of these transfers, and no others.
// It also returns the brokers that need a rate, sorted.
func ListThrottledReplicas(all map[Partition]Transfer) (changes []ConfigChange, brokers []int32) {
	byTopic := ByTopic(Sorted(all))
	for _, topic := range slices.Sorted(maps.Keys(byTopic)) {
		var leaders, followers []string
		for _, index := range byTopic[topic] {
			t := all[Partition{topic, index}]
			leaders = appendReplicas(leaders, index, t.Sources)
			followers = appendReplicas(followers, index, t.Targets)
			brokers = append(append(brokers, t.Sources...), t.Targets...)
		}
		slices.Sort(leaders)
		slices.Sort(followers)
		changes = append(changes, ConfigChange{Kind: kmsg.ConfigResourceTypeTopic, Name: topic, Set: map[string]string{
			ThrottleReplicas[0]: strings.Join(leaders, ","), ThrottleReplicas[1]: strings.Join(followers, ","),
		}})
	}
	slices.Sort(brokers)
	return changes, slices.Compact(brokers)
}

func appendReplicas(list []string, index int32, brokers []int32) []string {
	for _, id := range brokers {
		list = append(list, fmt.Sprintf("%d:%d", index, id))
	}
	return list
}

// SetRates returns a change for each broker that sets configs to a rate in bytes per second.
func SetRates(brokers []int32, rate int64, keys ...string) (changes []ConfigChange) {
	configs := map[string]string{}
	for _, key := range keys {
		configs[key] = fmt.Sprint(rate)
	}
	for _, id := range brokers {
		changes = append(changes, ConfigChange{Kind: kmsg.ConfigResourceTypeBroker, Name: fmt.Sprint(id), Set: configs})
	}
	return changes
}

// ThrottlesAll reports whether a topic lists all its replicas as throttled, with *. No tool does that for a move.
func (c Configs) ThrottlesAll() bool {
	return slices.ContainsFunc(ThrottleReplicas, func(key string) bool { return c.Value(key) == "*" })
}

// ThrottlesMoves reports whether a topic lists single replicas as throttled.
func (c Configs) ThrottlesMoves() bool {
	return !c.ThrottlesAll() &&
		slices.ContainsFunc(ThrottleReplicas, func(key string) bool { return c.Value(key) != "" })
}
