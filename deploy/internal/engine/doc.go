// Package engine runs the image in tests, without a container runtime. It needs Linux, root, a
// static BusyBox, iproute2 and util-linux. Without them the tests that use it are skipped.
//
//	Main: the test process, in namespaces of its own, is the host
//	  |
//	  +-- image.go      last stage of the Containerfile --> file tree
//	  +-- container.go  copy of the tree + chroot + namespaces --> Container
//	  '-- network.go    Client --> published port --> bridge --> Container
//
// Ports, mounts and processes exist only inside these namespaces, and end with the test process.
// The tests of a package share the host's ports, so they must not run in parallel.
package engine
