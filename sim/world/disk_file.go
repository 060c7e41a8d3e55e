package world

import (
	"errors"

	"odradek/faults"
	"odradek/node/env"
)

// executeOnFile executes an operation on an open file. After a failed change, later changes are
// skipped until env.Reset.
func (d *Disk) executeOnFile(op *env.Disk, done *env.DiskDone) error {
	h := d.files[op.File]
	if h == nil {
		return env.ErrNoFile
	}
	switch op.Kind {
	case env.Close:
		h.node.flushUnless(h.node.lazyHandle != h)
		if !h.readOnly {
			h.node.writers--
		}
		delete(d.files, op.File)
		return nil
	case env.Reset:
		h.failed = false
		return nil
	case env.Read:
		return d.read(h, op, done)
	}
	err := env.ErrSkipped
	if !h.failed {
		err = d.change(h, op, done)
	}
	h.failed = err != nil
	return err
}

// Skip completes an operation that is not executed because the operation that it had to follow
// has failed. A skipped change counts as a failure: later changes of the file would leave a
// hole.
func (d *Disk) Skip(op *env.Disk) *env.DiskDone {
	switch h := d.files[op.File]; op.Kind {
	case env.Write, env.Sync, env.Truncate:
		if h != nil {
			h.failed = true
		}
	}
	return &env.DiskDone{Op: op.Op, Kind: op.Kind, File: op.File, OnDone: op.OnDone, Err: env.ErrSkipped}
}

func (d *Disk) read(h *handle, op *env.Disk, done *env.DiskDone) error {
	if d.takeFailure(faults.EIORead) {
		return h.ioError(op)
	}
	done.Data = append(op.Data, h.view(op.Off, op.Len)...)
	done.N = len(done.Data)
	return nil
}

// change executes a write, sync or truncation.
func (d *Disk) change(h *handle, op *env.Disk, done *env.DiskDone) error {
	if h.readOnly && (op.Kind == env.Truncate || len(op.Data) > 0) {
		return &env.IOError{Kind: op.Kind, Path: h.path, Err: errors.New("file is open for reading only")}
	}
	switch op.Kind {
	case env.Write:
		return d.write(h, op, done)
	case env.Sync:
		return d.sync(h, op)
	case env.Truncate:
		return d.truncate(h, op)
	}
	return nil
}

func (d *Disk) truncate(h *handle, op *env.Disk) error {
	if op.Off < 0 {
		return &env.IOError{Kind: op.Kind, Path: h.path, Err: errors.New("negative size")}
	}
	if err := d.deviceFailure(op); err != nil {
		return err
	}
	d.release(int64(len(h.node.cached)) - op.Off)
	h.node.truncate(op.Off)
	return nil
}

// write stores all bytes. If it fails, it stores a random prefix of them.
func (d *Disk) write(h *handle, op *env.Disk, done *env.DiskDone) error {
	var err error
	done.N = len(op.Data)
	switch {
	case op.Off < 0:
		return &env.IOError{Kind: op.Kind, Path: h.path, Err: errors.New("negative offset")}
	case d.takeFailure(faults.EIOWrite):
		err = h.ioError(op)
	case !d.fits(h.node, op.Off+int64(len(op.Data))),
		!d.allocate(max(0, op.Off+int64(len(op.Data))-int64(len(h.node.cached)))):
		err = env.ErrNoSpace
	}
	if err != nil {
		done.N = d.rng.IntN(len(op.Data) + 1)
	}
	switch {
	case done.N == 0:
	case op.Lazy && err == nil:
		h.node.writeLazy(h, op.Off, op.Data)
	default:
		h.node.write(op.Off, op.Data[:done.N])
	}
	return err
}

// sync makes a file durable. If it fails, a random part becomes durable, and the page cache
// takes the other pages for clean: they are still read, but no later sync saves them. Linux
// behaves like this on ext4, XFS and Btrfs ("fsyncgate", 2018).
func (d *Disk) sync(h *handle, op *env.Disk) error {
	if d.takeFailure(faults.EIOSync) {
		h.node.syncSome(d.rng)
		return h.ioError(op)
	}
	h.sync()
	return nil
}

func (h *handle) ioError(op *env.Disk) error {
	return &env.IOError{Kind: op.Kind, Path: h.path, Err: errDevice}
}
