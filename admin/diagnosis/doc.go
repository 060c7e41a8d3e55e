// Package diagnosis finds out what is wrong with a cluster, and what an operator can do. It is the logic of
// "odradek cluster describe", and prints nothing. The simulator runs the same code through a Source of its own.
//
//	Source --Collect--> Cluster --Problems--> cause, text and remedy
//	                       `-----Moves-----> what each reassignment waits for
//
// Collect sends to each broker separately, so that it needs neither a quorum nor all brokers. The brokers themselves
// say why a replica is not in the ISR (wire.Health). Problems is a pure function. Before it advises a drain, it plans
// one, so that it does not advise what would be refused.
package diagnosis
