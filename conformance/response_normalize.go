package conformance

import (
	"fmt"
	"regexp"
	"slices"
)

// minClockTime is the smallest timestamp, in milliseconds, that is taken for the current time.
// Scripts use smaller ones in their records.
const minClockTime = 100_000_000_000

// A rule replaces a value that may differ between two runs or two brokers.
type rule func(n *normalizer, v any) any

// rules apply to a field by its name in any response, or by its path in one.
var rules = map[string]rule{
	"ClusterID":              replaceWith("<cluster>"),
	"Host":                   replaceWith("<host>"),
	"Port":                   replaceWith("<port>"),
	"ErrorMessage":           hideText,
	"ThrottleMillis":         hideThrottle,
	"Dir":                    replaceWith("<dir>"),
	"TotalBytes":             replaceWith("<bytes>"),
	"UsableBytes":            replaceWith("<bytes>"),
	"Documentation":          hideText,
	"LogAppendTime":          hideClockTime,
	"Timestamp":              hideClockTime,
	"timestamp":              hideClockTime,
	"maxTimestamp":           hideClockTime,
	"t":                      hideClockTime,
	"TopicID":                numberAs("id"),
	"ProducerID":             numberAs("producer"),
	"SessionID":              numberAs("session"),
	"FinalizedFeaturesEpoch": hideEpoch,
	"StartTimestamp":         hideClockTime,
	"LastFetchTimestamp":     hideClockTime,
	"LastTimestamp":          hideClockTime,
	"LastCaughtUpTimestamp":  hideClockTime,
	"LogEndOffset":           replaceWith("<end>"),
	"ReplicaDirectoryID":     numberAs("dir"),
	"MemberID":               numberMemberID,
	"LeaderID":               numberMemberID,
	"ClientHost":             replaceWith("<host>"),
	"DescribeQuorum.Topics.Partitions.HighWatermark":       replaceWith("<end>"),
	"DescribeQuorum.Topics.Partitions.LeaderEpoch":         hideEpoch,
	"UpdateRaftVoter.CurrentLeader.LeaderEpoch":            hideEpoch,
	"ShareFetch.Topics.Partitions.AcknowledgeErrorMessage": hideText,
	"DescribeACLs.Resources.ACLs.Host":                     keep,
	"DeleteACLs.Results.MatchingACLs.Host":                 keep,
}

// clusterRules apply in addition if there are several nodes, because it is random which of them
// is the controller.
var clusterRules = map[string]rule{
	"ControllerID": hideNode,
	"DescribeQuorum.Topics.Partitions.LeaderID": hideNode,
}

// keep is the rule for a path to which the rule for its name does not apply.
func keep(_ *normalizer, v any) any { return v }

// hideNode replaces the id of a node, but not -1 (none).
func hideNode(n *normalizer, v any) any {
	if v == int64(-1) {
		return v
	}
	return replaceWith("<node>")(n, v)
}

// normalizer applies the rules, and remembers the ids that it has replaced during one run of a
// script.
type normalizer struct {
	seen    map[string]map[string]int // by kind of id: the number that stands for each
	cluster bool                      // clusterRules apply
}

func newNormalizer(cluster bool) *normalizer {
	return &normalizer{map[string]map[string]int{}, cluster}
}

// normalize returns v, which is at path in a response, in a form that can be compared.
func (n *normalizer) normalize(path string, v any) any {
	switch v := v.(type) {
	case object:
		code := v.get("ErrorCode")
		failed := code != nil && code != "NONE"
		for i, m := range v {
			if !failed || m.key != "ProducerID" || m.value != int64(0) { // there 0 is no id
				v[i].value = n.normalizeField(path+"."+m.key, m)
			}
		}
	case []any:
		if key := sortKeys[path]; key != "" {
			slices.SortStableFunc(v, n.compareBy(key))
		}
		for i := range v {
			v[i] = n.normalize(path, v[i])
		}
	}
	return v
}

func (n *normalizer) normalizeField(path string, m member) any {
	if unorderedFields[m.key] || unorderedFields[path] {
		return sortValues(m.value)
	}
	for _, key := range []string{path, m.key} {
		if r, ok := clusterRules[key]; ok && n.cluster {
			return r(n, m.value)
		}
		if r, ok := rules[key]; ok {
			return r(n, m.value)
		}
	}
	return n.normalize(path, m.value)
}

// replaceWith returns a rule that replaces every value except null and "".
func replaceWith(name string) rule {
	return func(_ *normalizer, v any) any {
		if v == nil || v == "" {
			return v
		}
		return name
	}
}

// hideText replaces a message, but not its absence.
func hideText(n *normalizer, v any) any { return replaceWith("<text>")(n, v) }

// hideThrottle replaces a throttle time, but not 0.
func hideThrottle(_ *normalizer, v any) any {
	if v == int64(0) {
		return v
	}
	return "<throttled>"
}

func hideClockTime(_ *normalizer, v any) any {
	if at, ok := v.(int64); ok && at >= minClockTime {
		return "<now>"
	}
	return v
}

// numberAs returns a rule that replaces each id by a number: the first one becomes <name 1>, and
// equal ids get equal numbers. Values that mean "none" (0, -1 or the zero UUID) remain.
func numberAs(name string) rule {
	return func(n *normalizer, v any) any {
		if v == [16]byte{} || (v == int64(0) && name == "session") || v == int64(-1) || v == nil {
			return v
		}
		known := n.seen[name]
		if known == nil {
			known = map[string]int{}
			n.seen[name] = known
		}
		at, ok := known[compact(v)]
		if !ok {
			at = len(known) + 1
			known[compact(v)] = at
		}
		return fmt.Sprintf("<%s %d>", name, at)
	}
}

// generatedMemberID matches member ids that a broker has generated: a UUID after the client id
// or the instance id, or a UUID in Kafka's own notation.
var generatedMemberID = regexp.MustCompile(
	`^(.*-)?([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$|^()([A-Za-z0-9_-]{22})$`)

// numberMemberID replaces the random part of a generated member id by a number.
func numberMemberID(n *normalizer, v any) any {
	s, _ := v.(string)
	if m := generatedMemberID.FindStringSubmatch(s); m != nil {
		return fmt.Sprint(m[1], numberAs("member")(n, m[2]+m[4]))
	}
	return v
}

// hideEpoch replaces an epoch, but not -1 (none).
func hideEpoch(n *normalizer, v any) any {
	if v == int64(-1) {
		return v
	}
	return replaceWith("<epoch>")(n, v)
}
