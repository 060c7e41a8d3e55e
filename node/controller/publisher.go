package controller

import (
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/message"
	"odradek/node/meta"
)

// publisher passes the changes of the metadata to the shards and to the world, once the node has started.
//
// The world authenticates connections. It gets the SCRAM credentials and the dynamic configs when the node has
// caught up with the metadata log, and then each change. So old passwords are not valid during the replay.
type publisher struct {
	node                 *local.Node
	hasPublishedSecurity bool // the world has the credentials of the metadata
}

// publishChange passes on records or a snapshot that the image has already.
func (p *publisher) publishChange(change message.Change) {
	if !p.node.HasStarted() {
		return
	}
	if change.IsSnapshot || !p.hasPublishedSecurity {
		p.publishSecurity()
	} else {
		p.publishSecurityChanges(change.Records)
	}
	warnOfIgnoredConfigs(p.node, change.Records)
	p.node.Broadcast(change)
}

// publishSecurity passes all credentials and dynamic configs to the world.
func (p *publisher) publishSecurity() {
	if p.node.Image.Version() >= 0 && p.node.Config.IsSecured() {
		p.hasPublishedSecurity = true
		p.node.Out.Emit(env.SetCredentials{ReplaceAll: true, Credentials: p.node.Image.Credentials()})
		p.node.Out.Emit(env.SetDynamicConfigs{Values: p.node.DynamicConfigs()})
	}
}

// publishSecurityChanges passes the changes in replayed records to the world.
func (p *publisher) publishSecurityChanges(records []meta.Record) {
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
	if len(changes) > 0 {
		p.node.Out.Emit(env.SetCredentials{Credentials: changes})
	}
	if changesBroker {
		p.node.Out.Emit(env.SetDynamicConfigs{Values: p.node.DynamicConfigs()})
	}
}
