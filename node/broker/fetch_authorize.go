package broker

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// A fetch reads partitions that earlier requests of its session have named, and it may wait for long. So
// it is authorized by the shard of its session: when it starts, and again when ACLs change.
//
// Invariant: a partition that a fetch may read, idle or not, is allowed by the ACLs that the shard has.

// fetchClient is all on which the permissions of a fetch depend.
type fetchClient struct {
	from      wire.Sender // without the client id
	isReplica bool
}

// client returns the client of a fetch, or nil if no ACLs apply.
func (q fetchRequest) client() *fetchClient {
	if q.From == nil {
		return nil
	}
	return &fetchClient{wire.Sender{Principal: q.From.Principal, Host: q.From.Host}, !readerOf(q.Req, "").IsConsumer()}
}

// checkOwner lets the session of another client look as if it did not exist. It could otherwise be read,
// changed or ended by guessing its id.
func (ss *sessions) checkOwner(req *kmsg.FetchRequest, client *fetchClient) *kerr.Error {
	if client == nil {
		return nil
	}
	if ses := ss.byID[req.SessionID]; ses == nil || *ses.client == *client {
		return nil
	}
	if req.SessionEpoch != wire.FirstFetchEpoch && req.SessionEpoch != wire.FinalFetchEpoch {
		return kerr.FetchSessionIDNotFound
	}
	req.SessionID = wire.NoFetchSession
	return nil
}

// authorize sets the error of the partitions that the client may not read, and reports whether one
// did not have it yet. Idle partitions are checked only after a change of ACLs.
func (fs *fetches) authorize(fc *fetchContext) (denied bool) {
	parts := fc.parts
	if ses := fc.session; ses != nil && ses.aclChanges != fs.aclChanges {
		parts, ses.aclChanges = slices.Concat(parts, ses.parts), fs.aclChanges
	}
	client := fs.authorizer.Permissions(fc.client.from, int16(kmsg.Fetch))
	for _, p := range parts {
		if p.resolveError != kerr.UnknownTopicID && !p.isDenied() &&
			!wire.MayFetch(client, fc.client.isReplica, p.topic) {
			p.activate()
			// the next request resolves it again
			p.replica, p.resolveError, denied = nil, kerr.TopicAuthorizationFailed, true
		}
	}
	if denied && fc.session != nil {
		fc.parts = fc.session.activeParts()
	}
	return denied
}

// isDenied reports whether the client may not read the partition.
func (p *sessionPart) isDenied() bool { return p.resolveError == kerr.TopicAuthorizationFailed }

// aclsChanged ends the wait of the fetches that have lost a permission. All are authorized before
// the first one ends, because its connection may then start a request that wakes the others.
func (fs *fetches) aclsChanged() {
	fs.aclChanges++
	var denied []*fetch
	for _, id := range slices.Sorted(maps.Keys(fs.byID)) {
		if f := fs.byID[id]; fs.authorize(f.spec.context) {
			denied = append(denied, f)
		}
	}
	for _, f := range denied {
		if !f.ended {
			f.Fired()
		}
	}
}
