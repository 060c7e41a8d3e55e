package main

import (
	"errors"
	"fmt"
	"math"
	"time"

	"odradek/node/env"
	"odradek/node/host/objectstore"
	"odradek/node/tier"
	"odradek/node/tier/bucket"
)

// backupCmd holds the commands for the backup in an object store (docs/operate/backup.md).
type backupCmd struct {
	Flush  backupFlushCmd  `cmd:"" help:"Upload now, and wait until the backup has all that is committed."`
	List   backupListCmd   `cmd:"" help:"List the times to which a cluster or a topic can be restored. Needs no cluster."`
	Verify backupVerifyCmd `cmd:"" help:"Show what a restore would return, and what is missing. Needs no cluster."`
}

// asOf is the value of a flag that chooses a checkpoint: a time in ms, or 0 for the newest one.
type asOf int64

// UnmarshalText parses a time, or how long ago it was.
func (a *asOf) UnmarshalText(text []byte) error {
	at, err := time.Parse(time.RFC3339, string(text))
	if ago, agoErr := time.ParseDuration(string(text)); agoErr == nil && ago >= 0 {
		at, err = time.Now().Add(-ago), nil
	}
	if err != nil {
		return fmt.Errorf("%q is neither a time such as 2026-12-28T09:30:00Z, nor a duration such as 90m", text)
	}
	*a = asOf(max(at.UnixMilli(), 1))
	return nil
}

func (a asOf) millis() int64 {
	if a == 0 {
		return math.MaxInt64
	}
	return int64(a)
}

// backupTimeout limits one request to the store, as odradek.remote.timeout.ms does by default.
const backupTimeout = time.Minute

// backup is an object store that a command reads.
type backup struct {
	store *objectstore.Store
	head  *bucket.Head
}

// withBackup reads the head of the store at a URL, and calls do.
func withBackup(url string, do func(*backup) error) (err error) {
	b := &backup{}
	b.store, err = objectstore.Open(url)
	if err != nil {
		return fmt.Errorf("the URL of the object store: %w", err)
	}
	defer func() { err = errors.Join(err, b.store.Close()) }()
	err = b.scan(func(s tier.Scanner) (err error) {
		b.head, err = bucket.ReadHead(s.Task, s.Requests)
		return err
	})
	if err != nil {
		return fmt.Errorf("the object store cannot be read: %w", err)
	}
	if b.head == nil {
		return fmt.Errorf("the object store has no backup: the object %q is missing. "+
			"Use the value of odradek.remote.url, with its prefix", bucket.HeadKey)
	}
	fmt.Print(b.head.Warning())
	return do(b)
}

// scan runs a task that reads the store.
func (b *backup) scan(task func(tier.Scanner) error) error {
	_, err := runWithStore(b.store, func(t *env.Task) (any, error) {
		return nil, task(tier.Scanner{Task: t, Requests: tier.Requests{Timeout: backupTimeout}})
	})
	return err
}
