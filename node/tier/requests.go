package tier

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"time"

	"odradek/node/env"
)

const (
	listedNames     = 1000 // in one request; S3 returns no more
	parallelDeletes = 16
)

// Requests sends requests to the store. Their errors name the object.
type Requests struct {
	Timeout time.Duration
	Traffic []*Traffic // each counts all requests
}

// Traffic counts requests to the store by their purpose.
type Traffic struct{ Copy, Fetch, Delete Counts }

// Counts are sums since the start of the node.
type Counts struct{ Requests, Bytes, Errors int64 }

func (c *Counts) add(bytes int, err error) {
	c.Requests++
	if err != nil {
		c.Errors++
	} else {
		c.Bytes += int64(bytes)
	}
}

// Do sends one request.
func (r Requests) Do(t *env.Task, op env.Store) (*env.StoreDone, error) {
	op.Timeout = r.Timeout
	done := t.Store(op)
	if done.Err != nil {
		return done, fmt.Errorf("%v %s: %w", op.Kind, op.Key, done.Err)
	}
	return done, nil
}

// Create writes an object with a unique key, and reads it back.
func (r Requests) Create(t *env.Task, key string, data []byte) error {
	done, err := r.Do(t, env.Store{Kind: env.PutObject, Key: key, Data: data})
	if err == nil || errors.Is(err, env.ErrCondition) { // only an earlier attempt can have written it
		done, err = r.Do(t, env.Store{Kind: env.GetObject, Key: key, Len: len(data)})
	}
	if err == nil && !bytes.Equal(done.Data, data) {
		err = fmt.Errorf("%s is read back with other bytes than were uploaded", key)
	}
	for _, traffic := range r.Traffic {
		traffic.Copy.add(len(data), err)
	}
	return err
}

// List returns the next names in a directory, and whether they are the last ones.
func (r Requests) List(t *env.Task, dir, after string) (names []string, isLast bool, err error) {
	done, isLast, err := r.list(t, dir, after)
	return done.Names, isLast, err
}

func (r Requests) list(t *env.Task, dir, after string) (done *env.StoreDone, isLast bool, err error) {
	limit := cmp.Or(t.Out().Knobs.ListedNames, listedNames)
	done, err = r.Do(t, env.Store{Kind: env.ListObjects, Key: dir, After: after, Len: limit})
	return done, len(done.Names) < limit, err
}

// ListAll returns all names in a directory that has few.
func (r Requests) ListAll(t *env.Task, dir string) (all []string, _ error) {
	for after := ""; ; after = all[len(all)-1] {
		names, isLast, err := r.List(t, dir, after)
		if err != nil {
			return nil, err
		}
		all = append(all, names...)
		if isLast {
			return all, nil
		}
	}
}

// Delete deletes objects, several at a time.
func (r Requests) Delete(t *env.Task, keys []string) error {
	var deletes group
	for _, key := range keys {
		if err := deletes.await(t, parallelDeletes-1); err != nil {
			break
		}
		deletes.start(t, func(t *env.Task) error {
			_, err := r.Do(t, env.Store{Kind: env.DeleteObject, Key: key})
			for _, traffic := range r.Traffic {
				traffic.Delete.add(0, err)
			}
			return err
		})
	}
	return deletes.await(t, 0)
}

// group is a set of tasks that another one waits for.
type group struct {
	running int
	err     error // the first one
}

func (g *group) start(t *env.Task, run func(*env.Task) error) {
	g.running++
	t.Fork(run, func(err error) {
		g.running--
		g.err = cmp.Or(g.err, err)
	})
}

// await waits until at most so many tasks run. It returns the first error of any.
func (g *group) await(t *env.Task, running int) error {
	err := t.Await(func() bool { return g.running <= running })
	return cmp.Or(err, g.err)
}
