package admin

import (
	"context"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// Backup is what a broker knows about the backup in the object store.
type Backup struct {
	Broker int32
	Status *wire.BackupStatus // nil: it has no store, or Err is set
	Err    error
}

// FetchBackups queries several brokers at once. flushes makes them upload all committed records now.
func FetchBackups(ctx context.Context, cl *kgo.Client, brokers []int32, flushes bool) []Backup {
	found := make([]Backup, len(brokers))
	var all sync.WaitGroup
	for i, id := range brokers {
		all.Go(func() { found[i] = FetchBackup(ctx, Broker(cl, id), id, flushes) })
	}
	all.Wait()
	return found
}

// FetchBackup queries the broker with this id.
func FetchBackup(ctx context.Context, broker kmsg.Requestor, id int32, flushes bool) Backup {
	resp, err := send[*kmsg.DescribeLogDirsResponse](ctx, broker, wire.NewBackupRequest(flushes))
	if err != nil {
		return Backup{Broker: id, Err: err}
	}
	return Backup{Broker: id, Status: wire.BackupStatusOf(resp)}
}
