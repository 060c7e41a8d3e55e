// Package scaling has an operator who takes one broker out of the cluster and adds a new one with its id, again and
// again, with the requests of "odradek cluster drain", "remove", "add-voter" and "balance":
//
//	cordon -> move its replicas away -> stop it, remove its vote, unregister it -> replace its disk
//	   ^-- move replicas to it <-- lift the cordon <-- add its vote <-- start it <-------'
//
// The cordon must hold until it is lifted. When the faults have ended, the round in progress must finish.
package scaling
