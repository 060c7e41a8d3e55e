package wire

import (
	"errors"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// reparse encodes a request and parses it.
func reparse(req kmsg.Request) (kmsg.Request, error) {
	parsed, err := parse(AppendRequest(nil, 1, "", req)[sizePrefixLen:], DefaultLimits)
	return parsed.Body, err
}

// setStrings sets all strings of a message, and gives each array one element.
func setStrings(v reflect.Value, s string) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				setStrings(v.Field(i), s)
			}
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		setStrings(v.Index(0), s)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		setStrings(v.Elem(), s)
	case reflect.String:
		v.SetString(s)
	}
}

func TestNoStringIsLongerThanInKafka(t *testing.T) {
	refused := 0
	everyVersion(func(key, version int16) {
		req := emptyRequest(key, version)
		setStrings(reflect.ValueOf(req).Elem(), strings.Repeat("x", MaxStringBytes))
		if _, err := reparse(req); err != nil {
			t.Errorf("%s v%d with the longest strings: %v", KeyName(key), version, err)
		}
		setStrings(reflect.ValueOf(req).Elem(), strings.Repeat("x", MaxStringBytes+1))
		if len(req.AppendTo(nil)) <= MaxStringBytes {
			return // it has no string
		}
		refused++
		if _, err := reparse(req); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s v%d with longer strings: %v", KeyName(key), version, err)
		}
	})
	if refused < 200 {
		t.Errorf("only %d versions have strings", refused)
	}
}

func TestTheNumberOfItemsIsLimited(t *testing.T) {
	for partitions, want := range map[int]error{maxItems - 1: nil, maxItems: ErrBudget} {
		req := &kmsg.ElectLeadersRequest{
			Topics: []kmsg.ElectLeadersRequestTopic{{Partitions: make([]int32, partitions)}},
		}
		if _, err := reparse(req); !errors.Is(err, want) {
			t.Errorf("%d partitions: got %v, want %v", partitions, err, want)
		}
	}
}

func TestALongNameCountsForEachOfItsItems(t *testing.T) {
	for _, c := range []struct {
		group, topic, partitions int
		want                     error
	}{
		{255, 249, 100_000, nil},
		{MaxStringBytes, 1, 100, nil},
		{MaxStringBytes, 1, 200, ErrBudget},
		{1, MaxStringBytes, 200, ErrBudget},
	} {
		req := &kmsg.OffsetDeleteRequest{Group: strings.Repeat("g", c.group), Topics: []kmsg.OffsetDeleteRequestTopic{
			{
				Topic:      strings.Repeat("t", c.topic),
				Partitions: make([]kmsg.OffsetDeleteRequestTopicPartition, c.partitions),
			},
		}}
		if _, err := reparse(req); !errors.Is(err, c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
	siblings := &kmsg.ElectLeadersRequest{Topics: []kmsg.ElectLeadersRequestTopic{
		{Topic: strings.Repeat("t", MaxStringBytes)}, {Topic: "t", Partitions: make([]int32, 1000)},
	}}
	if _, err := reparse(siblings); err != nil {
		t.Errorf("a name counts for the items of another topic: %v", err)
	}
}

func TestExcessRepeatsAreRemoved(t *testing.T) {
	type (
		group         = kmsg.OffsetFetchRequestGroup
		groupTopic    = kmsg.OffsetFetchRequestGroupTopic
		producerTopic = kmsg.DescribeProducersRequestTopic
		resource      = kmsg.DescribeConfigsRequestResource
	)
	for _, build := range []func(n int) kmsg.Request{
		func(n int) kmsg.Request {
			return &kmsg.DescribeGroupsRequest{Groups: append(slices.Repeat([]string{"a"}, n), "b")}
		},
		func(n int) kmsg.Request {
			return &kmsg.ConsumerGroupDescribeRequest{Groups: slices.Repeat([]string{"a", "b"}, n)}
		},
		func(n int) kmsg.Request {
			return &kmsg.ShareGroupDescribeRequest{Version: 1, GroupIDs: slices.Repeat([]string{"a", "b"}, n)}
		},
		func(n int) kmsg.Request {
			return &kmsg.DescribeShareGroupOffsetsRequest{Groups: slices.Repeat([]shareOffsetsQuery{{GroupID: "a"}}, n)}
		},
		func(n int) kmsg.Request {
			return &kmsg.DescribeTransactionsRequest{TransactionalIDs: slices.Repeat([]string{"a"}, n)}
		},
		func(n int) kmsg.Request {
			return &kmsg.DescribeConfigsRequest{
				Version: 1, Resources: slices.Repeat([]resource{{}, {ResourceType: 2}}, n),
			}
		},
		func(n int) kmsg.Request {
			return &kmsg.DescribeProducersRequest{Topics: []producerTopic{
				{Topic: "a", Partitions: make([]int32, n)}, {Topic: "b", Partitions: make([]int32, n)},
				{Topic: "a", Partitions: append(make([]int32, n-maxOccurrences), 1)},
			}}
		},
		func(n int) kmsg.Request {
			return &kmsg.OffsetFetchRequest{
				Version: 7, Topics: []kmsg.OffsetFetchRequestTopic{{Partitions: make([]int32, n)}},
			}
		},
		func(n int) kmsg.Request {
			return &kmsg.OffsetFetchRequest{Version: 9, Groups: append(slices.Repeat([]group{{Group: "all"}}, n),
				group{Group: "a", Topics: []groupTopic{{Partitions: make([]int32, n)}}},
				group{Group: "b", Topics: []groupTopic{{Partitions: make([]int32, n)}}},
				group{Group: "a", Topics: []groupTopic{{Partitions: make([]int32, n-maxOccurrences)}}},
			)}
		},
	} {
		got, err := reparse(build(1000))
		if err != nil {
			t.Fatal(err)
		}
		diff := cmp.Diff(build(maxOccurrences), got, cmpopts.EquateEmpty(), cmpopts.IgnoreTypes(kmsg.Tags{}))
		if diff != "" {
			t.Errorf("%T:\n%.1000s", got, diff)
		}
	}
}

func TestTheConfigsOfAnyNumberOfTopicsButNotOfGroupsCanBeDescribed(t *testing.T) {
	for kind, want := range map[kmsg.ConfigResourceType]error{
		kmsg.ConfigResourceTypeTopic: nil, kmsg.ConfigResourceTypeGroupConfig: ErrBudget,
	} {
		req := &kmsg.DescribeConfigsRequest{Version: 4}
		for i := range maxOtherResources + 1 {
			req.Resources = append(req.Resources,
				kmsg.DescribeConfigsRequestResource{ResourceType: kind, ResourceName: strconv.Itoa(i)})
		}
		if _, err := reparse(req); !errors.Is(err, want) {
			t.Errorf("%v: got %v, want %v", kind, err, want)
		}
	}
}

func TestAnErrorMessageThatQuotesALongNameFitsTheProtocol(t *testing.T) {
	for _, version := range []int16{2, 7} {
		req := &kmsg.CreateTopicsRequest{Version: version, Topics: make([]kmsg.CreateTopicsRequestTopic, 2)}
		resp := ErrorResponse(req, kerr.InvalidTopicException.Code).(*kmsg.CreateTopicsResponse)
		resp.Topics[1].ErrorMessage = new("topic " + strings.Repeat("x", MaxStringBytes) + " is invalid")
		parsed, _, err := ParseResponse(AppendResponse(nil, 1, resp)[sizePrefixLen:], req)
		if err != nil {
			t.Fatal(err)
		}
		got := parsed.(*kmsg.CreateTopicsResponse).Topics[1].ErrorMessage
		if got == nil || len(*got) > MaxStringBytes || !strings.HasSuffix(*got, "x is invalid") {
			t.Errorf("version %d: the message is lost or too long", version)
		}
	}
}

func TestAPanicWhileParsingIsAnError(t *testing.T) {
	row := APIForKey(int16(kmsg.DescribeGroups))
	defer func(old func(kmsg.Request) error) { row.limitItems = old }(row.limitItems)
	row.limitItems = func(kmsg.Request) error { panic("a bug") }
	body, err := reparse(kmsg.NewPtrDescribeGroupsRequest())
	if body != nil || !errors.Is(err, ErrMalformed) || !strings.Contains(err.Error(), "DescribeGroups: a bug") {
		t.Errorf("got %v, %v", body, err)
	}
}

func TestNamesOfClientSoftware(t *testing.T) {
	for name, want := range map[string]bool{
		"a": true, "apache-kafka-java": true, "4.4.0-RC1": true, "a..b": true,
		"": false, "-a": false, "a.": false, "a b": false, "a_b": false, "a\n": false, "ä": false,
	} {
		if isSoftwareName(name) != want {
			t.Errorf("%q: want %v", name, want)
		}
	}
}

// A client sends this name before it logs in.
func TestALongNameOfClientSoftwareIsNotDecoded(t *testing.T) {
	req := &kmsg.ApiVersionsRequest{Version: 3, ClientSoftwareVersion: "1"}
	req.ClientSoftwareName = strings.Repeat("a", 500_000)
	if _, err := reparse(req); !errors.Is(err, ErrMalformed) {
		t.Errorf("a name of 500 KB is decoded: %v", err)
	}
}
