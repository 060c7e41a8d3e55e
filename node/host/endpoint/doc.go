// Package endpoint is the HTTP server of a node, at odradek.http.address.
//
//	GET /healthz --> Node.Healthy --> 200 "ok", or 503 with the reason
//	GET /readyz  --> Node.Ready   --> the same
//	GET /metrics --> Node.Metrics --> Prometheus's format, or 500 with the reason
//
// It has neither TLS nor authentication, and changes nothing.
package endpoint
