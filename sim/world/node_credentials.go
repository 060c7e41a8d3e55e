package world

import (
	"slices"

	"odradek/node/env"
)

// setCredentials keeps the credentials as node/host does. One without keys is deleted.
func (p *process) setCredentials(e env.SetCredentials) {
	if e.ReplaceAll {
		p.credentials = nil
	}
	for _, c := range e.Credentials {
		isReplaced := func(old env.Credential) bool { return old.User == c.User && old.Mechanism == c.Mechanism }
		p.credentials = slices.DeleteFunc(p.credentials, isReplaced)
		if c.StoredKey != "" {
			p.credentials = append(p.credentials, c)
		}
	}
}

// Credentials returns the SCRAM credentials with which the node's process would check a login of a user.
func (n *Node) Credentials(user string) []env.Credential {
	if n.process == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.process.credentials), func(c env.Credential) bool { return c.User != user })
}
