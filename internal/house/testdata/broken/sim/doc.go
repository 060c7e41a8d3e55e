// Package sim may import nodes, but not only cmd runs.
package sim

import (
	_ "broken/node/host" // want import: only cmd and kafkatest run
	_ "broken/node/storage"
	_ "os" // want determinism: "os"
)
