package sasl

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/xdg-go/scram"

	"odradek/node/env"
	"odradek/node/meta"
)

// scramExchange is one login with SCRAM (RFC 5802).
type scramExchange struct {
	mechanism    int8
	users        *Users
	conversation *scram.ServerConversation // nil before the first message
	credential   env.Credential            // of the user in the first message
}

// step does not pass on errors of the library, because they quote the message.
func (e *scramExchange) step(message string, _ time.Time) (progress, error) {
	if e.conversation == nil {
		return e.first(message)
	}
	challenge, err := e.conversation.Step(message)
	user := e.credential.User
	if err != nil || !e.conversation.Valid() {
		return progress{}, fmt.Errorf("wrong password or nonce for user %q", user)
	}
	if current, _ := e.users.find(user, e.mechanism); current != e.credential {
		return progress{}, fmt.Errorf("the credential of user %q was changed during the login", user)
	}
	return progress{challenge: challenge, user: user}, nil
}

func (e *scramExchange) first(message string) (progress, error) {
	if strings.Contains(message, ",tokenauth=true") {
		return progress{}, errors.New("delegation tokens are not supported")
	}
	server, err := scram.HashGeneratorFcn(meta.SCRAMHash(e.mechanism)).NewServer(e.lookUp)
	if err != nil {
		return progress{}, err
	}
	e.conversation = server.NewConversation()
	challenge, err := e.conversation.Step(message)
	switch id := e.conversation.AuthzID(); {
	case errors.Is(err, errUnknownUser):
		return progress{}, errUnknownUser
	case err != nil:
		return progress{}, errMalformed
	case id != "" && id != e.credential.User:
		return progress{}, errOtherIdentity
	}
	return progress{challenge: challenge}, nil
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
