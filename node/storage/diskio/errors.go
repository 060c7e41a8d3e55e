package diskio

import (
	"errors"
	"fmt"

	"odradek/node/env"
)

// ErrBusy is returned by work on a log that has given way to other work, and has to be tried again later.
var ErrBusy = errors.New("log is busy")

// ErrNewerFormat means that a file is intact, and has a format that only a later release can read. Such a file is
// never repaired, replaced or moved aside.
var ErrNewerFormat = errors.New("written by a newer version of Odradek")

// NewerVersion returns the error for a file of a version that this binary does not know.
func NewerVersion(file string, version int) error {
	return fmt.Errorf("%s has format version %d, %w", file, version, ErrNewerFormat)
}

// IsDeviceError reports whether the device has failed. Such a failure counts even if the log was
// truncated meanwhile.
func IsDeviceError(err error) bool {
	var device *env.IOError
	return errors.As(err, &device)
}
