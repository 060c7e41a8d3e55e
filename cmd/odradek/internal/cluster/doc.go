// Package cluster connects the command line tools to a cluster, and reports at once if no
// broker is reachable.
//
//	Flags --Dial--> one TCP connection as a test --> *kgo.Client with short timeouts
//	                                                   |--> FindTopic: leaders of a topic
//	                                                   `--> package admin
//
// A client library retries for long, since an application should survive a broker's restart.
// An interactive user should learn within milliseconds that nothing listens at an address.
package cluster
