package broker

// The state of the backup, for `odradek backup flush` and `odradek cluster describe`. See wire.NewBackupRequest.

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// describeBackup responds with the status of all shards and of machine 0. That one is the last, because its round
// starts the uploads that the shards have noted.
func (s *shard) describeBackup(k *call, flushes bool) {
	if !s.replicas.HasStore() {
		k.reply(kmsg.NewPtrDescribeLogDirsResponse())
		return
	}
	var all wire.BackupStatus
	finish := func(store wire.StoreStatus) {
		store.Lag = max(store.Lag, all.Lag)
		all.StoreStatus = store
		k.reply(all.Response())
	}
	left := s.node.shards
	for i := range s.node.shards {
		sendToReplicas(s.router, i+1, replicas.BackupRequest{Flushes: flushes}, func(some wire.BackupStatus) {
			all.Lag, all.Partitions = max(all.Lag, some.Lag), append(all.Partitions, some.Partitions...)
			left--
			if left == 0 {
				q := message.StoreRequest{Flushes: flushes}
				machine.SendRequest(s.Self(), machine.ControllerIndex, machine.NoVersion, q, finish)
			}
		})
	}
}
