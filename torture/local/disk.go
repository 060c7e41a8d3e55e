package local

import (
	"context"
	"errors"
	"os"
	"path/filepath"
)

// disk is an ext4 file system in a sparse file, mounted as the log directory of a node. Shutting it down loses
// what a power cut can lose, and nothing else: truncating files could also remove data that was synced.
type disk struct {
	image, dir string
	isMounted  bool
}

const diskSize = "8G"

// create creates the image and mounts it.
func (d *disk) create() error {
	err := run(context.Background(), "mkfs.ext4", "-q", "-m", "0", "-N", "65536", "-J", "size=16", d.image, diskSize)
	if err := errors.Join(err, os.Mkdir(d.dir, 0o755)); err != nil {
		return err
	}
	if err := d.mount(); err != nil {
		return err
	}
	return os.Remove(filepath.Join(d.dir, "lost+found")) // Kafka refuses a foreign directory
}

// powerOn mounts what has reached the image before the shutdown. It mounts a copy: a mount namespace that another
// program has created in the meantime keeps the old file system alive, and mounting the same file would return it.
func (d *disk) powerOn() error {
	if err := d.unmount(); err != nil {
		return err
	}
	if err := run(context.Background(), "cp", d.image, d.image+".new"); err != nil { // it keeps the holes
		return err
	}
	if err := os.Rename(d.image+".new", d.image); err != nil {
		return err
	}
	return d.mount()
}

func (d *disk) mount() error {
	err := run(context.Background(), "mount", "-t", "ext4", "-o", "loop,noinit_itable", d.image, d.dir)
	d.isMounted = err == nil
	return err
}

func (d *disk) unmount() error {
	if !d.isMounted {
		return nil
	}
	err := run(context.Background(), "umount", d.dir)
	d.isMounted = err != nil
	return err
}
