package hostile

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
)

// OwnPrefix begins the names of the topics, groups and transactions that a Generator creates on purpose.
const OwnPrefix = "own"

// GeneratorOptions say what a Generator knows about the cluster.
type GeneratorOptions struct {
	Nodes    int      // it sends to the nodes 0 to Nodes-1
	MaxBytes int      // about the size of the largest request
	Reserved []string // names that it tries besides its own, such as those of a node's files
	VictimID [16]byte // the id of a topic that it tries besides its own

	BeforeLogin bool // the connections need a login, and the client has no password
}

// Request is one request of a Generator.
type Request struct {
	Body         kmsg.Request // before the frame was damaged, if it was
	Frame        []byte       // with its size prefix
	Node         int
	ToController bool     // to the controller's listener
	Unread       int      // it is sent this many times, and then the connection is closed; 0: it is sent once
	Changes      []string // how it differs from a valid request, in its session and in itself
	Copies       int      // that Run has sent without reading a response
}

func (r *Request) String() string {
	return fmt.Sprintf("%s v%d of %d bytes to node %d (controller: %v) [%s]", wire.KeyName(r.Body.Key()),
		r.Body.GetVersion(), len(r.Frame), r.Node, r.ToController, strings.Join(r.Changes, "; "))
}

// HasResponse reports whether the client waits for a response.
func (r *Request) HasResponse() bool {
	produce, isProduce := r.Body.(*kmsg.ProduceRequest)
	return r.Unread == 0 && r.Body.Key() != wire.Raft && (!isProduce || produce.Acks != 0)
}

// ParseResponse decodes the response to the request. It returns nil for a nil frame, and if the request carries
// another one.
func (r *Request) ParseResponse(frame []byte) (kmsg.Response, error) {
	if frame == nil || r.Body.ResponseKind() == nil {
		return nil, nil
	}
	resp, _, err := wire.ParseResponse(frame, r.Body)
	return resp, err
}

// pad appends zeros to the frame, but does not change its size prefix.
func (r *Request) pad(bytes int) {
	r.Frame = append(r.Frame, make([]byte, bytes)...)
	r.Changes = append(r.Changes, fmt.Sprintf("%d bytes of padding", bytes))
}

// Generator makes hostile requests. The caller alternates between Next and Observe.
type Generator struct {
	rng        *rand.Rand
	options    GeneratorOptions
	compressor *record.Compressor
	apis       []*wire.API

	episodes     int
	session      session
	oddValues    []string   // how the session differs from a valid one
	conversation []kmsg.Key // the rest of it
	remaining    int        // requests of the episode after the conversation
	nodes        map[route]int
	last         *Request
	attempts     int // of last; 0: it is not repeated
}

// route stands for the requests of a session that the same node handles.
type route struct {
	destination wire.Destination
	keyType     wire.KeyType
}

// conversation creates valid state. Its values replace those of a new session.
type conversation struct {
	values session
	keys   []kmsg.Key
}

// conversations follow CreateTopics and Metadata.
var conversations = []conversation{
	{session{"TransactionalID": absent},
		[]kmsg.Key{kmsg.IncrementalAlterConfigs, kmsg.Produce, kmsg.Produce, kmsg.Fetch, kmsg.Fetch, kmsg.ListOffsets}},
	{session{"TransactionalID": absent},
		[]kmsg.Key{
			kmsg.InitProducerID, kmsg.Produce, kmsg.Produce, kmsg.Fetch, kmsg.ListOffsets, kmsg.DescribeProducers,
		}},
	{
		nil,
		[]kmsg.Key{kmsg.JoinGroup, kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.OffsetCommit, kmsg.OffsetFetch},
	},
	{session{"MemberID": "member", "Generation": int64(0)},
		[]kmsg.Key{kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.OffsetCommit, kmsg.OffsetFetch}},
	{nil, []kmsg.Key{
		kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.Produce, kmsg.AddOffsetsToTxn, kmsg.TxnOffsetCommit,
	}},
	{nil,
		[]kmsg.Key{kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.Produce, kmsg.EndTxn, kmsg.Fetch, kmsg.Produce}},
	{session{"TransactionalID": absent, "CreateTopics.Configs": present, "CreateTopics.Name": "cleanup.policy",
		"CreateTopics.Value": "compact", "Name": "max.compaction.lag.ms", "Value": "1"},
		[]kmsg.Key{kmsg.IncrementalAlterConfigs, kmsg.Produce, kmsg.Produce, kmsg.Produce, kmsg.ListOffsets}},
	{shareValues.with(session{"Name": "odradek.share.ordering", "Value": "key"}), shareKeys},
	{shareValues.with(session{"Name": "share.auto.offset.reset", "Value": "earliest"}), shareKeys},
	{nil, []kmsg.Key{kmsg.AlterShareGroupOffsets, kmsg.DescribeShareGroupOffsets, kmsg.DeleteShareGroupOffsets}},
}

// A member of a share group acquires records, and releases the first.
var (
	shareValues = session{
		"TransactionalID":                      absent,
		"MemberID":                             "member",
		"Generation":                           int64(0),
		"MaxWaitMillis":                        int64(100),
		"IncrementalAlterConfigs.ResourceType": int64(kmsg.ConfigResourceTypeGroupConfig),
		"MaxRecords": int64(
			10,
		),
		"AcknowledgeTypes":       int64(2),
		"ShareFetch.IsRenewAck":  absent,
		"AcknowledgementBatches": empty,
		"ForgottenTopicsData":    empty,
	}
	shareKeys = []kmsg.Key{
		kmsg.IncrementalAlterConfigs, kmsg.ShareGroupHeartbeat, kmsg.ShareGroupHeartbeat, kmsg.ListOffsets,
		kmsg.ShareFetch, kmsg.Produce, kmsg.Produce, kmsg.ShareFetch, kmsg.ShareAcknowledge, kmsg.ShareFetch,
	}
)

// failedLogin is the only conversation of a client without a password.
var failedLogin = conversation{
	session{"SASLHandshake.Mechanism": "PLAIN", "SASLAuthBytes": []byte("\x00" + Admin + "\x00wrong")},
	[]kmsg.Key{kmsg.ApiVersions, kmsg.SASLHandshake, kmsg.SASLAuthenticate},
}

// NewGenerator returns a Generator whose random decisions come from rng.
func NewGenerator(rng *rand.Rand, options GeneratorOptions) *Generator {
	g := &Generator{rng: rng, options: options, compressor: record.NewCompressor(), nodes: map[route]int{}}
	for key := range int16(math.MaxInt16) {
		if api := wire.APIForKey(key); api != nil {
			g.apis = append(g.apis, api)
		}
	}
	return g
}

// IsBetweenEpisodes reports whether the next request begins an episode.
func (g *Generator) IsBetweenEpisodes() bool {
	return g.attempts == 0 && len(g.conversation) == 0 && g.remaining == 0
}

// Next returns the next request.
func (g *Generator) Next() *Request {
	if g.IsBetweenEpisodes() {
		g.beginEpisode()
	}
	switch {
	case g.attempts > 0:
		g.last = new(*g.last)
		g.last.Copies = 0
	case len(g.conversation) > 0:
		g.last = g.build(g.conversation[0], g.rng.IntN(6)/5)
		g.conversation = g.conversation[1:]
	default:
		g.last = g.build(g.drawAPI(), pick(g.rng, []int{0, 1, 1, 1, 2, 2, 3}))
		g.remaining--
	}
	to := routeOf(g.last)
	if g.attempts == 0 && (to.destination == wire.AnyBroker || to.destination == wire.Controller) {
		g.nodes[to] = g.rng.IntN(g.options.Nodes)
	}
	g.last.Node = g.nodes[to]
	return g.last
}

// Observe takes the response to the last request, or nil if there was none. After an error that another node
// may not give, the request is repeated there.
func (g *Generator) Observe(resp kmsg.Response) {
	if resp == nil {
		g.attempts = 0
		return
	}
	g.session.learn(resp)
	switch kerr.ErrorForCode(wire.ErrorCode(resp)) {
	case kerr.NotCoordinator, kerr.NotLeaderForPartition, kerr.NotController, kerr.ConcurrentTransactions:
		g.nodes[routeOf(g.last)] = (g.last.Node + 1) % g.options.Nodes
		g.attempts = (g.attempts + 1) % (g.options.Nodes + 1)
	default:
		g.attempts = 0
	}
}

func routeOf(r *Request) route { return routeOfKey(r.Body.Key()) }

func routeOfKey(key int16) route {
	api := wire.APIForKey(key)
	return route{api.Destination, api.KeyType}
}

// beginEpisode draws a session, in which some values are odd, and a conversation.
func (g *Generator) beginEpisode() {
	g.episodes++
	c := pick(g.rng, conversations)
	g.conversation, g.remaining = slices.Concat([]kmsg.Key{kmsg.CreateTopics, kmsg.Metadata}, c.keys), 16
	if g.options.BeforeLogin {
		c = failedLogin
		g.conversation, g.remaining = c.keys, 3
	}
	g.session = newSession(g.rng, fmt.Sprintf("%s-%d", OwnPrefix, g.episodes)).with(c.values)
	g.oddValues = nil
	if g.rng.IntN(4) == 0 {
		g.session["InstanceID"] = "instance"
	}
	names := []string{"ClientID", "Topic", "Group", "TransactionalID", "InstanceID"}
	for range pick(g.rng, []int{0, 1, 1, 2}) {
		g.makeOdd(pick(g.rng, [][]string{names, names, slices.Sorted(maps.Keys(g.session))}))
	}
}

// makeOdd changes one of some values of the session.
func (g *Generator) makeOdd(keys []string) {
	key := pick(g.rng, keys)
	if _, isShape := g.session[key].(shape); isShape {
		return
	}
	v := reflect.New(reflect.TypeOf(g.session[key])).Elem()
	v.Set(reflect.ValueOf(g.session[key]))
	g.oddValues = append(g.oddValues, "session "+key+": "+g.changeValue(v))
	g.session[key] = v.Interface()
}

// drawAPI returns any API, but more often one that a conversation uses, because it has the most state.
func (g *Generator) drawAPI() kmsg.Key {
	switch n := g.rng.IntN(4); {
	case g.options.BeforeLogin && n > 0:
		return pick(g.rng, failedLogin.keys)
	case n == 1:
		return pick(g.rng, pick(g.rng, conversations).keys)
	}
	return pick(g.rng, g.apis).Key
}

// build returns a request of any version with some mutations.
func (g *Generator) build(key kmsg.Key, mutations int) *Request {
	api := wire.APIForKey(int16(key))
	r := &Request{Body: wire.NewRequest(int16(key)), Changes: slices.Clone(g.oddValues)}
	m := mutator{g, filler{g.session, g.rng, wire.KeyName(int16(key))}, r.Body}
	g.session["Records"] = batchOf(g.session.newBuilder(nil), validRecord("value"), 1)
	if key == kmsg.Produce && g.rng.IntN(3) == 0 {
		batch, text := g.oddBatch()
		g.session["Records"], r.Changes = batch, append(r.Changes, text)
	}
	if key == wire.Forwarded {
		g.session["Frame"] = g.build(pick(g.rng, wire.ListedAPIs(wire.OnController)).Key, mutations).Frame[4:]
	}
	m.filler.fillPresent(reflect.ValueOf(r.Body).Elem(), "")
	r.Body.SetVersion(pick(g.rng, []int16{api.Max, api.Min + int16(g.rng.IntN(int(api.Max-api.Min)+1))}))
	for range mutations {
		r.Changes = append(r.Changes, m.mutate())
	}
	clientID := g.session["ClientID"].(string)
	r.Frame = wire.AppendRequest(nil, 1, clientID[:min(len(clientID), wire.MaxStringBytes)], r.Body)
	r.ToController = api.Listener == wire.OnController || (api.Listener == wire.OnBoth && g.rng.IntN(3) == 0)
	if mutations > 0 {
		g.changeTransport(r)
	}
	return r
}

// changeTransport sometimes changes the frame of a request, or how it is sent.
func (g *Generator) changeTransport(r *Request) {
	const fixedBytes = 12 // size, key, version and correlation id
	_, err := wire.ParseRequest(r.Frame[4:], wire.DefaultLimits)
	switch n := g.rng.IntN(100); {
	case errors.Is(err, wire.ErrBudget) && n < 80: // the budget for decoding grows with the size
		r.pad(max(0, min(10*len(r.Frame), g.options.MaxBytes-len(r.Frame))))
	case n < 5:
		r.pad(drawCount(g.rng, g.options.MaxBytes))
	case n < 7:
		r.Frame = r.Frame[:fixedBytes+g.rng.IntN(len(r.Frame)-fixedBytes)]
		r.Changes = append(r.Changes, "cut")
	case n < 10:
		overwrite(g.rng, r.Frame[fixedBytes:])
		r.Changes = append(r.Changes, "damaged frame")
	case n < 11:
		r.ToController = !r.ToController
	case n < 12:
		r.Unread = drawCount(g.rng, min(100, g.options.MaxBytes/len(r.Frame)))
		r.Changes = append(r.Changes, fmt.Sprintf("sent %d times", r.Unread))
	}
	putNumber(r.Frame[:4], int64(len(r.Frame)-4))
}
