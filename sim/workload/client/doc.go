// Package client is what the clients of all workloads are made of:
//
//	Env      the world, the parameters, the history and the topics of a run
//	Client   a program with a connection to each broker, which finds the leaders of partitions
//	Conn     one connection, on which requests time out
//	Session  a connection whose responses can be compared with a model of the metadata
//	Script   a coroutine, in which a client waits for responses in straight-line code
//	Phases   what a workload does in each part of a run
//
// Clients record their operations in Env.History, and report with Env.ReportError what a history cannot show. They
// draw random numbers only from World.Rand, and wait only in virtual time.
package client
