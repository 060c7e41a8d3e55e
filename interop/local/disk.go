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
	if err := d.remount(); err != nil {
		return err
	}
	return os.Remove(filepath.Join(d.dir, "lost+found")) // Kafka refuses a foreign directory
}

// remount mounts the image anew. If it was shut down, its dirty pages are dropped; otherwise they are written.
func (d *disk) remount() error {
	if err := d.unmount(); err != nil {
		return err
	}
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
