// Package nodetest steps machine 0 of a node, or one of its parts, in a test without a world:
//
//	Do, Deliver --> step --> effects, see EffectsOf
//	                 ^--------'  messages to the machine itself, dialed connections
//
// Disk operations never complete, and peers never respond.
package nodetest
