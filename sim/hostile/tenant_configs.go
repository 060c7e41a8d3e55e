package hostile

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// configs are those of a topic or a group.
type configs map[string]string

// configTable is the table of the keys of topics, or of groups. The tenant knows no key by name.
type configTable struct {
	keys     []config.Key
	validate func(map[string]string) error
}

// configTables returns the tables, with the rules of a node that has the TenantSettings.
func configTables() (topics, groups configTable) {
	b, _, err := config.Load(config.SettingsFrom(TenantSettings(1, "s3://store")), nil)
	if err != nil {
		panic(fmt.Sprintf("hostile: load the settings: %v", err))
	}
	return configTable{config.TopicKeys(), b.ValidateTopic}, configTable{config.GroupKeys(), b.ValidateGroup}
}

// draw returns valid configs. Most features are turned on, and some numbers are extreme. A key that accepts any
// text gets the name of a topic.
func (t configTable) draw(rng *rand.Rand, topic string) configs {
	drawn := configs{}
	for _, i := range rng.Perm(len(t.keys)) {
		k, chance := t.keys[i], 0.2
		if k.Type == kmsg.ConfigTypeBoolean || k.Type == kmsg.ConfigTypeString || k.Type == kmsg.ConfigTypeList {
			chance = 0.7
		}
		if !k.Is(config.Supported) || rng.Float64() > chance {
			continue
		}
		if values := t.valuesOf(k, drawn, topic); len(values) > 0 {
			drawn[k.Name] = pick(rng, values)
		}
	}
	return drawn
}

// word matches a word or a number in a text.
var word = regexp.MustCompile(`-?\w+`)

// valuesOf returns values of a key that are valid beside other configs, and are not its default. Limits and
// allowed words come from the messages with which other values are refused.
func (t configTable) valuesOf(k config.Key, others configs, topic string) []string {
	check := func(value string) error {
		all := maps.Clone(others)
		all[k.Name] = value
		return t.validate(all)
	}
	if check(topic) == nil {
		return []string{topic}
	}
	values := slices.Concat(configValues, []string{"100", "by_duration:P1D"})
	for _, value := range []string{topic, "-2147483648", "0", "2147483647"} {
		if err := check(value); err != nil {
			values = append(values, word.FindAllString(err.Error(), -1)...)
		}
	}
	slices.Sort(values)
	return slices.DeleteFunc(slices.Compact(values), func(value string) bool {
		return value == "" || (k.Default != nil && value == *k.Default) || check(value) != nil
	})
}

// request returns the request that replaces the configs of a resource.
func (c configs) request(of kmsg.ConfigResourceType, name string) *kmsg.AlterConfigsRequest {
	r := kmsg.AlterConfigsRequestResource{ResourceType: of, ResourceName: name}
	for _, key := range slices.Sorted(maps.Keys(c)) {
		r.Configs = append(r.Configs, kmsg.AlterConfigsRequestResourceConfig{Name: key, Value: new(c[key])})
	}
	return &kmsg.AlterConfigsRequest{Version: 2, Resources: []kmsg.AlterConfigsRequestResource{r}}
}

func (c configs) String() string {
	var all []string
	for _, key := range slices.Sorted(maps.Keys(c)) {
		all = append(all, key+"="+c[key])
	}
	return strings.Join(all, " ")
}
