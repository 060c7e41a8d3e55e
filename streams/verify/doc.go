// Package verify tests the library together with the broker. It is a module of its own, so that
// applications do not depend on the broker; go.work connects the three modules.
//
//	simulation_*_test.go   core.Worker --Kafka's protocol--> a broker in package sim
//	instance_*_test.go     App.Run --franz-go--> a broker in the test process
//	process_*_test.go      real processes: kill -9, the commands of the guide (tag interop)
//	generated_*_test.go    random topologies, each with a function that computes its results from its input;
//	                       also in several versions, which simulation_rollout_test.go deploys
//	workload_test.go       applications, their input, and the functions that their output must equal
package verify
