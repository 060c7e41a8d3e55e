// Package network is a network in memory whose links can be blocked. Its connections behave like
// those of TCP, and wait only in ways that let the clock of testing/synctest advance.
//
//	Endpoint (a process on side 0) --Dial--> Conn <== Link{0,1}, Link{1,0} ==> Conn <--Accept-- Endpoint (side 1)
//
// A side is a machine. While a link is blocked, its data waits, and so does the news that the other
// end was closed. A dial waits until both directions are open.
package network
