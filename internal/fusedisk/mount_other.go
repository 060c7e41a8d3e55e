//go:build !linux

package fusedisk

func (d *Disk) mount() (unmount func() error, err error) { return nil, ErrCannotMount }

func removeDeadMount(string) {}
