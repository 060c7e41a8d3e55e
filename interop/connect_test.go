//go:build interop

package interop

import "testing"

func TestKafkaConnectCopiesAFile(t *testing.T) {
	s := serve(t)
	s.create("lines", 1)
	startConnectWorker(t, s.addr).startFileCopy("lines").copyLine("first")
}
