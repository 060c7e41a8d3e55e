// Package testpki issues certificates and tokens for tests and benchmarks. Its functions panic on errors,
// which only a wrong test can cause.
//
//	NewCA --Issue--> Identity --> PEM              NewProvider --> HTTP server with /jwks and /token
package testpki
