package main

import (
	"context"
	"errors"
	"math"
	"net/netip"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
)

const (
	standInCount    = 100
	firstStandIn    = 101 // broker id
	standInInterval = 2 * time.Second
)

// standIn is a broker that only registers and sends heartbeats. It advertises the address of a real node.
type standIn struct {
	client     *kgo.Client // its seeds are the controllers
	controller int         // index of the seed that is tried first
	id         int32
	epoch      int64
}

// startStandIn returns when the stand-in with an index is in service. It stays so until ctx ends.
func startStandIn(ctx context.Context, c *cluster, clusterID string, index int) error {
	addr, err := netip.ParseAddrPort(c.Nodes[0].Addr)
	if err != nil {
		return err
	}
	var controllers []string
	for _, n := range c.Nodes {
		controllers = append(controllers, n.Controller)
	}
	// A controller closes the connection after a request for metadata.
	client, err := kgo.NewClient(kgo.SeedBrokers(controllers...), kgo.RequestRetries(0), kgo.MetadataMaxAge(time.Hour))
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, client.Close)
	req := registration(clusterID, index, addr)
	s := &standIn{client: client, id: req.BrokerID}
	resp, err := s.request(ctx, req)
	if err != nil {
		return err
	}
	s.epoch = resp.(*kmsg.BrokerRegistrationResponse).BrokerEpoch
	if err := s.heartbeat(ctx); err != nil {
		return err
	}
	go func() {
		for pause(ctx, standInInterval) == nil {
			_ = poll(ctx, func() error { return s.heartbeat(ctx) }) // it fails only when ctx has ended
		}
	}()
	return nil
}

// registration returns the request of the stand-in with an index.
func registration(clusterID string, index int, addr netip.AddrPort) *kmsg.BrokerRegistrationRequest {
	req, id := kmsg.NewPtrBrokerRegistrationRequest(), [16]byte{1, byte(index)}
	req.BrokerID, req.ClusterID, req.IncarnationID = int32(firstStandIn+index), clusterID, id
	req.LogDirs = append(req.LogDirs, id)
	req.Listeners = []kmsg.BrokerRegistrationRequestListener{
		{Name: "PLAINTEXT", Host: addr.Addr().String(), Port: addr.Port()},
	}
	for _, f := range meta.SupportedFeatures(meta.LatestLevel) {
		req.Features = append(req.Features,
			kmsg.BrokerRegistrationRequestFeature{Name: f.Name, MinSupportedVersion: f.Min, MaxSupportedVersion: f.Max})
	}
	return req
}

func (s *standIn) heartbeat(ctx context.Context) error {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.BrokerID, req.BrokerEpoch = s.id, s.epoch
	req.CurrentMetadataOffset = math.MaxInt64 // no shutdown of another broker waits for this one
	_, err := s.request(ctx, req)
	return err
}

// request sends a request to one controller after the other, until it succeeds.
func (s *standIn) request(ctx context.Context, req kmsg.Request) (_ kmsg.Response, errs error) {
	controllers := s.client.SeedBrokers()
	for range controllers {
		resp, err := controllers[s.controller].Request(ctx, req)
		if err == nil {
			err = kerr.ErrorForCode(wire.ErrorCode(resp))
		}
		if err == nil {
			return resp, nil
		}
		errs, s.controller = errors.Join(errs, err), (s.controller+1)%len(controllers)
	}
	return nil, errs
}
