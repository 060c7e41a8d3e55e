// Package certs turns Kafka's ssl.* settings into configurations of crypto/tls.
//
//	config.Security --readSources--> sources --parse--> material --> Server, Client
//	                  (files or inline PEM)   (PEM, PKCS12, JKS)
//	certificate of a client --Subject--> distinguished name --Rules--> user name
//
// Start reading with Store (store.go). It holds the current material, and replaces it when the files have
// changed and pass the checks in reload_checks.go.
package certs
