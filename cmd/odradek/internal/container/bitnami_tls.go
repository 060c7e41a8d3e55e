package container

import (
	"cmp"
	"strings"

	"odradek/node/config"
)

// addBitnamiTLS adds the stores that are mounted for Bitnami's image. As there, clients then need a certificate
// by default.
func (c *Config) addBitnamiTLS(v variables, node *config.Broker, read ReadFile) {
	for _, name := range v.names() {
		listener, ok := strings.CutSuffix(strings.TrimPrefix(name, "KAFKA_TLS_"), "_CLIENT_AUTH")
		if ok {
			c.setDefault(config.Security{Listener: listener}.FullName("ssl.client.auth"), v[name])
		}
	}
	c.setDefault("ssl.client.auth", v["KAFKA_TLS_CLIENT_AUTH"])
	isPEM := strings.EqualFold(v["KAFKA_TLS_TYPE"], "PEM")
	extension := ".jks"
	if isPEM {
		extension = ".pem"
	}
	keys := findBitnamiFile("certs/kafka.keystore"+extension, read)
	if keys == "" || !node.IsSecured() {
		return
	}
	c.setDefault("ssl.client.auth", "required")
	password := v["KAFKA_CERTIFICATE_PASSWORD"]
	c.setDefault("ssl.key.password", password)
	defaultTrust := strings.Replace(keys, "keystore", "truststore", 1) // if it is missing, the start fails
	if !c.hasAny("ssl.truststore.certificates") {
		c.setDefault("ssl.truststore.location", cmp.Or(v["KAFKA_TLS_TRUSTSTORE_FILE"], defaultTrust))
	}
	switch {
	case !isPEM:
		c.setDefault("ssl.keystore.location", keys)
		c.setDefault("ssl.keystore.password", password)
		c.setDefault("ssl.truststore.password", password)
	case !c.hasAny("ssl.keystore.location"):
		chain, _ := read(keys) // the node reports a missing part
		key, _ := read(strings.TrimSuffix(keys, extension) + ".key")
		c.setDefault("ssl.keystore.certificate.chain", string(chain))
		c.setDefault("ssl.keystore.key", string(key))
	}
}
