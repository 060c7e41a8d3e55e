// Package sim runs a whole Odradek cluster in one thread: nodes, their disks, the network,
// clients and faults. Time is virtual, and every random decision comes from one seed, so that
// two runs of a seed are identical. This is deterministic simulation testing, as in
// FoundationDB and TigerBeetle.
//
// Run plays one seed and returns a Verdict (phases.go):
//
//	draw parameters and faults -> create topics -> at times an adoption -> workload with faults -> heal
//	  -> all replicas in sync -> restart all nodes -> read everything -> check the history of all clients
//
// Run is built from these packages. Each imports only those above it:
//
//	exemption   where checks are weakened, and which sentence of the documents allows it
//	world       the clock, the network, disks and nodes; it carries out faults
//	cluster     the layout of a cluster, and the settings of its nodes
//	workload    the parameters of the clients; below it, a package with the clients and checks of each feature
//	campaign    which clusters, workloads and faults are drawn; what the guarantees allow
//
// These are plugged into a run, or use it:
//
//	rehearsal   starts a copy of a log after a crash or damage, for package invariant
//	production  creates the machines of a real node
//	invariant   checks the state of the nodes after every step
//	search      shrinks a failure to the smallest run that shows it
//	sweep       runs many seeds on all cores, and counts their results
//	explore     `make explore`: sweeps of new seeds, and their record
//	diagram     records a run for the report page
//	tracing     records a run for the TLA+ specification
//	scenario    scripted tests of the broker
//	extremes    tests with the limits of every setting
//	hostile     a client that sends malformed and oversized requests
//
// docs/internals/testing.md describes how to use the simulator, and how to add to it.
package sim
