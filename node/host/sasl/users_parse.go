package sasl

import (
	"cmp"
	"crypto/pbkdf2"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/meta"
)

var (
	credentialForm  = regexp.MustCompile(`^(SCRAM-SHA-256|SCRAM-SHA-512)=\[(.*)\]$`)
	credentialField = regexp.MustCompile(
		`^\s*(name|password|salt|saltedpassword|iterations)=(?:"(.*?)"|([^,]*))(?:,|$)`)

	errCredentialForm = errors.New(
		"expected SCRAM-SHA-256=[name=NAME,password=PASSWORD] or the same with SCRAM-SHA-512")
)

// ParseCredential parses the argument of Kafka's --add-scram (KIP-900). Errors do not quote it.
//
//	SCRAM-SHA-256=[name=alice,password=secret]
//	SCRAM-SHA-512=[name=alice,iterations=8192,salt="base64",saltedpassword="base64"]
func ParseCredential(text string) (env.Credential, error) {
	m := credentialForm.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil {
		return env.Credential{}, errCredentialForm
	}
	fields := map[string]string{}
	for rest := m[2]; rest != ""; {
		field := credentialField.FindStringSubmatch(rest)
		if field == nil {
			return env.Credential{}, errCredentialForm
		}
		fields[field[1]], rest = field[2]+field[3], rest[len(field[0]):]
	}
	return newCredential(meta.SCRAMMechanism(m[1]), fields)
}

// NewCredential returns the credential of a user, with a random salt. mechanism is the name of one of SCRAM.
func NewCredential(mechanism, user, password string) (env.Credential, error) {
	return newCredential(meta.SCRAMMechanism(mechanism), map[string]string{"name": user, "password": password})
}

// newCredential returns the credential for the fields of --add-scram.
func newCredential(mechanism int8, fields map[string]string) (c env.Credential, err error) {
	if fields["name"] == "" || (fields["password"] == "") == (fields["saltedpassword"] == "") {
		return c, errCredentialForm
	}
	iterations, err := strconv.Atoi(cmp.Or(fields["iterations"], strconv.Itoa(meta.MinSCRAMIterations)))
	if err != nil || iterations < meta.MinSCRAMIterations || iterations > meta.MaxSCRAMIterations {
		return c, fmt.Errorf("iterations must be %d to %d", meta.MinSCRAMIterations, meta.MaxSCRAMIterations)
	}
	salt, saltErr := base64.StdEncoding.DecodeString(fields["salt"])
	salted, err := base64.StdEncoding.DecodeString(fields["saltedpassword"])
	if saltErr != nil || err != nil || (len(salted) > 0 && len(salt) == 0) {
		return c, errors.New("saltedpassword needs a salt, and both must be in base64")
	}
	if len(salt) == 0 {
		salt = []byte(rand.Text())
	}
	if hash := meta.SCRAMHash(mechanism); fields["password"] != "" {
		salted, err = pbkdf2.Key(hash, fields["password"], salt, iterations, hash().Size())
	}
	return meta.NewCredential(fields["name"], mechanism, int32(iterations), salt, salted), err
}
