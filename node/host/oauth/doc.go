// Package oauth checks and obtains the JSON Web Tokens of SASL/OAUTHBEARER (KIP-255, KIP-768).
//
//	identity provider --token--> TokenSource (client) --SASL--> Validator (listener) --> user, expiry
//	        '------------------- JWKS --> keySet -----------------^
//
// Without an identity provider both sides use unsigned tokens, as Kafka does for tests (unsigned.go).
// Errors never contain a token or a secret.
package oauth
