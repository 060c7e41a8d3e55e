// Package cluster connects the command line tools to a cluster, and reports at once if no
// broker is reachable.
//
//	Flags --Dial--> probe all bootstrap servers  --> *kgo.Client with short timeouts
//	                                                   |--> FindTopic: leaders of a topic
//	                                                   `--> package admin
//
// A client library retries for long, since an application should survive a broker's restart.
// An interactive user should learn within milliseconds that nothing listens at an address.
// A command works while one bootstrap server responds: the dialer of each client skips the silent ones (dialer.go).
package cluster
