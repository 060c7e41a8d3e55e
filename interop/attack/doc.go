// Command attack runs the hostile client of package sim/hostile for a while, with one new cluster of three
// nodes for each seed. `make attack` runs it.
//
//	hostile.Run --frames over TCP, with SASL/PLAIN--> real processes --/proc, /debug/cost--> cost of each request
//	     '------- with -simulated ------------------> simulator
//
// With real processes it also measures the CPU time and the memory that each request takes in all nodes
// together, and prints the most expensive requests. It exits with status 1 if a check of hostile.Run has
// failed, a log has a forged line, or a request without permissions has exceeded the limit for memory.
//
// With -act 2 it runs hostile.RunTenant instead (tenant.go), on one or three nodes.
package main
