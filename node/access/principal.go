package access

import (
	"fmt"
	"strings"

	"odradek/node/wire"
)

// Anonymous is the principal of a client that is not authenticated. A principal is a type and a
// name, for instance "User:alice".
const Anonymous = wire.Anonymous

// CheckPrincipal returns an error if a principal has no type.
func CheckPrincipal(principal string) error {
	if !strings.Contains(principal, ":") {
		return fmt.Errorf("the principal %.100q has no type: write it like User:alice", principal)
	}
	return nil
}
