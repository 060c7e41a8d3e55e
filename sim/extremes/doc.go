// Package extremes tests that no accepted setting ends or stalls a node. It has only tests.
//
//	key tables of node/config --limits of each type--> settings --one at a time--> simulated cluster --> workload
//
// A run fails if a node panics, is busy without clients, allocates too much, or does not complete the
// workload. A limit may refuse a part of the workload: expectedRefusals in settings_test.go lists these.
// A new key is covered without a change here.
package extremes
