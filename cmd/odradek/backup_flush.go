package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/admin/diagnosis"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/node/meta"
	"odradek/node/wire"
)

// The pause between two rounds of a flush doubles. Each round uploads an object of each busy partition.
const (
	firstFlushPause = 200 * time.Millisecond
	maxFlushPause   = 5 * time.Second
)

// backupFlushCmd waits until the store has all that is committed.
type backupFlushCmd struct {
	cluster.Flags
	Wait time.Duration `help:"How long to wait for the uploads and for open transactions." default:"2m"`
}

// Run lets the brokers upload until they report that a checkpoint has the ends that they had at first.
func (c *backupFlushCmd) Run() error {
	ctx, cancel := c.RequestContext()
	defer cancel()
	cl, err := c.Dial(ctx)
	if err != nil {
		return err
	}
	defer cl.Close()
	f, err := beginFlush(ctx, cl)
	if err != nil {
		return err
	}
	deadline := time.Now().Add(c.Wait)
	for pause := firstFlushPause; ; pause = min(2*pause, maxFlushPause) {
		backups, err := c.flushBrokers(cl)
		if err != nil {
			return err
		}
		obstacle := f.update(backups)
		if obstacle == "" {
			return reportFlushed(backups)
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("the backup is not complete after %v: %s", c.Wait, obstacle)
		}
		if pause == maxFlushPause && obstacle != f.lastObstacle {
			f.lastObstacle = obstacle
			fmt.Fprintf(os.Stderr, "Waiting: %s\n", obstacle)
		}
		time.Sleep(min(pause, time.Until(deadline)))
	}
}

// flushBrokers sends the request to all brokers in service. It returns only errors that waiting does not mend.
func (c *backupFlushCmd) flushBrokers(cl *kgo.Client) ([]admin.Backup, error) {
	ctx, cancel := c.RequestContext()
	defer cancel()
	brokers, err := admin.DescribeCluster(ctx, cl, admin.BrokerEndpoints, false)
	if err != nil {
		return nil, fmt.Errorf("list the brokers: %w", err)
	}
	var ids []int32
	for _, b := range brokers.Brokers {
		ids = append(ids, b.NodeID)
	}
	backups := admin.FetchBackups(ctx, cl, ids, true)
	for _, b := range backups {
		if errors.Is(b.Err, kerr.ClusterAuthorizationFailed) {
			return nil, fmt.Errorf("%w\nThis grants the permission: kafka-acls.sh --bootstrap-server HOST:PORT --add "+
				"--allow-principal User:NAME --cluster --operation Alter", b.Err)
		}
		if b.Err == nil && b.Status == nil {
			return nil, fmt.Errorf("broker %d has no object store. Set odradek.remote.url on all nodes: "+
				"see docs/operate/tiered_storage.md", b.Broker)
		}
	}
	return backups, nil
}

func reportFlushed(backups []admin.Backup) error {
	for _, b := range backups {
		if b.Status != nil && b.Status.DamagedRanges > 0 {
			return errors.New("all is uploaded, but the store has missing or damaged records. " +
				"This lists them: odradek backup verify URL")
		}
	}
	fmt.Println("The backup has all that was committed before this command.")
	printNotBackedUp(os.Stdout, backups)
	return nil
}

// flush is what a flush waits for.
type flush struct {
	metadataEnd  int64 // the high watermark of the metadata log at the start
	version      int64 // of metadata that have all of it; -1: no broker has replayed it yet
	pending      []flushTarget
	known        map[meta.PartitionKey]bool // the partitions at the start; nil after the first round
	lastObstacle string                     // that was printed
}

// flushTarget is a partition that is not known to be saved.
type flushTarget struct {
	key         meta.PartitionKey
	name        string
	leaderEpoch int32 // at the start; an earlier leader may not know what is committed
	end         int64 // the first high watermark that its leader has reported; -1: none yet
}

func beginFlush(ctx context.Context, cl *kgo.Client) (*flush, error) {
	quorum, err := admin.DescribeQuorum(ctx, cl)
	if err != nil {
		return nil, fmt.Errorf("no active controller can write a checkpoint: %w", err)
	}
	topics, err := admin.DescribeTopics(ctx, cl, nil, admin.DefaultPageSize)
	if err != nil {
		return nil, err
	}
	f := &flush{metadataEnd: quorum.Topics[0].Partitions[0].HighWatermark, version: -1}
	f.known = map[meta.PartitionKey]bool{}
	for _, t := range topics {
		for _, p := range t.Partitions {
			key, name := meta.PartitionKey{Topic: t.TopicID, Index: p.Partition}, admin.TopicName(t)
			f.add(key, name, p.LeaderEpoch)
		}
	}
	return f, nil
}

// add makes the flush wait for a partition. In the first round the leaders may name further ones: new ones, and those
// that the user may not describe.
func (f *flush) add(key meta.PartitionKey, topic string, leaderEpoch int32) {
	if f.known != nil && !f.known[key] {
		f.known[key] = true
		name := fmt.Sprintf("%s-%d", topic, key.Index)
		f.pending = append(f.pending, flushTarget{key: key, name: name, leaderEpoch: leaderEpoch, end: -1})
	}
}

// update takes the responses of a round. It returns what the flush still waits for, or "".
func (f *flush) update(backups []admin.Backup) string {
	leaders, saved := map[meta.PartitionKey]wire.PartitionBackup{}, int64(-1)
	for _, b := range backups {
		if b.Status == nil {
			continue
		}
		if f.version < 0 && b.Status.MetadataEnd >= f.metadataEnd {
			f.version = b.Status.Version
		}
		saved = max(saved, b.Status.SavedVersion)
		for _, p := range b.Status.Partitions {
			key := meta.PartitionKey{Topic: p.TopicID, Index: p.Index}
			f.add(key, p.Topic, p.LeaderEpoch)
			if p.LeaderEpoch >= leaders[key].LeaderEpoch {
				leaders[key] = p
			}
		}
	}
	f.known = nil
	var store, transaction, other string
	for _, p := range slices.Backward(diagnosis.StoreProblems(backups)) {
		store = p.Text + ". " + p.Remedy
	}
	all := f.pending
	f.pending = nil
	for _, t := range all {
		p, isLed := leaders[t.key]
		isLed = isLed && p.LeaderEpoch >= t.leaderEpoch
		if isLed && t.end < 0 {
			t.end = p.HighWatermark
		}
		switch {
		case isLed && (!p.IsBackedUp || (p.HighWatermark >= 0 && p.SavedEnd >= t.end)):
			continue
		case !isLed || p.HighWatermark < 0:
			other = t.name + ` has no leader that responds: see "odradek cluster describe". ` +
				"If the topic was just deleted, run this command again"
		case p.ProducerID >= 0 && p.OpenFrom < t.end:
			transaction = fmt.Sprintf("the transaction of producer %d is open in %s from offset %d. "+
				`"odradek transaction list" shows its transactional id`, p.ProducerID, t.name, p.OpenFrom)
		case other == "":
			other = fmt.Sprintf("no checkpoint has %s up to offset %d", t.name, t.end-1)
		}
		f.pending = append(f.pending, t)
	}
	if len(f.pending) == 0 && f.version >= 0 && saved >= f.version {
		return ""
	}
	return cmp.Or(transaction, store, other, "no checkpoint has the latest metadata")
}
