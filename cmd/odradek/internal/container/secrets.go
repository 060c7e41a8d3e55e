package container

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// secret is a variable that names a file in secretsDir. The variable target gets the content of
// the file if that is a password, or else its path.
type secret struct {
	name, target string
	isPassword   bool
}

var (
	keyStoreSecrets = []secret{
		{"KAFKA_SSL_KEYSTORE_FILENAME", "KAFKA_SSL_KEYSTORE_LOCATION", false},
		{"KAFKA_SSL_KEYSTORE_CREDENTIALS", "KAFKA_SSL_KEYSTORE_PASSWORD", true},
		{"KAFKA_SSL_KEY_CREDENTIALS", "KAFKA_SSL_KEY_PASSWORD", true},
	}
	trustStoreSecrets = []secret{
		{"KAFKA_SSL_TRUSTSTORE_FILENAME", "KAFKA_SSL_TRUSTSTORE_LOCATION", false},
		{"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "KAFKA_SSL_TRUSTSTORE_PASSWORD", true},
	}
)

// usedSecrets returns the secrets that Kafka's image uses with these variables.
func (v variables) usedSecrets() []secret {
	switch auth := v["KAFKA_SSL_CLIENT_AUTH"]; {
	case !strings.Contains(v["KAFKA_ADVERTISED_LISTENERS"], "SSL://"):
		return nil
	case strings.Contains(auth, "required") || strings.Contains(auth, "requested"):
		return slices.Concat(keyStoreSecrets, trustStoreSecrets)
	}
	return keyStoreSecrets
}

// resolveSecrets replaces the secrets by their targets. Unlike in Kafka each is optional, because
// PEM files have no passwords.
func (v variables) resolveSecrets(read ReadFile) error {
	for _, s := range v.usedSecrets() {
		if v[s.name] == "" {
			continue
		}
		file := path.Join(secretsDir, v[s.name])
		content, err := read(file)
		if err != nil {
			return s.unreadable(err)
		}
		delete(v, s.name)
		v[s.target] = file
		if s.isPassword {
			v[s.target] = strings.TrimRight(string(content), "\n")
		}
	}
	return nil
}

// unreadable returns the error for a file that cannot be read. It omits the name of a password's
// file: a common mistake is to set the variable to the password itself.
func (s secret) unreadable(cause error) error {
	if s.isPassword {
		return fmt.Errorf("%s must be the name of a readable file in %s that contains the password", s.name, secretsDir)
	}
	return fmt.Errorf("%s must be the name of a readable file in %s: %w", s.name, secretsDir, cause)
}
