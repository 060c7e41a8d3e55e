// Package shareclient is a share consumer that records each request in a history. The simulator and
// "odradek torture" use it, each with its own network and clock.
//
//	Session.Poll --ShareFetch, ShareAcknowledge--> Leader
//	   |     ^                                       |
//	   |     '--- Behavior: accept, release, <--- acquired records
//	   v          reject, renew, stall
//	History
//
// It repeats no request, because the checker needs the outcome of each. Its user finds the leaders, and sends the
// heartbeats.
package shareclient
