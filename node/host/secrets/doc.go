// Package secrets reads the places where a Kafka configuration keeps passwords. Its errors name settings,
// files and lines, never values.
//
//	${file:/etc/kafka/secrets:key} --Providers.Resolve--> value                  providers.go
//	sasl.jaas.config, or the JAAS file in KAFKA_OPTS --LoginModules--> Modules   jaas.go, jaas_parse.go
package secrets
