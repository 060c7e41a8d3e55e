package certs

import (
	"crypto/tls"
	"errors"
	"slices"

	"odradek/node/config"
)

// clientAuthTypes are the values of ssl.client.auth other than none.
var clientAuthTypes = map[string]tls.ClientAuthType{
	"requested": tls.VerifyClientCertIfGiven,
	"required":  tls.RequireAndVerifyClientCert,
}

// parseOptions returns a configuration without certificates. A version of TLS is enabled if
// ssl.enabled.protocols names it and ssl.cipher.suites has a suite for it. An empty list allows all.
func parseOptions(s config.Security, clientAuth string) (*tls.Config, error) {
	c := &tls.Config{ClientAuth: clientAuthTypes[clientAuth], DynamicRecordSizingDisabled: true}
	protocols, suites := s.List(config.SSLEnabledProtocols), s.List(config.SSLCipherSuites)
	allows := func(list []string, name string) bool { return len(list) == 0 || slices.Contains(list, name) }
	var versions []uint16
	for name, version := range map[string]uint16{"TLSv1.2": tls.VersionTLS12, "TLSv1.3": tls.VersionTLS13} {
		for _, suite := range tls.CipherSuites() {
			if allows(protocols, name) && allows(suites, suite.Name) &&
				slices.Contains(suite.SupportedVersions, version) {
				versions, c.CipherSuites = append(versions, version), append(c.CipherSuites, suite.ID)
			}
		}
	}
	if len(versions) == 0 {
		return nil, errors.New("ssl.enabled.protocols and ssl.cipher.suites allow no connection: enable TLSv1.3, " +
			"or TLSv1.2 with an ECDHE suite")
	}
	c.MinVersion, c.MaxVersion = slices.Min(versions), slices.Max(versions)
	return c, nil
}
