package broker

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/meta"
)

// clusterView is the replayed metadata as the clients of one listener see it: they reach only brokers that are not
// fenced and have a listener of the same name.
type clusterView struct {
	image    *meta.Image
	listener string
}

// cluster returns the view of the call's client.
func (k *call) cluster() clusterView { return clusterView{k.conns.image, k.conn.listener} }

// topicID returns the id of a topic, or UNKNOWN_TOPIC_OR_PARTITION.
func topicID(image *meta.Image, name string) (env.UUID, error) {
	t := image.Topic(name)
	if t == nil {
		return env.UUID{}, kerr.UnknownTopicOrPartition
	}
	return t.ID, nil
}

// leaderError returns why clients of this listener cannot use a partition, or 0.
func (v clusterView) leaderError(version int16, p *meta.Partition) int16 {
	b := v.image.Broker(p.Leader)
	if b == nil || b.Fenced {
		return kerr.LeaderNotAvailable.Code
	}
	if _, ok := b.EndPoint(v.listener); !ok {
		if version < 6 { // as Kafka does
			return kerr.LeaderNotAvailable.Code
		}
		return kerr.ListenerNotFound.Code
	}
	return 0
}

// offlineReplicas returns the replicas that are in an offline log directory, or whose broker is fenced
// or has no listener with the name of the client's.
func (v clusterView) offlineReplicas(p *meta.Partition) []int32 {
	offline := []int32{}
	for _, id := range p.Replicas {
		if v.isUnreachable(id) || p.IsInOfflineDir(v.image.Broker(id)) {
			offline = append(offline, id)
		}
	}
	return offline
}

// isUnreachable reports whether a broker is fenced, or does not have the client's listener.
func (v clusterView) isUnreachable(id int32) bool {
	b := v.image.Broker(id)
	if b == nil || b.Fenced {
		return true
	}
	_, ok := b.EndPoint(v.listener)
	return !ok
}

// leaderOf returns the metadata of a partition, its leader and the leader's address. b is nil if
// clients of the listener cannot reach the leader.
func (v clusterView) leaderOf(t *meta.Topic, index int32) (p *meta.Partition, b *meta.Broker, at meta.EndPoint) {
	if t == nil {
		return nil, nil, at
	}
	p = t.Partition(index)
	if p == nil {
		return nil, nil, at
	}
	b = v.image.Broker(p.Leader)
	if b == nil || b.Fenced {
		return p, nil, at
	}
	at, ok := b.EndPoint(v.listener)
	if !ok {
		b = nil
	}
	return p, b, at
}
