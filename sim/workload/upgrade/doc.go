// Package upgrade finalizes an upgrade. The cluster starts at the level of the first release, as after the binaries
// were replaced. The admin client finalizes the latest level while the other clients work. It repeats the request
// until it succeeds, which it must when the faults have ended. Package invariant checks what the nodes write before
// that.
package upgrade
