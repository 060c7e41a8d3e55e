package streams

import (
	"errors"
	"fmt"
	"slices"

	"odradek/streams/internal/core"
)

var (
	// ErrRestoring means that the task of a key is being assigned or restored, or fills a new table.
	// Try again later.
	ErrRestoring = errors.New("the state is being moved or restored")
	// ErrNotRunning means that Run has not begun, or has returned.
	ErrNotRunning = errors.New("the application is not running")
)

// ElsewhereError means that another instance has the partition of a key.
type ElsewhereError struct {
	Owner     string // its Options.Address
	Partition int32
}

func (e *ElsewhereError) Error() string {
	return fmt.Sprintf("partition %d belongs to the instance with the address %q", e.Partition, e.Owner)
}

// Get returns the committed value of a key, and whether it exists. Errors include *ElsewhereError,
// ErrRestoring and ErrNotRunning. Queries may be called from any goroutine. An instance that has
// lost its tasks returns old values until it notices that.
func (a *App) Get[K, V any](store Store[K, V], key K) (value V, ok bool, err error) {
	b, err := findStore(a, store, false)
	if err != nil {
		return value, false, err
	}
	var r row[V]
	err = b.queryKey(a, key, func(s core.Store, key []byte) error {
		data, err := s.Get(key)
		if err == nil {
			r, err = b.parseRow(data)
		}
		return err
	})
	return r.value, r.ok, err
}

// Window is the aggregate of a key in a window.
type Window[A any] struct {
	Span
	Value A
}

// Windows returns the open windows or sessions of a key, oldest first. Errors are those of Get.
// For a fold that sorts, it reads all records that the partition keeps for the grace period.
func (a *App) Windows[K, A any](store Store[K, A], key K) (windows []Window[A], err error) {
	b, err := findStore(a, store, true)
	if err != nil {
		return nil, err
	}
	err = b.queryKey(a, key, func(s core.Store, key []byte) error {
		return s.Snapshot(func(v core.View) error {
			found, err := b.windows(v, key)
			for _, w := range found {
				windows = append(windows, Window[A]{w.span(), w.aggregate})
			}
			return err
		})
	})
	return windows, err
}

func findStore[K, V any](a *App, store Store[K, V], windowed bool) (*binding[K, V], error) {
	b, ok := a.stores[store.name].(*binding[K, V])
	if !ok {
		return nil, fmt.Errorf("application %s has no store `%s` with these types", a.topology().Name, store.name)
	}
	if schema := b.spec.Schema; (windowed && b.windows == nil) || (!windowed && schema.Kind != tableKind) {
		return nil, fmt.Errorf("%s is %s: query tables with Get and Range, and windows with Windows",
			schema.Name, schema.Kind)
	}
	return b, nil
}

// queryKey calls read with the partition of a key, and the key in the encoding of the store.
func (b *binding[K, V]) queryKey(a *App, key K, read func(core.Store, []byte) error) error {
	hashed, hashErr := b.placement.keys.Append(nil, key)
	stored, storeErr := b.keys.Append(nil, key)
	if err := errors.Join(hashErr, storeErr); err != nil {
		return fmt.Errorf("encode the key: %w", err)
	}
	partitions, err := a.current.partitions(b.spec)
	if err != nil {
		return err
	}
	partition := partitions[b.spec.Source.Partitioner.Partition(hashed, int32(len(partitions)))]
	return a.current.read(b.spec, partition, func(s core.Store) error { return read(s, stored) })
}

// whileRunning calls do unless there is no worker.
func (v *instanceView) whileRunning(do func(*core.Status) error) error {
	v.mu.RLock()
	defer v.mu.RUnlock()
	switch status := v.status.Load(); {
	case v.disk == nil:
		return ErrNotRunning
	case status == nil:
		return ErrRestoring
	default:
		return do(status)
	}
}

// partitions returns those that have the rows of a store. For a global one that is any single one.
func (v *instanceView) partitions(store *core.StoreSpec) (all []int32, err error) {
	err = v.whileRunning(func(status *core.Status) error {
		stage := status.Plan.StageOf(store.Source)
		for i := range stage.Partitions {
			all = append(all, i)
		}
		if store.IsGlobal {
			isLocal := func(i int32) bool { return status.Tasks[stage.FirstTask+core.TaskID(i)].Phase == Running }
			all = []int32{int32(max(0, slices.IndexFunc(all, isLocal)))}
		}
		return nil
	})
	return all, err
}

// read calls do with a partition of a store, if its task is running here.
func (v *instanceView) read(store *core.StoreSpec, partition int32, do func(core.Store) error) error {
	return v.whileRunning(func(status *core.Status) error {
		task := status.Plan.StageOf(store.Source).FirstTask + core.TaskID(partition)
		phase := status.Tasks[task].Phase
		isFilling := status.Tasks[task].Unfilled > 0 && store.Operators[0].Name == "ToTable"
		if phase == Running && !isFilling {
			return do(v.disk.Store(core.Partition{Topic: store.Changelog, Index: partition}))
		}
		if owner, ok := status.Owners[task]; ok && !phase.IsActive() {
			return &ElsewhereError{owner, partition}
		}
		return ErrRestoring
	})
}
