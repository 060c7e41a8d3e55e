package conformance

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxPolls limits how often a request after @until is repeated.
const maxPolls = 500

// Play sends all requests of a script and compares each response with the one that is expected
// from Odradek. diff is empty if all are equal. An error means that the script could not be
// played to its end.
func Play(s *Script, t Transport) (diff string, err error) {
	p := newPlayer(s, t)
	var b strings.Builder
	p.onResponse = func(e *entry, got []string) {
		if d := diffLines(e.expected(), got); d != "" {
			fmt.Fprintf(&b, "%s:%d: %s\n%s", s.Name, e.line, e.text[0], d)
		}
	}
	err = p.run()
	return b.String(), err
}

// Record sends all requests of a script to Kafka and stores the responses in it. Documented
// differences of Odradek remain, even if they no longer differ from Kafka.
func Record(s *Script, t Transport) error {
	p := newPlayer(s, t)
	p.onResponse = func(e *entry, got []string) { e.kafkaResponse = got }
	return p.run()
}

// RecordDifferences sends all requests of a script to Odradek. Where a response differs from
// Kafka's, it stores it with the existing reason, or else with the given one. Where it does not,
// it removes both.
func RecordDifferences(s *Script, t Transport, reason string) error {
	p := newPlayer(s, t)
	p.onResponse = func(e *entry, got []string) {
		switch same := diffLines(e.kafkaResponse, got) == ""; {
		case same:
			e.reason, e.ownResponse = nil, nil
		case len(e.reason) > 0:
			e.ownResponse = got
		default:
			e.reason, e.ownResponse = []string{reason}, got
		}
	}
	return p.run()
}

// connName identifies a connection: its name in the script, and the node it leads to.
type connName struct {
	node int
	name string
}

// player sends the requests of a script and passes on the responses.
type player struct {
	script     *Script
	transport  Transport
	normalizer *normalizer
	saved      map[string]any
	conns      map[connName]Conn
	connName   string // of the connection in use
	node       int    // node of the cluster in use, from 1; 0: there is one broker
	// for @save
	lastResponse kmsg.Response
	conditions   []string                     // of @until, for the next request
	repeats      int                          // of @repeat, for the next request: how often to send it before
	laterName    string                       // of @later, for the next request
	pending      map[string]pendingRequest    // requests sent with @later
	onResponse   func(e *entry, got []string) // called with each response of the script
}

func newPlayer(s *Script, t Transport) *player {
	return &player{
		script:     s,
		transport:  t,
		normalizer: newNormalizer(s.Nodes > 0),
		saved:      map[string]any{},
		conns:      map[connName]Conn{},
		pending:    map[string]pendingRequest{},
	}
}

func (p *player) run() error {
	defer p.closeConns()
	if err := p.waitForNodes(); err != nil {
		return err
	}
	for i := range p.script.entries {
		e := &p.script.entries[i]
		if err := p.step(e); err != nil {
			return fmt.Errorf("%s:%d: %w", p.script.Name, e.line, err)
		}
	}
	return nil
}

func (p *player) closeConns() {
	byNode := func(a, b connName) int { return cmp.Or(cmp.Compare(a.node, b.node), cmp.Compare(a.name, b.name)) }
	for _, name := range slices.SortedFunc(maps.Keys(p.conns), byNode) {
		p.conns[name].Close()
	}
}

// step executes one line of the script. Lines such as @until and @later apply to the next request.
func (p *player) step(e *entry) error {
	switch e.kind {
	case connEntry:
		p.connName = e.arg
	case untilEntry:
		p.conditions = append(p.conditions, e.arg)
	case repeatEntry:
		times, err := strconv.Atoi(e.arg)
		p.repeats = times - 1
		return err
	case nodeEntry:
		return p.controlNode(e.arg)
	case saveEntry:
		return p.saveValue(e.arg)
	case laterEntry:
		p.laterName = e.arg
	case sleepEntry:
		return p.sleep(e.arg)
	case logEntry:
		return p.showLog(e)
	case awaitEntry:
		return p.awaitResponse(e)
	case requestEntry:
		return p.request(e)
	}
	return nil
}

func (p *player) saveValue(arg string) error {
	name, path, _ := strings.Cut(arg, "=")
	v, err := lookupField(p.lastResponse, strings.TrimSpace(path))
	p.saved[strings.TrimSpace(name)] = v
	return err
}

// request sends a request and repeats it until the conditions of @until hold. After @later it does
// not read the response.
func (p *player) request(e *entry) error {
	conditions := p.conditions
	p.conditions = nil
	c, err := parseRequest(e.text, p.saved)
	if err != nil {
		return err
	}
	if p.laterName != "" {
		return p.sendLater(c)
	}
	if err := p.sendRepeats(c); err != nil {
		return err
	}
	for range p.pollLimit() {
		out, err := p.roundTrip(c)
		if err != nil {
			return err
		}
		p.lastResponse = out.resp
		if allHold(out.resp, conditions) {
			p.onResponse(e, out.lines)
			return p.waitForMetadata(c)
		}
		p.pause()
	}
	return fmt.Errorf("condition not met after %d requests: %s", p.pollLimit(), strings.Join(conditions, ", "))
}

// sendRepeats sends the request after @repeat as often as its response is not in the script.
func (p *player) sendRepeats(c encodedRequest) error {
	for ; p.repeats > 0; p.repeats-- {
		if _, err := p.roundTrip(c); err != nil {
			return err
		}
	}
	return nil
}

func allHold(resp kmsg.Response, conditions []string) bool {
	return !slices.ContainsFunc(conditions, func(c string) bool { return !holds(resp, c) })
}

func holds(resp kmsg.Response, condition string) bool {
	path, want, _ := strings.Cut(condition, "=")
	path = strings.TrimSpace(path)
	v, err := lookupField(resp, path)
	if unorderedFields[path[strings.LastIndex(path, ".")+1:]] {
		v = sortValues(v)
	}
	return err == nil && fmt.Sprint(v) == strings.TrimSpace(want)
}

func (p *player) roundTrip(c encodedRequest) (scriptResponse, error) {
	conn, err := p.conn()
	if err != nil {
		return scriptResponse{}, err
	}
	response, closed, err := conn.RoundTrip(c.frame, !c.noResponse)
	return p.handleResponse(pendingRequest{c, connName{p.node, p.connName}}, response, closed, err)
}

// handleResponse returns a response in the form of scripts. If the broker closed the connection,
// it is removed.
func (p *player) handleResponse(f pendingRequest, response []byte, closed bool, err error) (scriptResponse, error) {
	if err != nil {
		return scriptResponse{}, err
	}
	if closed {
		p.conns[f.conn].Close()
		delete(p.conns, f.conn)
	}
	return p.normalizer.formatResponse(f.request, response, closed)
}

func (p *player) conn() (Conn, error) {
	name, to := connName{p.node, p.connName}, p.transport
	if c, ok := p.conns[name]; ok {
		return c, nil
	}
	if p.node > 0 {
		to = p.transport.(Cluster).Node(p.node)
	}
	c, err := dialNamed(to, p.connName)
	if err == nil {
		p.conns[name] = c
	}
	return c, err
}

// waitForMetadata waits until a change of metadata is visible, if the transport requires that.
func (p *player) waitForMetadata(c encodedRequest) error {
	if s, ok := p.transport.(MetadataWaiter); ok && changesMetadata(c.req) {
		return s.WaitForMetadata()
	}
	return nil
}

func changesMetadata(req kmsg.Request) bool {
	switch req.(type) {
	case *kmsg.AlterUserSCRAMCredentialsRequest,
		*kmsg.CreateTopicsRequest, *kmsg.DeleteTopicsRequest, *kmsg.CreatePartitionsRequest,
		*kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest, *kmsg.ElectLeadersRequest,
		*kmsg.AlterPartitionAssignmentsRequest, *kmsg.UnregisterBrokerRequest, *kmsg.CreateACLsRequest,
		*kmsg.DeleteACLsRequest:
		return true
	}
	return false
}
