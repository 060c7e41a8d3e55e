package secrets

import (
	"fmt"
	"os"
)

const maxFileBytes = 16 << 20

// ReadFile reads a file that a setting names. It refuses devices, pipes and huge files, because a dynamic
// config with such a name would stop the node at every start.
func ReadFile(name string) ([]byte, error) {
	if info, err := os.Stat(name); err == nil && (!info.Mode().IsRegular() || info.Size() > maxFileBytes) {
		return nil, fmt.Errorf("%s is not a regular file of at most %d bytes", name, maxFileBytes)
	}
	return os.ReadFile(name)
}
