package controller

import (
	"slices"
	"strconv"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/mutant"
)

// The world authenticates connections. It gets the SCRAM credentials and the dynamic configs when the node has
// caught up with the metadata log, and then each change. So old passwords are not valid during the replay.

// publishSecurity passes all credentials and dynamic configs to the world.
func (c *Controller) publishSecurity() {
	if c.shardsStarted && c.image.Version() >= 0 && c.config.IsSecured() {
		c.hasPublishedSecurity = true
		c.Out.Emit(env.SetCredentials{ReplaceAll: true, Credentials: c.image.Credentials()})
		c.publishDynamicConfigs()
	}
}

func (c *Controller) publishDynamicConfigs() {
	c.Out.Emit(env.SetDynamicConfigs{Values: c.image.Configs(meta.ResourceBroker, strconv.Itoa(int(c.config.NodeID))).Map()})
}

// publishSecurityChanges passes the changes in replayed records to the world.
func (c *Controller) publishSecurityChanges(records []meta.Record) {
	if !c.hasPublishedSecurity {
		c.publishSecurity()
		return
	}
	var changes []env.Credential
	changesBroker := false
	for _, r := range records {
		switch r := r.(type) {
		case *meta.CredentialRecord:
			changes = append(changes, r.Credential)
		case *meta.RemoveCredentialRecord:
			changes = append(changes, env.Credential{User: r.User, Mechanism: r.Mechanism})
		case *meta.ConfigRecord:
			changesBroker = changesBroker || r.ResourceType == meta.ResourceBroker
		}
	}
	if len(changes) > 0 && !mutant.On("J151") { // J151: logins are checked with the old passwords
		c.Out.Emit(env.SetCredentials{Credentials: changes})
	}
	if changesBroker {
		c.publishDynamicConfigs()
	}
}

// initialUsers returns the records for the first SCRAM users: in a new cluster, or one without users.
func (c *Controller) initialUsers() []meta.Record {
	switch {
	case c.image.Version() < 0:
		return meta.CredentialRecords(slices.Concat(c.config.FormatUsers, c.config.FileUsers))
	case len(c.image.Credentials()) == 0 && c.image.SupportsAccessControl():
		return meta.CredentialRecords(c.config.FileUsers)
	}
	return nil
}
