// Package campaign decides what happens in a run: the cluster, the workloads and the faults. A Campaign draws
// them for one purpose, such as one of the guarantees of docs/internals/design.md:
//
//	seed --Campaign.Draw--> Params --DrawPlan--> faults.Plan
//	                           |
//	during the run:            |--> LossBudget  delays a loss of storage until the guarantee covers it
//	                           |--> Adopt       stops the nodes, and adopts them as if they were Kafka's
//	                           '--> Operator    does what the nodes advise in their logs
//
// All lists the campaigns. The order of the draws from a random stream decides what a seed means: draw anything
// new from a stream of its own (env.RandStream).
package campaign
