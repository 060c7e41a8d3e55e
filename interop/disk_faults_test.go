//go:build interop

package interop

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"odradek/internal/fusedisk"
)

// In these tests the system calls of the real binary fail or hang. They follow the advice of its messages, and of
// "A log directory fails", "A disk hangs" and "A disk is full" in docs/operate/recovery.md.

// mountDisk mounts a disk with faults until the end of the test. Nodes must be created after it.
func mountDisk(t *testing.T) *fusedisk.Disk {
	disk, err := fusedisk.Mount(t.TempDir(), fusedisk.Options{})
	if errors.Is(err, fusedisk.ErrCannotMount) {
		t.Skip(err)
	}
	must(t, err)
	t.Cleanup(func() { must(t, disk.Unmount()) })
	return disk
}

// faultyNode is a single node whose last log directory is on a disk with faults. It has the only copy of its records.
type faultyNode struct {
	*server
	disk            *fusedisk.Disk
	dir             string
	raw             *rawClient
	faulty, healthy []int32                          // partitions in dir, and in the other directory
	acked           [diskPartitions]map[int64]uint64 // values by offset
	lastValue       uint64
}

// withOneAndTwoDirs runs a test for a node with one log directory, and for one with two.
func withOneAndTwoDirs(t *testing.T, test func(n *faultyNode)) {
	for i, name := range []string{"one directory", "two directories"} {
		t.Run(name, func(t *testing.T) {
			n := &faultyNode{disk: mountDisk(t)}
			n.dir = filepath.Join(n.disk.Dir(), "data")
			dirs := []string{t.TempDir(), n.dir}[1-i:]
			n.server = serveWith(t, "log.dirs="+strings.Join(dirs, ","), "odradek.log.dir.timeout.ms=1000",
				"odradek.reserve.bytes=1048576", "odradek.journal.bytes=1048576", "num.shards=2")
			t.Cleanup(n.disk.Heal) // before the node is stopped
			n.create(diskTopic, diskPartitions)
			n.raw = n.rawClient(diskTopic)
			for p := range int32(diskPartitions) {
				n.acked[p] = map[int64]uint64{}
				n.mustWrite(p)
				if _, err := os.Stat(filepath.Join(n.dir, fmt.Sprint(diskTopic, "-", p))); err == nil {
					n.faulty = append(n.faulty, p)
				} else {
					n.healthy = append(n.healthy, p)
				}
			}
			if len(n.faulty) == 0 || (len(n.healthy) > 0) != (len(dirs) == 2) {
				t.Fatalf("%s has the partitions %v", n.dir, n.faulty)
			}
			test(n)
			n.checkAfterPowerCut()
		})
	}
}

// write sends a batch, and notes its records if it is acknowledged within a second.
func (n *faultyNode) write(partition int32, records int) error {
	ctx, cancel := context.WithTimeout(n.t.Context(), time.Second)
	defer cancel()
	values := make([]uint64, records)
	for i := range values {
		n.lastValue++
		values[i] = n.lastValue
	}
	base, err := n.raw.produce(ctx, partition, -1, values...)
	for i := 0; i < records && err == nil; i++ {
		n.acked[partition][base+int64(i)] = values[i]
	}
	return err
}

// batchSizes are numbers of records: the first batch is synced in the journal, the second in its segment.
var batchSizes = []int{2, 1000}

// mustWrite waits until each partition has acknowledged batches of all sizes.
func (n *faultyNode) mustWrite(partitions ...int32) {
	n.t.Helper()
	for _, p := range partitions {
		for _, size := range batchSizes {
			awaitSuccess(n.t, startTimeout, func() error { return n.write(p, size) })
		}
	}
}

// awaitMessages repeats an action until the log of the node has all of some texts.
func (s *server) awaitMessages(action func(), texts ...string) {
	s.t.Helper()
	awaitSuccess(s.t, startTimeout, func() error {
		action()
		log, err := os.ReadFile(s.Log)
		for _, text := range texts {
			if !bytes.Contains(log, []byte(text)) {
				return errors.Join(err, fmt.Errorf("the log lacks %q", text))
			}
		}
		return nil
	})
}

// expectOffline repeats an action until the directory is offline for a reason. The other one must take records.
func (n *faultyNode) expectOffline(action func(), reason string) {
	n.t.Helper()
	n.awaitMessages(action, "log directory "+n.dir+" is offline: ", reason, "repair or replace")
	n.mustWrite(n.healthy...)
	if n.healthy == nil {
		must(n.t, n.Wait())
	}
}

// restart stops the node if it runs, calls change, and starts the node with an empty log.
func (n *faultyNode) restart(change func()) {
	n.t.Helper()
	if n.IsRunning() {
		n.stop()
	}
	change()
	must(n.t, os.Truncate(n.Log, 0))
	n.startAndWait()
}

// checkAfterPowerCut writes to all partitions, cuts the power, and reads all that was acknowledged. Data that a failed
// sync has left only in the page cache is lost then.
func (n *faultyNode) checkAfterPowerCut() {
	n.mustWrite(slices.Concat(n.faulty, n.healthy)...)
	n.kill9()
	n.restart(func() { must(n.t, n.disk.PowerCut(fusedisk.Cut{})) })
	for p, acked := range n.acked {
		var got fetchResult
		awaitSuccess(n.t, startTimeout, func() (err error) {
			got, err = n.raw.fetch(n.t.Context(), int32(p), 0)
			return errors.Join(err, got.corruptBatch)
		})
		for offset, value := range acked {
			if offset >= int64(len(got.records)) || parseValue(n.t, got.records[offset].Value) != value {
				n.t.Fatalf("partition %d has %d records, and not value %d at %d", p, len(got.records), value, offset)
			}
		}
	}
}

func TestADiskFaultInAWriteOrSyncLosesNoRecord(t *testing.T) {
	for _, kind := range []fusedisk.Kind{fusedisk.Write, fusedisk.Sync} {
		for i, file := range []string{"odradek-journal", ".log"} {
			t.Run(fmt.Sprint(kind, " of ", file), func(t *testing.T) {
				withOneAndTwoDirs(t, func(n *faultyNode) {
					n.disk.Inject(fusedisk.Fault{Kinds: kind, Path: file, Count: 1, Err: syscall.EIO})
					n.expectOffline(func() { _ = n.write(n.faulty[0], batchSizes[i]) }, "input/output error")
					n.restart(n.disk.Heal)
				})
			})
		}
	}
}

func TestADiskFaultInAReadTakesItsDirectoryOffline(t *testing.T) {
	for _, name := range []string{"index", "response"} {
		t.Run(name, func(t *testing.T) {
			withOneAndTwoDirs(t, func(n *faultyNode) {
				fetch := func() error {
					_, err := n.raw.fetch(n.t.Context(), n.faulty[0], 0)
					return err
				}
				n.restart(func() {}) // so that no records are in memory
				n.mustWrite(n.faulty[0])
				if name == "response" { // the node then knows the position, and reads only while it sends
					awaitSuccess(n.t, startTimeout, fetch)
				} else {
					fetch = func() error {
						_, err := n.raw.fetch(n.t.Context(), n.faulty[0], 500)
						return err
					}
				}
				n.disk.Inject(fusedisk.Fault{Kinds: fusedisk.Read, Path: diskTopic, Err: syscall.EIO})
				n.expectOffline(func() { _ = fetch() }, "input/output error")
				n.restart(n.disk.Heal)
			})
		})
	}
}

func TestADiskFaultOfNoSpaceEndsWithoutARestart(t *testing.T) {
	withOneAndTwoDirs(t, func(n *faultyNode) {
		n.awaitReserve()
		n.disk.Inject(fusedisk.Fault{Kinds: fusedisk.Create | fusedisk.Allocate, Err: syscall.ENOSPC})
		n.disk.Inject(fusedisk.Fault{Kinds: fusedisk.Write, Path: ".log", Err: syscall.ENOSPC})
		n.awaitMessages(func() { _ = n.write(n.faulty[0], batchSizes[1]) },
			"the disk of log directory "+n.dir+" is full", "free other space on the disk")
		n.mustWrite(n.healthy...)
		n.disk.Heal()
		n.awaitMessages(func() {}, "has free space again")
	})
}

// A file system with copy-on-write needs space even to overwrite a block.
func TestADiskFaultOfNoSpaceForOverwritesLosesNoRecord(t *testing.T) {
	withOneAndTwoDirs(t, func(n *faultyNode) {
		n.awaitReserve()
		n.disk.Inject(fusedisk.Fault{Kinds: fusedisk.Write | fusedisk.Create | fusedisk.Allocate, Err: syscall.ENOSPC})
		n.expectOffline(func() { _ = n.write(n.faulty[0], batchSizes[1]) }, "no space left on device")
		n.restart(n.disk.Heal)
	})
}

// awaitReserve waits until the node has written its reserve file.
func (n *faultyNode) awaitReserve() {
	awaitSuccess(n.t, startTimeout, func() error {
		_, err := os.Stat(filepath.Join(n.dir, "odradek-reserve"))
		return err
	})
}

func TestADiskFaultThatHangsStopsNoOtherDirectory(t *testing.T) {
	for _, kind := range []fusedisk.Kind{fusedisk.Write, fusedisk.Sync} {
		t.Run(kind.String(), func(t *testing.T) {
			withOneAndTwoDirs(t, func(n *faultyNode) {
				n.disk.Inject(fusedisk.Fault{Kinds: kind, Hang: true})
				write := func() { _ = n.write(n.faulty[0], batchSizes[1]) }
				n.awaitMessages(write, "the disk of log directory "+n.dir+" is stalled", "Check the disk")
				if n.healthy == nil { // the node needs its only directory, and waits
					n.disk.Heal()
					n.awaitMessages(func() {}, "responds again")
					return
				}
				n.expectOffline(write, "its disk does not respond")
				n.disk.Heal() // the abandoned calls are carried out now
				n.mustWrite(n.healthy...)

				n.restart(func() { n.disk.Inject(fusedisk.Fault{Kinds: fusedisk.AllKinds, Hang: true}) })
				n.expectOffline(func() {}, "does not respond")
				n.restart(n.disk.Heal)
			})
		})
	}
}

func TestADiskFaultInAClusterCostsOnlyItsReplicas(t *testing.T) {
	faults := map[string]fusedisk.Fault{
		"hang": {Kinds: fusedisk.AllKinds, Hang: true}, "failed sync": {Kinds: fusedisk.Sync, Err: syscall.EIO},
	}
	for name, fault := range faults {
		t.Run(name, func(t *testing.T) {
			disk := mountDisk(t)
			dir := filepath.Join(disk.Dir(), "data") // it has the metadata log
			c := startDiskCluster(t, dir, t.TempDir())
			t.Cleanup(disk.Heal)
			inside := c.partitionsIn(dir)
			disk.Inject(fault)
			if fault.Hang {
				c.awaitISR(inside, false)
			}
			awaitSuccess(t, awaitTimeout, func() error {
				if p := c.partitions(diskTopic); len(p) == 0 || len(p[inside[0]].OfflineReplicas) == 0 {
					return fmt.Errorf("no replica is offline: %+v", p)
				}
				return nil
			})
			c.awaitISR(inside, true)
			c.awaitPage("/readyz", http.StatusOK, "")
			c.restart(disk.Heal)
			c.awaitISR(nil, false)
			c.finish()
		})
	}
}
