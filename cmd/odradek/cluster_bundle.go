package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/admin/diagnosis"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// bundleCmd writes what a bug report needs into one text file.
type bundleCmd struct {
	cluster.Flags
	Output string `short:"o" help:"The file to write." default:"odradek-bundle.txt" placeholder:"FILE"`
}

// Help returns the details for --help.
func (*bundleCmd) Help() string {
	return `The file has the output of "odradek cluster describe", all partitions, the settings that differ from the ` +
		"defaults, and the log directories, groups and problems of each broker. It has no records and no secrets, " +
		"but the names of hosts, topics and groups. It lacks the logs of the nodes: attach those of the affected ones."
}

// Run writes the file. What a broker does not say is noted in it, and is no error.
func (c *bundleCmd) Run() error {
	if err := checkWritable(c.Output); err != nil {
		return err
	}
	var text strings.Builder
	if err := c.WithSource(func(s *cluster.Source) error { return printBundle(&text, s) }); err != nil {
		return err
	}
	return writeFile(c.Output, func(w io.Writer) error {
		_, err := io.WriteString(w, withoutURLSecrets(text.String()))
		return err
	})
}

func printBundle(w io.Writer, s *cluster.Source) error {
	state, err := diagnosis.Collect(s)
	if err != nil {
		return err
	}
	fmt.Fprintf(w, "Collected at %s by %s\n\n", time.Now().UTC().Format(time.RFC3339), versionLine())
	if err := printCluster(w, s, state); err != nil {
		return err
	}
	fmt.Fprint(w, "\n== Topics\n\n")
	for _, t := range state.Topics {
		configs := state.Details.Configs[admin.TopicName(t)]
		own := publicSettings(
			configs,
			func(s kmsg.ConfigSource) bool { return s == kmsg.ConfigSourceDynamicTopicConfig },
		)
		if err := console.DescribeTopic(w, t, state.Details, own, nil); err != nil {
			return err
		}
	}
	state.LoadBrokerConfigs(s)
	sections := make([]strings.Builder, len(state.Brokers))
	s.Each(len(sections), func(i int) { printBrokerSection(&sections[i], s, &state.Brokers[i]) })
	for i := range sections {
		fmt.Fprintf(w, "\n== Broker %d\n\n%s", state.Brokers[i].NodeID, sections[i].String())
	}
	return nil
}

func printBrokerSection(w io.Writer, s *cluster.Source, b *diagnosis.Broker) {
	if b.Err != nil {
		fmt.Fprintf(w, "No response: %v\n", b.Err)
		return
	}
	if h := b.Health; h != nil {
		fmt.Fprintf(w, "Metadata version: %d\nFailure: %s\n", h.Version, cmp.Or(h.Failure, "none"))
		for _, o := range h.Obstacles {
			fmt.Fprintf(w, "Replica of %s-%d on broker %d: %s\n", o.Topic, o.Index, o.Broker, o.Reason)
		}
	}
	printHeading(w, "Settings", b.Configs.Err)
	for _, pair := range publicSettings(b.Configs, func(s kmsg.ConfigSource) bool {
		return s != kmsg.ConfigSourceDefaultConfig
	}) {
		fmt.Fprintf(w, "\t%s\n", pair)
	}
	to := diagnosis.Requestor(s, &b.Node, 0)
	printGroupsOf(w, to)
	dirs, err := admin.LogDirs(context.Background(), to)
	printHeading(w, "Log directories", err)
	for _, d := range dirs {
		fmt.Fprintf(w, "\t%s: %d of %d bytes usable, offline: %t\n", d.Path, d.UsableBytes, d.TotalBytes, d.Err != nil)
		for _, p := range admin.Sorted(d.Replicas) {
			fmt.Fprintf(w, "\t\t%s: %d bytes, moving here: %t\n", p, d.Replicas[p].Size, d.Replicas[p].IsFuture)
		}
	}
}

// printGroupsOf prints the groups that a broker coordinates.
func printGroupsOf(w io.Writer, broker kmsg.Requestor) {
	resp, err := kmsg.NewPtrListGroupsRequest().RequestWith(context.Background(), broker)
	if err != nil {
		printHeading(w, "Groups", err)
		return
	}
	printHeading(w, "Groups", admin.TopLevelError(resp))
	for _, g := range resp.Groups {
		fmt.Fprintf(w, "\t%s: %s, %s\n", g.Group, g.GroupType, g.GroupState)
	}
}

func printHeading(w io.Writer, name string, err error) {
	if err != nil {
		fmt.Fprintf(w, "%s: unknown (%v)\n", name, err)
		return
	}
	fmt.Fprintf(w, "%s:\n", name)
}

// hiddenValue stands for a value that may be a secret.
const hiddenValue = "[hidden]"

// secretName matches the names of settings whose text may be a secret, although the broker does not mark it as one.
var secretName = regexp.MustCompile(`(?i)secret|password|credential|jaas|access\.?key|\.param\.`)

// publicSettings returns the settings from some sources as sorted pairs, without the values of secrets.
func publicSettings(c admin.Configs, includes func(kmsg.ConfigSource) bool) []string {
	values := map[string]string{}
	for _, e := range c.Entries {
		switch {
		case !includes(e.Source):
		case e.Value == nil || e.IsSensitive || secretName.MatchString(e.Name):
			values[e.Name] = hiddenValue
		default:
			values[e.Name] = *e.Value
		}
	}
	return sortedPairs(values)
}

// urlPattern matches a URL after its scheme. URLs are in settings, and in errors of the object store.
var urlPattern = regexp.MustCompile(`://\S*`)

// withoutURLSecrets hides the user, the password and the query of all URLs in a text.
func withoutURLSecrets(text string) string {
	return urlPattern.ReplaceAllStringFunc(text, func(url string) string {
		address, _, hasQuery := strings.Cut(url, "?")
		switch at := strings.LastIndex(url, "@"); {
		case at > len(address): // either the password has a question mark, or the query has this sign
			return "://" + hiddenValue
		case at >= 0:
			address = "://" + hiddenValue + address[at:]
		}
		if hasQuery {
			return address + "?" + hiddenValue
		}
		return address
	})
}
