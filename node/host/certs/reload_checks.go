package certs

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/node/config"
)

// checkReplacement returns an error if clients that accept the old certificate may refuse the next one.
// The checks of names are Kafka's (KIP-226, KIP-978).
func checkReplacement(old, next material, s config.Security) error {
	if old.key == nil || old.chain[0].Equal(next.chain[0]) {
		return nil
	}
	before, after := old.chain[0], next.chain[0]
	if now := time.Now(); now.Before(after.NotBefore) || now.After(after.NotAfter) {
		return fmt.Errorf("the new certificate is valid only from %v to %v", after.NotBefore, after.NotAfter)
	}
	if !strings.EqualFold(Subject(before), Subject(after)) && !s.Bool(config.SSLAllowDNChanges) {
		return fmt.Errorf("the subject changes from %q to %q, and ssl.allow.dn.changes is false",
			Subject(before), Subject(after))
	}
	for _, name := range alternativeNames(before) {
		if !slices.Contains(alternativeNames(after), name) && !s.Bool(config.SSLAllowSANChanges) {
			return fmt.Errorf("the new certificate lacks the name %s, and ssl.allow.san.changes is false", name)
		}
	}
	return nil
}

func alternativeNames(c *x509.Certificate) []string {
	names := slices.Concat(c.DNSNames, c.EmailAddresses)
	for _, ip := range c.IPAddresses {
		names = append(names, ip.String())
	}
	for _, uri := range c.URIs {
		names = append(names, uri.String())
	}
	return names
}

// checkMutualTrust returns an error if the next stores would disconnect nodes. It assumes that other nodes
// have certificates like the old or the next one, if the old trust store accepted the node's own.
func checkMutualTrust(old, next material, checksClients bool) error {
	usages := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	if checksClients {
		usages = append(usages, x509.ExtKeyUsageClientAuth)
	}
	for _, usage := range usages {
		if old.key == nil || old.verify(old.chain, usage) != nil {
			continue
		}
		if next.verify(old.chain, usage) != nil {
			return errors.New("the new trust store does not accept the current certificate: " +
				"remove a CA only after all nodes have new certificates")
		}
		if next.verify(next.chain, usage) != nil {
			return errors.New("the trust store does not accept the new certificate: add its CA on all nodes first, " +
				"and check its extended key usage")
		}
	}
	return nil
}
