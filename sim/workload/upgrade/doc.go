// Package upgrade finalizes an upgrade. The cluster starts at meta.LatestLevel, and its nodes support meta.TestLevel,
// as after their binaries were replaced. The admin client finalizes that level while the other clients work. It
// repeats the request until it succeeds, which it must when the faults have ended. Package invariant checks what the
// nodes write before that.
package upgrade
