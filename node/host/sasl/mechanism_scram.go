package sasl

import (
	"crypto/hmac"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/xdg-go/scram"

	"odradek/node/env"
	"odradek/node/meta"
)

// maxSCRAMFields bounds the first message, which the library splits. It has four fields, and its extensions.
const maxSCRAMFields = 100

// scramExchange is one login with SCRAM (RFC 5802).
type scramExchange struct {
	mechanism                int8
	users                    *Users
	clientFirst, serverFirst string         // the first two messages; "" before them
	credential               env.Credential // of the user in the first message
}

func (e *scramExchange) step(message string, _ time.Time) (progress, error) {
	if e.serverFirst == "" {
		return e.first(message)
	}
	challenge, ok := e.checkProof(message)
	user := e.credential.User
	if !ok {
		return progress{}, fmt.Errorf("wrong password or nonce for user %q", user)
	}
	if current, _ := e.users.find(user, e.mechanism); current != e.credential {
		return progress{}, fmt.Errorf("the credential of user %q was changed during the login", user)
	}
	return progress{challenge: challenge, user: user}, nil
}

// first does not pass on errors of the library, because they quote the message.
func (e *scramExchange) first(message string) (progress, error) {
	if strings.Contains(message, ",tokenauth=true") {
		return progress{}, errors.New("delegation tokens are not supported")
	}
	if strings.Count(message, ",") > maxSCRAMFields {
		return progress{}, errMalformed
	}
	server, err := scram.HashGeneratorFcn(meta.SCRAMHash(e.mechanism)).NewServer(e.lookUp)
	if err != nil {
		return progress{}, err
	}
	conversation := server.NewConversation()
	challenge, err := conversation.Step(message)
	switch id := conversation.AuthzID(); {
	case errors.Is(err, errUnknownUser):
		return progress{}, errUnknownUser
	case err != nil:
		return progress{}, errMalformed
	case id != "" && id != e.credential.User:
		return progress{}, errOtherIdentity
	}
	e.clientFirst, e.serverFirst = message, challenge
	return progress{challenge: challenge}, nil
}

// checkProof checks the client's final message, and returns that of the server (RFC 5802, section 3).
//
// librdkafka before 2.6.1 repeats its own nonce before the complete one. Kafka accepts that, and the library
// does not. It allows no replay: the proof covers the server's first message.
func (e *scramExchange) checkProof(message string) (serverFinal string, ok bool) {
	encode, newHash := base64.StdEncoding.EncodeToString, meta.SCRAMHash(e.mechanism)
	bare := strings.SplitN(e.clientFirst, ",", 3)[2] // the library has checked the syntax
	nonce, _, _ := strings.Cut(strings.TrimPrefix(e.serverFirst, "r="), ",")
	signed, proofText, _ := strings.Cut(message, ",p=")
	rest, hasHeader := strings.CutPrefix(signed, "c="+encode([]byte(strings.TrimSuffix(e.clientFirst, bare)))+",r=")
	echoedNonce, _, _ := strings.Cut(rest, ",")
	proof, err := base64.StdEncoding.DecodeString(proofText)
	storedKey := newHash()
	if err != nil || len(proof) != storedKey.Size() || !hasHeader || !strings.HasSuffix(echoedNonce, nonce) {
		return "", false
	}
	sign := func(key string) []byte {
		mac := hmac.New(newHash, []byte(key))
		mac.Write([]byte(bare + "," + e.serverFirst + "," + signed))
		return mac.Sum(nil)
	}
	clientKey := make([]byte, len(proof))
	subtle.XORBytes(clientKey, proof, sign(e.credential.StoredKey))
	storedKey.Write(clientKey)
	if !hmac.Equal(storedKey.Sum(nil), []byte(e.credential.StoredKey)) {
		return "", false
	}
	return "v=" + encode(sign(e.credential.ServerKey)), true
}

func (e *scramExchange) lookUp(user string) (scram.StoredCredentials, error) {
	c, exists := e.users.find(user, e.mechanism)
	if !exists {
		return scram.StoredCredentials{}, errUnknownUser
	}
	e.credential = c
	return scram.StoredCredentials{
		KeyFactors: scram.KeyFactors{Salt: c.Salt, Iters: int(c.Iterations)},
		StoredKey:  []byte(c.StoredKey), ServerKey: []byte(c.ServerKey),
	}, nil
}
