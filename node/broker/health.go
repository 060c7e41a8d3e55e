package broker

// What keeps the node and its replicas from making progress, for `odradek cluster describe`. See wire.NewHealthRequest.

import (
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// describeHealth responds with the health of machine 0, and the obstacles of all shards.
func (s *shard) describeHealth(k *call, contactsVoters bool) {
	var obstacles []wire.ReplicaObstacle
	finish := func(h wire.Health) {
		h.Obstacles = obstacles
		k.reply(h.Response())
	}
	left := s.node.shards
	for i := range s.node.shards {
		sendToReplicas(s.router, i+1, replicas.ObstaclesRequest{}, func(some []wire.ReplicaObstacle) {
			obstacles = append(obstacles, some...)
			left--
			if left == 0 {
				q := message.HealthRequest{ContactsVoters: contactsVoters}
				machine.SendRequest(s.Self(), machine.ControllerIndex, machine.NoVersion, q, finish)
			}
		})
	}
}
