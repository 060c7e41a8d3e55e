package client

import "maps"

// End ends all clients at once, as if their computers had lost power. Their pending operations stay so.
func (e *Env) End() {
	e.Stopped, e.HasEnded = true, true
	e.StopScripts()
}

// Successor returns the Env of the clients that start after a restore. They have a new history and the shared topics,
// and do not repeat the values and process numbers of earlier clients.
func (e *Env) Successor() *Env {
	next := NewEnv(e.World, e.Params.AfterRestore(), e.Conditions, e.Plan)
	next.Generation, next.Values = e.Generation+1, e.Values
	next.TopicNames, next.Partitions = e.TopicNames, e.Partitions
	next.processes, next.NeedsAllNodes = e.processes, true
	next.Admin = next.NewAdmin()
	return next
}

// InheritProducerIDs notes the producer ids of the cluster that this one was restored from.
func (e *Env) InheritProducerIDs(origin *Env) { maps.Copy(e.producerIDs, origin.producerIDs) }
