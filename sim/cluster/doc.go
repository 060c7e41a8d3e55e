// Package cluster describes a simulated cluster: how many brokers and controllers it has, and their settings.
//
//	Params --Settings(node)--> properties of one node --> production.With --> its machines
//
// Campaigns draw Params at random. Scripted tests write them by hand.
package cluster
