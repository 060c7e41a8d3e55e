// Package security assembles TLS and SASL from a configuration. Package host applies them to connections.
//
//	server.properties --New--> Node --+-- Listener for each listener     certs.Store, sasl.Server
//	                            ^     '-- Client for brokers, and one    certs.Store, sasl.Client
//	     Watch: changed files --'         for controllers
//	client.properties --ReadClient--> Client of a command
//
// docs/operate/security.md describes the settings.
package security
