// Package client is what the clients of all workloads are made of:
//
//	Env      the world, the parameters, the history and the topics of a run
//	Client   a program with a connection to each broker, which finds the leaders of partitions
//	Conn     one connection, on which requests time out
//	Session  a connection whose responses can be compared with a model of the metadata
//	Script   a coroutine, in which a client waits for responses in straight-line code
//	Phases   what a workload does in each part of a run
//
// A client that does one thing at a time is a Script. It runs inside the event that ends its wait:
//
//	e.StartScript(func(s *client.Script) {
//		for !e.Stopped {
//			resp, err := s.Call(c, e.RandomNode(), req)
//			...
//			s.Sleep(interval)
//		}
//	})
//
// A client with several requests in flight, such as a producer, passes callbacks to Client.Send instead.
//
// Clients record their operations in Env.History, and report with Env.ReportError what a history cannot show. They
// draw random numbers only from World.Rand, and wait only in virtual time. Only phases run the world; a script must
// not.
package client
