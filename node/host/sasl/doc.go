// Package sasl authenticates connections with PLAIN, SCRAM and OAUTHBEARER. It does no I/O on them, and the
// time is an argument.
//
//	         SaslHandshake            SaslAuthenticate ...
//	new ---------------------> exchange ---------------------> logged in --other request after expiry--> closed
//	 | ApiVersions                ^                                |
//	 '--> machine                 '---- SaslHandshake (KIP-368) ---'
//
// A Server has the mechanisms of one listener, and a Session (session.go) the state of one connection: start
// reading there. Users are the SCRAM credentials of the node. client.go logs in to another node.
package sasl
