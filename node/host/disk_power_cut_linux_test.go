//go:build interop

package host

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"odradek/node/env"
	"odradek/sim/world"
)

// Each state that a real file system has after a power cut must be one that the simulated disk can have:
//
//	random operations --> ext4 or XFS on a loop device --> shut down without a flush --> mount --> state
//	        '-----------> simulated disk --> PowerCut, with other random numbers, until it has that state
//
// Between the operations, the test makes the kernel do what it may do at any time: write back single pages, and commit
// its journal. One simulated byte stands for half a page, so that a random tear is likely to hit the end of a page.
const (
	bytesPerUnit = pageBytes / 2
	powerCuts    = 400

	maxSearches    = 2000
	stepsPerSearch = 400
)

var changingKinds = []env.DiskKind{
	env.Write, env.Write, env.Rename, env.Truncate, env.Open, env.Write, env.Sync, env.SyncDir, env.Remove, env.Mkdir,
}

func TestTheSimulatedDiskHasEachStateOfARealPowerCut(t *testing.T) {
	for _, kind := range []string{"ext4", "xfs"} {
		t.Run(kind, func(t *testing.T) {
			device, partial := newLoopDevice(t, kind), 0
			for seed := range powerCuts {
				ops := randomOps(changingKinds, 6).Example(seed)
				before, after := device.runAndCut(ops, uint64(seed))
				if !canSimulate(ops, after) {
					t.Fatalf("seed %d: no simulated power cut leaves %q after\n%s", seed, after, describeOps(ops))
				}
				if !maps.Equal(before, after) {
					partial++
				}
			}
			t.Logf("%d of %d power cuts have lost something", partial, powerCuts)
			if partial == 0 {
				t.Error("the file system does not lose what is not synced, so the test proves nothing")
			}
		})
	}
}

func describeOps(ops []env.Disk) (text string) {
	for _, op := range ops[len(firstOps):] {
		text += describeOp(op) + "\n"
	}
	return text
}

// choices are the random numbers of one simulated power cut.
type choices struct {
	numbers [256]uint64
	used    int
}

func (c *choices) Uint64() uint64 {
	c.used++
	return c.numbers[(c.used-1)%len(c.numbers)]
}

// canSimulate reports whether the simulated disk can have some files after operations and a power cut. It searches for
// its random numbers by hill climbing: it changes one, and keeps that unless the files differ more than before.
func canSimulate(ops []env.Disk, files map[string]string) bool {
	rng := rand.New(rand.NewPCG(0, 0))
	for range maxSearches {
		best, least := choices{used: 1}, math.MaxInt
		for i := range best.numbers {
			best.numbers[i] = rng.Uint64()
		}
		for range stepsPerSearch {
			next := choices{numbers: best.numbers}
			next.numbers[rng.IntN(min(max(best.used, 1), len(best.numbers)))] = rng.Uint64()
			d := world.NewDisk(rand.New(&next), simulatedRoot)
			for _, op := range ops {
				d.Do(new(below(simulatedRoot, op)))
			}
			d.PowerCut()
			left := simulatedFiles(d)
			if maps.Equal(left, files) {
				return true
			}
			if n := differences(left, files) + differences(files, left); n <= least {
				best, least = next, n
			}
		}
	}
	return false
}

// differences returns the number of names and bytes in a that b does not have.
func differences(a, b map[string]string) (n int) {
	for name, data := range a {
		other, exists := b[name]
		if !exists {
			n++
		}
		for i := range len(data) {
			if i >= len(other) || data[i] != other[i] {
				n++
			}
		}
	}
	return n
}

// loopDevice is a mounted image of a file system. It has no mount point: the kernel unmounts it and frees the device
// when top is closed, even if the test is killed.
type loopDevice struct {
	t     *testing.T
	image string
	top   *os.File
	dir   string // a path of top
}

// newLoopDevice creates and mounts a file system, or skips the test.
func newLoopDevice(t *testing.T, kind string) *loopDevice {
	d := &loopDevice{t: t, image: filepath.Join(t.TempDir(), "image")}
	d.check(errors.Join(os.WriteFile(d.image, nil, 0o600), os.Truncate(d.image, 320<<20))) // the least for XFS
	blockSize := map[string]string{"ext4": "4096", "xfs": "size=4096"}[kind]
	if err := runCommand("mkfs."+kind, "-q", "-b", blockSize, d.image); err != nil {
		t.Skipf("cannot create %s (install e2fsprogs and xfsprogs): %v", kind, err)
	}
	if err := d.mount(); err != nil {
		t.Skipf("cannot mount %s (this needs root, loop devices and a kernel with that file system): %v", kind, err)
	}
	t.Cleanup(func() { _ = d.top.Close() })
	return d
}

func runCommand(name string, args ...string) error {
	if text, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, bytes.TrimSpace(text))
	}
	return nil
}

func (d *loopDevice) mount() (err error) {
	point := d.t.TempDir()
	if err := runCommand("mount", "-o", "loop", d.image, point); err != nil {
		return err
	}
	d.top, err = os.Open(point)
	d.dir = fmt.Sprint("/proc/self/fd/", d.top.Fd())
	return errors.Join(err, unix.Unmount(point, unix.MNT_DETACH))
}

func (d *loopDevice) check(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

// runAndCut carries out operations in a new directory. It returns its files before and after a power cut.
func (d *loopDevice) runAndCut(ops []env.Disk, seed uint64) (before, after map[string]string) {
	root, rng := fmt.Sprint(d.dir, "/", seed), rand.New(rand.NewPCG(seed, 1))
	d.check(errors.Join(os.Mkdir(root, 0o755), osFileSystem{}.SyncDir(d.dir)))
	real := newRealDisk(d.t, osFileSystem{})
	for i, op := range ops {
		real.run(below(root, enlarged(op)))
		if i >= len(firstOps) {
			d.writeBackSome(real.disk, op.File, rng)
		}
	}
	before = d.files(root)
	const shutdown, noLogFlush = 0x8004587d, 2 // EXT4_IOC_SHUTDOWN, which is XFS_IOC_GOINGDOWN
	d.check(unix.IoctlSetPointerInt(int(d.top.Fd()), shutdown, noLogFlush))
	real.disk.stop(testTimeout)
	d.check(d.top.Close())
	d.check(d.mount())
	return before, d.files(root)
}

// writeBackSome may write some pages of a file to the device, and may commit the journal.
func (d *loopDevice) writeBackSome(of *disk, id env.FileID, rng *rand.Rand) {
	if f := of.pin(id); f != nil {
		for range rng.IntN(4) {
			const andWait = unix.SYNC_FILE_RANGE_WRITE_AND_WAIT
			d.check(unix.SyncFileRange(f.File.(*osFile).fd, rng.Int64N(7)*pageBytes, pageBytes, andWait))
		}
		d.check(f.unpin())
	}
	if rng.IntN(3) == 0 {
		other, err := os.CreateTemp(d.dir, "commit")
		d.check(err)
		d.check(errors.Join(other.Sync(), other.Close(), os.Remove(other.Name())))
	}
}

// enlarged returns an operation with bytesPerUnit for each byte.
func enlarged(op env.Disk) env.Disk {
	op.Off *= bytesPerUnit
	op.Data = bytes.Repeat(op.Data, bytesPerUnit) // all its bytes are equal
	return op
}

// files returns the files below a directory, with one byte for bytesPerUnit equal ones.
func (d *loopDevice) files(root string) map[string]string {
	files, err := realFiles(root)
	d.check(err)
	for name, data := range files {
		var units []byte
		for ; data != "/" && data != ""; data = data[bytesPerUnit:] {
			if !strings.HasPrefix(data, strings.Repeat(data[:1], bytesPerUnit)) {
				d.t.Fatalf("%s is torn within half a page, or has bytes that were never written", root+name)
			}
			units = append(units, data[0])
		}
		if data != "/" {
			files[name] = string(units)
		}
	}
	return files
}
