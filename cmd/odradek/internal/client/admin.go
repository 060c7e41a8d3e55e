package client

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
)

// Admin sends administrative requests. It is not safe for concurrent use.
type Admin struct {
	Brokers *kgo.Client // finds the broker for each request

	config     *Config
	ctx        context.Context
	controller kmsg.Requestor // the active controller; nil without bootstrap.controllers
	cleanups   []func()
}

// DialAdmin connects to bootstrap.servers or bootstrap.controllers. It waits for at most
// default.api.timeout.ms, as does each request.
func (c *Config) DialAdmin(ctx context.Context) (*Admin, error) {
	a := &Admin{config: c, ctx: ctx}
	err := a.connect()
	if err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

func (a *Admin) connect() error {
	cl, err := a.config.newBootstrapClient()
	if err != nil {
		return err
	}
	a.Brokers, a.cleanups = cl, append(a.cleanups, cl.Close)
	seed, err := a.config.awaitBootstrap(a.Context(), cl)
	if err != nil || a.config.text("bootstrap.controllers", "") == "" {
		return err
	}
	a.controller = seed
	return a.findActiveController()
}

func (a *Admin) findActiveController() error {
	for ctx := a.Context(); ; {
		quorum, err := a.DescribeCluster(false)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(quorum.Brokers, func(n admin.Node) bool { return n.NodeID == quorum.ControllerID })
		if i >= 0 {
			a.controller, err = a.dialNode(quorum.Brokers[i])
			return err
		}
		if err := admin.Sleep(ctx, retryInterval); err != nil {
			return java.Convert(err)
		}
	}
}

func (a *Admin) dialNode(n admin.Node) (kmsg.Requestor, error) {
	cl, err := a.config.newClient([]string{net.JoinHostPort(n.Host, fmt.Sprint(n.Port))})
	if err != nil {
		return nil, err
	}
	a.cleanups = append(a.cleanups, cl.Close)
	return cl.SeedBrokers()[0], nil
}

// Close closes all connections.
func (a *Admin) Close() {
	for _, cleanup := range a.cleanups {
		cleanup()
	}
}

// Context returns a context for one operation, which ends after default.api.timeout.ms.
func (a *Admin) Context() context.Context {
	ctx, cancel := context.WithTimeout(a.ctx, a.config.apiTimeout())
	a.cleanups = append(a.cleanups, cancel)
	return ctx
}

// Kadm returns franz-go's admin client for the brokers.
func (a *Admin) Kadm() *kadm.Client { return kadm.NewClient(a.Brokers) }

// Request implements kmsg.Requestor. An error code at the top level of the response is an error.
func (a *Admin) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	return send(ctx, cmp.Or[kmsg.Requestor](a.controller, a.Brokers), req)
}

// Do sends a request, and returns the first error at any level of the response.
func (a *Admin) Do(req kmsg.Request) error {
	_, err := Await(a, func(ctx context.Context) (struct{}, error) { return struct{}{}, admin.Do(ctx, a, req) })
	return java.Convert(err)
}

// At returns a requestor that is like a, but sends to one node.
func (a *Admin) At(id int32) kmsg.Requestor { return nodeRequestor{a, id} }

type nodeRequestor struct {
	admin *Admin
	id    int32
}

// Request implements kmsg.Requestor.
func (r nodeRequestor) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	nodes, err := r.admin.Nodes()
	i := slices.IndexFunc(nodes, func(n admin.Node) bool { return n.NodeID == r.id })
	if i < 0 {
		return nil, cmp.Or(err, java.Errorf(kerr.RequestTimedOut, "Node %d is not in service.", r.id))
	}
	if r.admin.controller == nil {
		return send(ctx, admin.Broker(r.admin.Brokers, r.id), req)
	}
	to, err := r.admin.dialNode(nodes[i])
	if err != nil {
		return nil, err
	}
	return send(ctx, to, req)
}

func send(ctx context.Context, to kmsg.Requestor, req kmsg.Request) (kmsg.Response, error) {
	resp, err := to.Request(ctx, req)
	if admin.IsUnsupported(err) {
		name := regexp.MustCompile(`([a-z])([A-Z])`).ReplaceAllString(java.APIName(req.Key()), "${1}_$2")
		return nil, java.Errorf(kerr.UnsupportedVersion, "The node does not support %s", strings.ToUpper(name))
	}
	if err != nil {
		return nil, java.Convert(err)
	}
	return resp, java.Convert(admin.TopLevelError(resp))
}
