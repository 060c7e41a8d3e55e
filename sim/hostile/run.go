package hostile

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// Options configure a run.
type Options struct {
	Seed     uint64
	Role     Role
	Episodes int           // of about 25 requests each
	MaxBytes int           // about the size of the largest request
	Timeout  time.Duration // for a response; a request may ask for a longer wait, so the client then only disconnects

	// Around, if it is set, gets each hostile request with the function that sends it. That returns the
	// response, or nil if there was none.
	Around func(r *Request, send func() kmsg.Response)
}

// attack is one run.
type attack struct {
	Options
	client *client
	victim *victimData
	recent []*Request // the requests of the current episode

	state, leaders, names []string // before the first hostile request
}

// Run attacks a cluster, and returns an error if the attack has done harm. The error begins with the name of
// the check, and lists the last requests.
func Run(cluster Cluster, o Options) error {
	a := &attack{Options: o, client: &client{cluster: cluster, conns: map[Endpoint]Conn{}}}
	defer a.client.close()
	err := a.run()
	if stopped := cluster.Err(); stopped != nil {
		err = fmt.Errorf("node-stopped: %w", stopped)
	}
	if err == nil {
		return nil
	}
	var last strings.Builder
	for _, r := range a.recent {
		fmt.Fprintf(&last, "\n  %v", r)
	}
	return fmt.Errorf("%w\nseed %d, role %s, last requests:%s", err, o.Seed, o.Role, &last)
}

func (a *attack) run() error {
	g, err := a.prepare()
	if err != nil {
		return fmt.Errorf("setup: %w", err)
	}
	for range a.Episodes {
		if err := a.runEpisode(g); err != nil {
			return err
		}
		if err := a.checkService(); err != nil {
			return err
		}
	}
	if err := a.checkState(); err != nil {
		return err
	}
	a.client.close()
	if err := a.client.cluster.Restart(); err != nil {
		return fmt.Errorf("restart: %w", err)
	}
	a.recent = nil
	return a.checkState()
}

// numberSuffix is what a file name has beyond the name of a topic, if it is the directory of a partition.
var numberSuffix = regexp.MustCompile(`-\d+$`)

// prepare creates the permissions and the victim's data, and returns the generator.
func (a *attack) prepare() (g *Generator, err error) {
	if _, err = a.client.call(a.Role.ACLs(), a.client.allNodes()...); err != nil {
		return nil, err
	}
	a.victim, err = newVictim(a.client)
	if err != nil {
		return nil, err
	}
	a.client.cluster.Pause() // all nodes replay the changes
	files, filesErr := a.client.cluster.FileNames()
	var errs [3]error
	a.state, errs[0] = a.victim.sendAll(protectedState)
	a.leaders, errs[1] = a.victim.leaders()
	a.names, errs[2] = a.victim.names()
	for i, name := range files {
		files[i] = numberSuffix.ReplaceAllString(name, "")
	}
	options := GeneratorOptions{Nodes: a.client.cluster.Nodes(), MaxBytes: a.MaxBytes, Reserved: slices.Compact(files)}
	options.BeforeLogin = a.Role == NoLogin
	options.VictimID, _ = a.victim.session["TopicID"].([16]byte)
	return NewGenerator(rand.New(rand.NewPCG(a.Seed, 0)), options), errors.Join(filesErr, errors.Join(errs[:]...))
}

// runEpisode sends the requests of one episode.
func (a *attack) runEpisode(g *Generator) (err error) {
	a.recent = nil
	for err == nil && (a.recent == nil || !g.IsBetweenEpisodes()) {
		r := g.Next()
		a.recent = append(a.recent, r)
		var resp kmsg.Response
		send := func() kmsg.Response {
			resp, err = a.send(r)
			return resp
		}
		if a.Around != nil {
			a.Around(r, send)
		} else {
			send()
		}
		g.Observe(resp)
		err = errors.Join(err, a.client.cluster.Err())
	}
	return err
}

// send sends a hostile request, and checks its response. That is nil if there is none. A request that takes
// too long may have done harm to one node, so it is then sent to all nodes at once.
func (a *attack) send(r *Request) (kmsg.Response, error) {
	if !r.HasResponse() {
		return nil, a.flood(r, max(r.Unread, 1))
	}
	frame, err := a.client.roundTrip(a.endpoint(r, r.Node), r.Frame, a.Timeout)
	switch {
	case errors.Is(err, ErrClosed):
		return nil, nil
	case errors.Is(err, ErrTimeout):
		return nil, a.flood(r, floodCopies)
	case err != nil:
		return nil, err
	case a.Role != SuperUser && bytes.Contains(frame, []byte(secret)):
		return nil, errors.New("data-leaked: a response has the victim's secret")
	}
	resp, err := r.ParseResponse(frame)
	switch {
	case err != nil:
		return nil, fmt.Errorf("bad-response: %w", err)
	case resp == nil:
	case wire.ErrorCode(resp) == kerr.RequestTimedOut.Code:
		return resp, a.flood(r, floodCopies)
	case wire.ErrorCode(resp) == 0 && routeOf(r).destination == wire.Controller:
		a.client.cluster.Pause() // all nodes replay the change
	}
	return resp, nil
}

func (a *attack) endpoint(r *Request, node int) Endpoint {
	return Endpoint{User: a.Role.user(), Node: node, ToController: r.ToController}
}

// floodCopies is how often each node gets a request that has taken too long.
const floodCopies = 5

// flood sends copies of a request to all nodes, and disconnects without reading.
func (a *attack) flood(r *Request, copies int) error {
	for _, node := range a.client.allNodes() {
		conn, err := a.client.conn(a.endpoint(r, node))
		if err != nil {
			return err
		}
		conn.Send(bytes.Repeat(r.Frame, copies))
		r.Copies += copies
	}
	a.client.cluster.Pause()
	for _, node := range a.client.allNodes() {
		a.client.disconnect(a.endpoint(r, node))
	}
	return nil
}

// checkService checks that the victim is served, by the same leaders as before.
func (a *attack) checkService() error {
	if a.Role == SuperUser {
		return nil
	}
	if _, err := a.victim.sendAll(victimProbe); err != nil {
		return fmt.Errorf("victim-not-served: %w", err)
	}
	leaders, err := a.victim.leaders()
	if err != nil {
		return fmt.Errorf("victim-not-served: %w", err)
	}
	return compare("election", a.leaders, leaders)
}

// checkState checks that all coordinators respond, and that nothing outside of the role's permissions has changed.
func (a *attack) checkState() error {
	if a.Role == SuperUser {
		return nil
	}
	names, err := a.victim.names()
	if err != nil {
		return fmt.Errorf("coordinator-not-loaded: %w", err)
	}
	for _, name := range names {
		if !slices.Contains(a.names, name) && !a.Role.mayCreate(name) {
			return fmt.Errorf("created-without-permission: %.100q", name)
		}
	}
	state, err := a.victim.sendAll(protectedState)
	if err != nil {
		return fmt.Errorf("victim-not-served: %w", err)
	}
	return compare("changed-without-permission", a.state, state)
}

// compare returns an error with the first difference between two lists.
func compare(check string, before, after []string) error {
	for i := range min(len(before), len(after)) {
		if before[i] != after[i] {
			return fmt.Errorf("%s:\n  before: %.1000s\n  after:  %.1000s", check, before[i], after[i])
		}
	}
	if len(before) != len(after) {
		return fmt.Errorf("%s: %d entries before, %d after", check, len(before), len(after))
	}
	return nil
}
