package config

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

var writePage = flag.Bool("write", false, "write the tables of docs/reference/configuration.md")

func TestThePageListsAllKeys(t *testing.T) {
	const path, marker = "../../docs/reference/configuration.md", "<!-- generated from here on -->\n"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	introduction, got, _ := strings.Cut(string(page), marker)
	want := section("Broker", kmsg.ConfigResourceTypeBroker) + section("Topic", kmsg.ConfigResourceTypeTopic) +
		section("Group", kmsg.ConfigResourceTypeGroupConfig) +
		section("Client metrics", kmsg.ConfigResourceTypeClientMetrics)
	if *writePage {
		err = os.WriteFile(path, []byte(introduction+marker+want), 0o644)
	} else if got != want {
		t.Error("docs/reference/configuration.md is out of date: run go test ./node/config -run ThePage -write")
	}
	if err != nil {
		t.Fatal(err)
	}
}

// section returns a table of the keys that have an effect, and one of the others.
func section(title string, resource kmsg.ConfigResourceType) (text string) {
	rows := map[bool]string{}
	for _, k := range keysOf(resource) {
		rows[k.Is(Supported)] += fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n",
			k.Name, defaultCell(resource, k), rangeCell(k), dynamicCell(resource, k), k.Doc)
	}
	const header = "\n\n| key | default | range | dynamic | meaning |\n|---|---|---|---|---|\n"
	if rows[true] != "" {
		text = "\n## " + title + " settings" + header + rows[true]
	}
	return text + "\n## " + title + " settings without effect" + header + rows[false]
}

func defaultCell(resource kmsg.ConfigResourceType, k Key) string {
	cell := "none"
	if k.Default != nil && *k.Default != "" {
		cell = "`" + *k.Default + "`"
	}
	if from := topicDefaults[k.Name]; resource == kmsg.ConfigResourceTypeTopic && from != nil {
		cell += ", from `" + from[0].key + "`"
	}
	if from := groupDefaultKey(&k); resource == kmsg.ConfigResourceTypeGroupConfig && from != "" {
		cell += ", from `" + from + "`"
	}
	return cell
}

// rangeCell returns the type of a key, and what its check says about values that it refuses.
func rangeCell(k Key) string {
	probes := map[kmsg.ConfigType][]value{
		text: {"", "__"}, class: {"a"}, list: {[]string{"?"}}, double: {-1e18, 1e18},
	}[k.Type]
	if slices.Contains([]kmsg.ConfigType{short, integer, long}, k.Type) {
		probes = []value{int64(-1e18), int64(1e18)}
	}
	parts := []string{strings.ToLower(k.Type.String())}
	for _, v := range probes {
		if k.Check != nil && k.Check(v) != nil {
			condition, _, _ := strings.Cut(k.Check(v).Error(), ": ")
			parts = append(parts, strings.NewReplacer(`"?" must be `, "", "must be ", "").Replace(condition))
		}
	}
	return strings.Join(slices.Compact(parts), ", ")
}

func dynamicCell(resource kmsg.ConfigResourceType, k Key) string {
	switch {
	case resource != kmsg.ConfigResourceTypeBroker:
		return "yes"
	case !k.Is(PerBroker | ClusterWide):
		return "no"
	case k.Is(Supported) && k.isReadAtStart():
		return "ignored"
	case slices.Contains(keystoreKeys, k.Name):
		return "listener"
	}
	return cmp.Or(messageIf(k.Is(PerBroker), "broker"), "yes")
}
