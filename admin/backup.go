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
		all.Go(func() {
			resp, err := send[*kmsg.DescribeLogDirsResponse](ctx, cl.Broker(int(id)), wire.NewBackupRequest(flushes))
			found[i] = Backup{Broker: id, Err: err}
			if err == nil {
				found[i].Status = wire.BackupStatusOf(resp)
			}
		})
	}
	all.Wait()
	return found
}
