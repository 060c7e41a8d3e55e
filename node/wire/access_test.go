package wire

import (
	"bytes"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// allowIf are permissions by a function. Each topic exists, and its name is its id.
type allowIf func(Action) bool

func (f allowIf) Require(a Action) bool      { return f(a) }
func (f allowIf) Has(a Action) bool          { return f(a) }
func (f allowIf) Sees(a Action) bool         { return f(a) }
func (allowIf) TopicName(id [16]byte) string { return string(id[:]) }
func (allowIf) HasTopic(string) bool         { return true }
func (f allowIf) HasAny(op kmsg.ACLOperation, of kmsg.ACLResourceType) bool {
	return f(Action{op, of, ""})
}

func authorize(client allowIf, req kmsg.Request) (a Authorization) {
	a.Authorize(client, req)
	return a
}

// requestWithSentinel returns a request as a node parses it, with the sentinel in its n-th string or UUID, and the
// path of that field. The path is "" if there are fewer.
func requestWithSentinel(t testing.TB, key, version int16, n int) (kmsg.Request, string) {
	full, req, w := NewRequest(key), NewRequest(key), sentinelWriter{left: n}
	w.value(reflect.ValueOf(full).Elem(), "")
	full.SetVersion(version)
	req.SetVersion(version)
	if err := req.ReadFrom(full.AppendTo(nil)); err != nil {
		t.Fatal(err)
	}
	return req, w.path
}

func TestEachAPIHasAccessRules(t *testing.T) {
	for _, a := range apis {
		if len(a.access) == 0 {
			t.Errorf("%s has no access rules: add them to its row", KeyName(int16(a.Key)))
		}
	}
}

func TestAnAPIWithoutRulesIsRefused(t *testing.T) {
	api := APIForKey(APIVersions)
	defer func(old []accessRule) { api.access = old }(api.access)
	api.access = nil
	if authorize(func(Action) bool { return true }, kmsg.NewPtrApiVersionsRequest()).Request != nil {
		t.Error("it is dispatched")
	}
}

func TestAClientWithoutPermissionsReachesOnlyTheseHandlers(t *testing.T) {
	open := []kmsg.Key{kmsg.ApiVersions, kmsg.SASLHandshake, kmsg.SASLAuthenticate, kmsg.DescribeCluster,
		kmsg.Metadata, kmsg.ListGroups, kmsg.ListTransactions, // their responses are edited
		kmsg.Fetch, // see MayFetch
	}
	everyVersion(func(key, version int16) {
		req, _ := requestWithSentinel(t, key, version, 0)
		a := authorize(func(Action) bool { return false }, req)
		if dispatched := a.Request != nil; dispatched != slices.Contains(open, kmsg.Key(key)) {
			t.Errorf("%s v%d: dispatched is %v", KeyName(key), version, dispatched)
		} else if !dispatched && req.ResponseKind() != nil && ErrorCode(a.Refusal) == 0 {
			t.Errorf("%s v%d: the refusal has no error", KeyName(key), version)
		}
	})
}

// fieldsCheckedLater name a resource, and reach the handler if it is denied. The golden scripts in acls
// cover them.
var fieldsCheckedLater = map[string]string{
	"Produce.TransactionID":                         "it is used only for transactional batches",
	"Fetch.Topics.Topic":                            "MayFetch",
	"Fetch.Topics.TopicID":                          "MayFetch",
	"Fetch.ForgottenTopics.Topic":                   "it only changes the client's own session",
	"Fetch.ForgottenTopics.TopicID":                 "it only changes the client's own session",
	"ShareFetch.Topics.TopicID":                     "MayFetch",
	"ShareFetch.ForgottenTopicsData.TopicID":        "it only changes a session of the group",
	"ShareAcknowledge.Topics.TopicID":               "MayFetch",
	"Metadata.Topics.Topic":                         "in the response",
	"Metadata.Topics.TopicID":                       "in the response",
	"OffsetFetch.Topics.Topic":                      "in the response",
	"OffsetFetch.Groups.Topics.Topic":               "in the response",
	"OffsetFetch.Groups.Topics.TopicID":             "in the response",
	"DescribeShareGroupOffsets.Groups.Topics.Topic": "in the response",
	"DescribeTopicPartitions.Cursor.Topic":          "it is only a position among the allowed topics",
	"ConsumerGroupHeartbeat.SubscribedTopicRegex":   "by the coordinator, for each topic that matches",
	"ConsumerGroupHeartbeat.Topics.TopicID":         "it is only compared with the member's assignment",
}

func TestNoDeniedNameReachesAHandler(t *testing.T) { checkDeniedNames(t) }

// checkDeniedNames names a denied resource in each field whose Entity has access control, in turn.
func checkDeniedNames(t testing.TB) {
	client := func(a Action) bool { return a.Name != string(sentinel[:]) && a.Type != clusterResource }
	everyVersion(func(key, version int16) {
		for n := 0; ; n++ {
			req, path := requestWithSentinel(t, key, version, n)
			if path == "" {
				return
			}
			if !slices.ContainsFunc(findSentinel(req, req.AppendTo(nil)), Entity.HasAccessControl) {
				continue
			}
			rest := authorize(client, req).Request
			reaches := rest != nil && bytes.Contains(rest.AppendTo(nil), sentinel[:])
			path = KeyName(key) + "." + path
			if reaches != (fieldsCheckedLater[path] != "") {
				t.Errorf("%s in v%d reaches the handler: %v", path, version, reaches)
			}
		}
	})
}

// A request that is forwarded again must still have its denied items.
func TestRulesChangeNoRequestAndAcceptAll(t *testing.T) {
	client := allowIf(func(a Action) bool { return len(a.Name)%2 == 0 })
	everyVersion(func(key, version int16) {
		for seed := range uint64(10) {
			req := randomRequest(seed, key, version)
			if a := authorize(client, req); a.Edits != nil {
				a.Edits.Apply(client, ErrorResponse(a.Request, 0))
			}
			if !reflect.DeepEqual(req, randomRequest(seed, key, version)) {
				t.Fatalf("%s v%d, seed %d: the request was changed", KeyName(key), version, seed)
			}
		}
	})
}

func TestTheProtocolPageOfACLsListsTheseRules(t *testing.T) {
	const page, begin, end = "../../docs/operate/acls.md", "<!-- rules -->\n", "<!-- end -->"
	old, err := os.ReadFile(page)
	before, rest, _ := strings.Cut(string(old), begin)
	table, after, _ := strings.Cut(rest, end)
	if err == nil && *writePage {
		err = os.WriteFile(page, []byte(before+begin+rulesTable()+end+after), 0o644)
	} else if table != rulesTable() {
		t.Error("docs/operate/acls.md differs from the access rules; write it: " +
			"go test ./node/wire -run ProtocolPage -write")
	}
	if err != nil {
		t.Fatal(err)
	}
}

func rulesTable() string {
	table := "| API | permissions |\n|---|---|\n"
	for _, a := range apis {
		var texts []string
		for _, r := range a.access {
			if r.text != "" && !slices.Contains(texts, r.text) {
				texts = append(texts, r.text)
			}
		}
		table += fmt.Sprintf("| %s | %s |\n", kafkaName(a.Key), strings.Join(texts, "; "))
	}
	return table
}

func TestAForwardedRequestKeepsItsSender(t *testing.T) {
	from := Sender{"User:alice", "10.0.0.1", "tool"}
	req, got, err := Forward(from, 7, &kmsg.CreateTopicsRequest{Version: 7}).Unwrap(DefaultLimits)
	if err != nil || got != from || req.CorrelationID != 7 {
		t.Errorf("%+v from %+v: %v", req, got, err)
	}
	for _, inner := range []kmsg.Request{
		&RaftRequest{}, &kmsg.BrokerHeartbeatRequest{}, &kmsg.MetadataRequest{}, Forward(from, 7, req.Body),
	} {
		if _, _, err := Forward(from, 7, inner).Unwrap(DefaultLimits); err == nil {
			t.Errorf("%T can be forwarded", inner)
		}
	}
}
