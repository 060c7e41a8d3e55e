//go:build interop

package interop

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// These tests follow "A log directory fails" and "A disk is full" in docs/operate/recovery.md.

const (
	diskTopic      = "disks"
	diskPartitions = 12

	// failoverTimeout is less than replica.lag.time.max.ms, after which a follower leaves the ISR anyway.
	failoverTimeout = 20 * time.Second
)

// diskCluster is three nodes under load. The first one has log directories of the test.
type diskCluster struct {
	*cluster
	node *server
	dirs []string
	http string // address of the first node
	load *clusterLoad
}

// startDiskCluster starts a cluster whose first node has these log directories.
func startDiskCluster(t *testing.T, dirs ...string) *diskCluster {
	c := &diskCluster{cluster: &cluster{t: t}, dirs: dirs, http: freeAddr(t)}
	controllers := []string{freeAddr(t), freeAddr(t), freeAddr(t)}
	voters := fmt.Sprintf("1@%s,2@%s,3@%s", controllers[0], controllers[1], controllers[2])
	for i, controller := range controllers {
		c.nodes = append(c.nodes, newServer(t, int32(i+1), freeAddr(t), controller, voters,
			"odradek.reserve.bytes=4194304", "odradek.journal.bytes=1048576", "num.shards=2"))
	}
	c.node = c.nodes[0]
	c.setLogDirs(dirs...)
	for _, s := range c.nodes {
		s.start()
	}
	t.Cleanup(c.stopAll)
	for _, s := range c.nodes {
		s.awaitReady()
	}
	c.admin = kadm.NewClient(c.client())
	c.create(diskTopic, diskPartitions, 2, 1, 2, 3)
	c.load = c.startLoad(diskTopic)
	c.awaitWrites()
	return c
}

// setLogDirs sets log.dirs for the next start of the first node.
func (c *diskCluster) setLogDirs(dirs ...string) {
	c.node.Args = []string{
		"--override", "log.dirs=" + strings.Join(dirs, ","), "--override", "odradek.http.address=" + c.http,
	}
}

// awaitWrites waits until each partition has acknowledged further records.
func (c *diskCluster) awaitWrites() {
	c.t.Helper()
	before := c.load.ackedSnapshot()
	awaitSuccess(c.t, failoverTimeout, func() error {
		for p, values := range c.load.ackedSnapshot() {
			if len(values) < len(before[p])+30 {
				return fmt.Errorf("partition %d takes no records: %+v", p, c.partitions(diskTopic))
			}
		}
		return nil
	})
}

// partitionsIn returns the partitions that have files in a log directory.
func (c *diskCluster) partitionsIn(dir string) (all []int32) {
	for p := range int32(diskPartitions) {
		if _, err := os.Stat(filepath.Join(dir, fmt.Sprint(diskTopic, "-", p))); err == nil {
			all = append(all, p)
		}
	}
	return all
}

// awaitISR waits until the first node is in the ISR of all partitions but some, and these take records.
func (c *diskCluster) awaitISR(without []int32, areOffline bool) {
	c.t.Helper()
	awaitSuccess(c.t, failoverTimeout, func() error {
		all := c.partitions(diskTopic)
		for _, p := range all {
			isOut := slices.Contains(without, p.Partition)
			if slices.Contains(p.ISR, 1) == isOut || slices.Contains(p.OfflineReplicas, 1) != (isOut && areOffline) {
				return fmt.Errorf("node 1 must be outside the ISR of %v only: %+v", without, p)
			}
		}
		if len(all) == 0 {
			return errors.New("no metadata")
		}
		return nil
	})
	c.awaitWrites()
}

// awaitPage waits until a page of the first node has a text.
func (c *diskCluster) awaitPage(path string, status int, text string) {
	c.t.Helper()
	awaitSuccess(c.t, failoverTimeout, func() error {
		resp, err := http.Get("http://" + c.http + path)
		if err != nil {
			return err
		}
		body, err := io.ReadAll(resp.Body)
		if resp.StatusCode != status || !strings.Contains(string(body), text) {
			err = fmt.Errorf("%s has status %d, or lacks %q: %.200s", path, resp.StatusCode, text, body)
		}
		return errors.Join(err, resp.Body.Close())
	})
}

// restart stops the first node, calls change, and starts the node.
func (c *diskCluster) restart(change func()) {
	c.t.Helper()
	c.node.stop()
	change()
	c.node.startAndWait()
}

// finish lets the first node lead what it can, and checks the history.
func (c *diskCluster) finish() {
	_, err := c.admin.ElectLeaders(testContext(c.t), kadm.ElectPreferredReplica, nil)
	must(c.t, err)
	c.awaitWrites()
	c.load.finish()
}

// eachOfTwoDirs runs a test for the first of two log directories, which has the metadata log, and for the second.
func eachOfTwoDirs(t *testing.T, test func(c *diskCluster, dir string, partitions []int32)) {
	for i, name := range []string{"first", "second"} {
		t.Run(name, func(t *testing.T) {
			c := startDiskCluster(t, filepath.Join(t.TempDir(), "disk1"), filepath.Join(t.TempDir(), "disk2"))
			inside := c.partitionsIn(c.dirs[i])
			if len(inside) == 0 || len(inside) == diskPartitions {
				t.Fatalf("%s has the partitions %v", c.dirs[i], inside)
			}
			test(c, c.dirs[i], inside)
			c.finish()
		})
	}
}

// breakDir puts a file in the place of a directory, so that nothing in it can be opened. repair undoes that.
func breakDir(t *testing.T, dir string) (repair func()) {
	must(t, os.Rename(dir, dir+".away"))
	must(t, os.WriteFile(dir, nil, 0o644))
	return func() {
		must(t, os.Remove(dir))
		must(t, os.Rename(dir+".away", dir))
	}
}

func TestAFailedLogDirectoryTakesOnlyItsReplicasOffline(t *testing.T) {
	eachOfTwoDirs(t, func(c *diskCluster, dir string, inside []int32) {
		repair := breakDir(c.t, dir)
		c.awaitISR(inside, true)
		c.awaitPage("/metrics", http.StatusOK, fmt.Sprintf("logdirectoryoffline{logdirectory=%q} 1", dir))
		c.awaitPage("/metrics", http.StatusOK, fmt.Sprintf("offlinereplicacount %d\n", len(inside)))
		described, err := c.admin.DescribeBrokerLogDirs(testContext(c.t), 1, nil)
		must(c.t, err)
		for _, d := range c.dirs {
			if errors.Is(described[d].Err, kerr.KafkaStorageError) != (d == dir) {
				c.t.Errorf("DescribeLogDirs: %+v", described[d])
			}
		}
		c.restart(repair)
		c.awaitISR(nil, false)
	})
}

func TestANodeStartsWithAFailedLogDirectoryThatIsThenReplacedOrRemoved(t *testing.T) {
	eachOfTwoDirs(t, func(c *diskCluster, dir string, inside []int32) {
		c.restart(func() { breakDir(c.t, dir) })
		c.awaitISR(inside, true)
		c.awaitPage("/readyz", http.StatusOK, "")
		c.restart(func() { must(c.t, os.Remove(dir)) })
		c.awaitISR(nil, false)
		if dir == c.dirs[0] {
			binary, err := buildBinary()
			must(c.t, err)
			must(c.t, run(binary, "cluster", "add-voter", "1", "--bootstrap-server", c.nodes[1].addr))
			return
		}
		c.restart(func() { c.setLogDirs(c.dirs[0]) })
		c.awaitISR(nil, false)
	})
}

func TestANodeStartsWithAReadOnlyLogDirectory(t *testing.T) {
	smallDisk(t, t.TempDir(), "1m") // skips the test without the permission to mount
	eachOfTwoDirs(t, func(c *diskCluster, dir string, inside []int32) {
		c.node.kill9()
		must(c.t, run("mount", "--bind", "-o", "ro", dir, dir))
		c.t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) }) // only if the test fails
		c.node.startAndWait()
		c.awaitISR(inside, true)
		c.restart(func() { must(c.t, run("umount", dir)) })
		c.awaitISR(nil, false)
	})
}

func TestSoleReplicasOnAnUnmountedDiskReturnWithIt(t *testing.T) {
	c := startDiskCluster(t, filepath.Join(t.TempDir(), "disk1"), filepath.Join(t.TempDir(), "disk2"))
	c.create("sole", diskPartitions, 1, 1)
	sole := c.startLoad("sole")
	sole.awaitAckedRecords(10 * diskPartitions)
	c.restart(func() { must(t, os.Rename(c.dirs[1], c.dirs[1]+".away")) })
	c.awaitISR(nil, false)
	if !slices.ContainsFunc(c.partitions("sole"), func(p kadm.PartitionDetail) bool { return p.Leader < 0 }) {
		t.Error("all sole replicas lead")
	}
	c.restart(func() {
		must(t, os.RemoveAll(c.dirs[1]))
		must(t, os.Rename(c.dirs[1]+".away", c.dirs[1]))
	})
	c.awaitISR(nil, false)
	c.awaitPartitions("leaders of sole replicas", func(all []kadm.PartitionDetail) bool {
		return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return p.Leader < 0 })
	}, "sole")
	sole.finish()
	c.finish()
}

// fillDisk appends to a file until its disk is full.
func fillDisk(t *testing.T, file string) {
	f, err := os.OpenFile(file, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	must(t, err)
	for block := make([]byte, 1<<16); err == nil; {
		_, err = f.Write(block)
	}
	must(t, f.Close())
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
}

func TestWritesContinueWhileADiskIsFull(t *testing.T) {
	dir := t.TempDir()
	smallDisk(t, dir, "24m")
	c := startDiskCluster(t, dir)
	all, filler := c.partitionsIn(dir), filepath.Join(dir, "filler")
	fillDisk(t, filler)
	c.awaitISR(all, false)
	c.awaitPage("/readyz", http.StatusServiceUnavailable, "is full")
	c.awaitPage("/metrics", http.StatusOK, fmt.Sprintf("odradek_log_dir_full{dir=%q} 1", dir))
	_, err := c.admin.CreateTopic(testContext(t), 6, 2, nil, "new")
	must(t, err)
	c.awaitPartitions("replicas on other brokers only", func(all []kadm.PartitionDetail) bool {
		return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return slices.Contains(p.Replicas, 1) })
	}, "new")
	fillDisk(t, filler) // also the space of the reserve
	c.awaitPage("/metrics", http.StatusOK, fmt.Sprintf("odradek_log_dir_free_bytes{dir=%q} 0", dir))
	c.awaitWrites()
	must(t, os.Remove(filler))
	c.awaitISR(nil, false)
	c.awaitPage("/readyz", http.StatusOK, "")
	c.finish()
}
