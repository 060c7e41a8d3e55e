package wire

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// API is one row of the table of APIs: everything that a node knows about a kind of request, except
// its handler. To add an API:
//
//  1. Add a row with its access rules in one of the files api_*.go. The tests compare its schema with
//     kmsg's encoding, and check that the rules cover each field that names a resource. If the
//     response to an item grows with the data that the item names, the row needs limitItems.
//  2. Add a handler. The place depends on Destination:
//     AnyBroker, PartitionLeader: a file node/broker/api_*.go, which registers the handler.
//     Coordinator: node/group or node/txn, with a case in Coordinator.Handle.
//     Controller: node/meta, with a case in node/controller/active/decide.go.
//  3. Write the tables in docs/reference/protocol.md and docs/operate/acls.md:
//     go test ./node/wire -run ProtocolPage -write
type API struct {
	Key       kmsg.Key
	Min, Max  int16 // versions that ApiVersions lists: those of Apache Kafka 4.4.0
	minServed int16 // oldest version that is served, if it is not Min

	Listener    Listener
	Destination Destination

	checksTimeout  bool                      // the controller refuses a request without time left (IsExpired)
	request        schema                    // how the body is encoded
	access         []accessRule              // the permissions that it needs; none: it is refused
	deniesSilently bool                      // a denial has no error message, as in Kafka
	errorFormat    errorFormat               // how the response carries an error
	coordinatorKey func(kmsg.Request) string // returns the coordinator key of a request; nil: none, or several
	split          *CoordinatorSplit         // for a request with several coordinator keys; nil: there are none
	limitItems     func(kmsg.Request) error  // see repeats.go; nil: the response to an item is small
	messages       *messageFields            // where the response has error messages; set by init

	ConsumerProtocol bool    // it needs the consumer protocol (KIP-848), which can be turned off
	KeyType          KeyType // of its coordinator keys

	// MutationQuotaSince is the first version whose clients know THROTTLING_QUOTA_EXCEEDED (KIP-599).
	// 0: the API does not count against controller_mutation_rate.
	MutationQuotaSince int16

	index int // see Index
}

// Index returns the position of the row in the table, from 0 to APICount()-1.
func (a *API) Index() int { return a.index }

// APICount returns the number of rows.
func APICount() int { return len(apis) }

// Keys that are needed before a request is parsed.
const (
	Produce     = int16(kmsg.Produce)
	APIVersions = int16(kmsg.ApiVersions)
)

// Listener says on which listeners an API is served.
type Listener uint8

// Listeners.
const (
	OnBroker Listener = iota
	OnBoth            // on the listeners of brokers and of controllers
	OnController
)

// Destination is the node that handles a request. Clients find it by themselves; only requests for
// the controller are forwarded by a broker.
type Destination uint8

// Destinations.
const (
	AnyBroker Destination = iota // on a controller's listener: any controller
	PartitionLeader
	Coordinator // of the group or the transactional id
	Controller  // the active one
)

func (a Destination) String() string {
	return [...]string{"any broker", "partition leader", "coordinator", "controller"}[a]
}

// KeyType says what a coordinator key names, and so which kind of coordinator has it. The numbers are those of
// FindCoordinator.
type KeyType int8

// Types of coordinator keys.
const (
	GroupKey       KeyType = iota
	TransactionKey         // a transactional id
	ShareKey               // a partition of a share group (KIP-932)
)

// apis are all rows, ordered by key.
var apis = slices.SortedFunc(slices.Values(slices.Concat(
	produceFetchAPIs, shareFetchAPIs, partitionAPIs, metadataAPIs, topicAPIs,
	groupAPIs, classicGroupAPIs, consumerGroupAPIs, offsetCommitAPIs, offsetFetchAPIs,
	transactionAPIs, describeTransactionAPIs, shareStateAPIs,
	shareGroupAPIs, shareOffsetAPIs,
	configAPIs, quotaAPIs, clusterAPIs, aclAPIs, saslAPIs, brokerAPIs, peerAPIs,
)), func(a, b API) int { return cmp.Compare(a.Key, b.Key) })

// Kafka's APIs and our own, indexed by key; nil: no such API.
var (
	kafkaAPIsByKey []*API
	peerAPIsByKey  []*API
)

// init fills the indexes. Initializers would form a cycle, because access rules call APIForKey.
func init() {
	for i := range apis {
		apis[i].index = i
		apis[i].messages = findMessageFields(reflect.TypeOf(NewRequest(int16(apis[i].Key)).ResponseKind()))
	}
	kafkaAPIsByKey, peerAPIsByKey = indexByKey(0, kmsg.MaxKey), indexByKey(firstPeerKey, lastPeerKey)
}

// indexByKey returns the rows with keys from first to last, at index key - first.
func indexByKey(first, last kmsg.Key) []*API {
	rows := make([]*API, last-first+1)
	for i := range apis {
		if key := apis[i].Key; key >= first && key <= last {
			rows[key-first] = &apis[i]
		}
	}
	return rows
}

// APIForKey returns the API with a key, or nil.
func APIForKey(key int16) *API {
	switch {
	case key >= 0 && key <= kmsg.MaxKey:
		return kafkaAPIsByKey[key]
	case key >= firstPeerKey && key <= lastPeerKey:
		return peerAPIsByKey[key-firstPeerKey]
	}
	return nil
}

// IsOnlyForNodes reports whether an API is one that nodes send to a controller on their own behalf, and clients never.
func IsOnlyForNodes(key int16) bool {
	api := APIForKey(key)
	return api != nil && api.Listener == OnController && key != Forwarded
}

// ListedAPIs returns the APIs that the ApiVersions response of a listener lists, ordered by key.
func ListedAPIs(on Listener) (listed []*API) {
	for i := range apis {
		if a := &apis[i]; a.availableOn(on) && a.Key <= kmsg.MaxKey {
			listed = append(listed, a)
		}
	}
	return listed
}

// availableOn reports whether the API is served on a listener. A nil API is not.
func (a *API) availableOn(l Listener) bool {
	return a != nil && (a.Listener == l || a.Listener == OnBoth)
}

// servesVersion reports whether a version is served.
func (a *API) servesVersion(version int16) bool {
	return version >= max(a.Min, a.minServed) && version <= a.Max
}

// IsExpired reports whether the timeout of a request for the controller is over before it begins.
// As in Kafka the request is then not carried out.
func (a *API) IsExpired(req kmsg.Request) bool {
	if r, ok := req.(*kmsg.AlterPartitionAssignmentsRequest); ok && len(r.Topics) == 0 {
		return false // Kafka does not check empty requests
	}
	r, ok := req.(kmsg.TimeoutRequest)
	return ok && a.checksTimeout && r.Timeout() <= 0
}

// CoordinatorKey returns the group or transactional id that a request is about: its coordinator handles
// the request. It returns false if there is none, or there may be several (see CoordinatorSplit).
func (a *API) CoordinatorKey(req kmsg.Request) (key string, ok bool) {
	if a.coordinatorKey == nil || a.CoordinatorSplit(req) != nil {
		return "", false
	}
	return a.coordinatorKey(req), true
}

// keyOf converts a function for one type of request to one for API.coordinatorKey.
func keyOf[Q kmsg.Request](key func(Q) string) func(kmsg.Request) string {
	return func(req kmsg.Request) string { return key(req.(Q)) }
}
