package env

import "fmt"

// The world carries out TLS and SASL, so that keys, passwords and tokens do not reach a machine. Before a
// client has logged in, a machine gets only its ApiVersions requests.

// SASLStep is an event: the world has handled a SASL request of a client. The machine sends Response after
// the responses to all earlier requests of the connection.
type SASLStep struct {
	Conn      ConnID
	Response  []byte // with the size prefix
	Principal string // of all later requests; "": the login is not complete
}

// SetCredentials is an effect of machine 0: it passes SCRAM credentials from the metadata to the world.
type SetCredentials struct {
	ReplaceAll  bool // other credentials are deleted
	Credentials []Credential
}

// SetDynamicConfigs is an effect of machine 0: it passes the dynamic configs of this broker to the world,
// because they may name other certificates.
type SetDynamicConfigs struct{ Values map[string]string }

func (SASLStep) event()           {}
func (SetCredentials) effect()    {}
func (SetDynamicConfigs) effect() {}

// String leaves out the values, which may be secrets.
func (s SetDynamicConfigs) String() string { return fmt.Sprintf("{%d configs}", len(s.Values)) }

// Credential is what a server stores to check the password of a user with SCRAM (RFC 5802, section 3).
type Credential struct {
	User                       string
	Mechanism                  int8   // 1: SCRAM-SHA-256, 2: SCRAM-SHA-512
	Salt, StoredKey, ServerKey string // bytes
	Iterations                 int32  // 0: the credential is deleted
}

// String leaves out the salt and the keys.
func (c Credential) String() string { return fmt.Sprintf("{%q, mechanism %d}", c.User, c.Mechanism) }
