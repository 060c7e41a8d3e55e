package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// accessRule is one condition for a request, or one change of its response.
type accessRule struct {
	text  string // for the table in docs/operate/acls.md
	apply func(*Authorization)
}

// rules returns the rules of a row. They are applied in order, until one refuses the request.
func rules(all ...accessRule) []accessRule { return all }

// noPermission is the rule of an API that every client may use.
var noPermission = accessRule{"none", func(*Authorization) {}}

// customRule returns a rule for one type of request.
func customRule[Q kmsg.Request](text string, apply func(*Authorization, Q)) accessRule {
	return accessRule{text, func(a *Authorization) { apply(a, a.Request.(Q)) }}
}

// wholeRequest returns a rule that refuses a request if check returns an error.
func wholeRequest[Q kmsg.Request](text string, check func(Permissions, Q) *kerr.Error) accessRule {
	return customRule(text, func(a *Authorization, req Q) {
		if reason := check(a.client, req); reason != nil {
			a.refuse(reason)
		}
	})
}

// onCluster requires an operation on the cluster.
func onCluster(op kmsg.ACLOperation) accessRule {
	return onNamed(op, clusterResource, func(kmsg.Request) string { return ClusterName })
}

// onNamed requires an operation on the resource that a request names.
func onNamed[Q kmsg.Request](op kmsg.ACLOperation, of kmsg.ACLResourceType, name func(Q) string) accessRule {
	return wholeRequest(op.String()+" on "+of.String(), func(client Permissions, req Q) *kerr.Error {
		return require(client, Action{op, of, name(req)})
	})
}

// unlessCluster returns the rule without effect for clients that have a permission on the cluster.
func (r accessRule) unlessCluster(op kmsg.ACLOperation) accessRule {
	return accessRule{op.String() + " on CLUSTER, or " + r.text, func(a *Authorization) {
		if !a.client.Has(ClusterAction(op)) {
			r.apply(a)
		}
	}}
}

// inVersions returns the rule for some versions only, both included.
func (r accessRule) inVersions(first, last int16) accessRule {
	return accessRule{r.text, func(a *Authorization) {
		if v := a.Request.GetVersion(); v >= first && v <= last {
			r.apply(a)
		}
	}}
}

// onResponse returns a rule that changes each response.
func onResponse[R kmsg.Response](text string, edit func(Permissions, R)) accessRule {
	return accessRule{text, func(a *Authorization) { addEdit(a, edit) }}
}

// requestOf is a pointer to the request Q.
type requestOf[Q any] interface {
	*Q
	kmsg.Request
}

// onEach requires an operation on the resource that each item of a request names.
func onEach[Q, I, O any, P requestOf[Q], R kmsg.Response](
	op kmsg.ACLOperation, of kmsg.ACLResourceType, items func(P) *[]I, name func(I) string, results func(R) *[]O,
) accessRule {
	check := func(client Permissions, _ P, item *I) *kerr.Error {
		return require(client, Action{op, of, name(*item)})
	}
	return eachItem(op.String()+" on each "+of.String(), items, check, results)
}

// eachItem returns a rule that removes the items for which check returns an error from a request. Their
// errors are added to the results of the response.
func eachItem[Q, I, O any, P requestOf[Q], R kmsg.Response](
	text string, items func(P) *[]I, check func(Permissions, P, *I) *kerr.Error, results func(R) *[]O,
) accessRule {
	with := func(req P, some []I) P {
		part := P(new(*req))
		*items(part) = some
		return part
	}
	return customRule(text, func(a *Authorization, req P) {
		all := *items(req)
		var reasonOf []*kerr.Error // for each item; nil while all are allowed
		var reasons []*kerr.Error  // each once, in the order in which they occur
		for i := range all {
			reason := check(a.client, req, &all[i])
			if reason == nil {
				continue
			}
			if reasonOf == nil {
				reasonOf = make([]*kerr.Error, len(all))
			}
			reasonOf[i] = reason
			if !slices.Contains(reasons, reason) {
				reasons = append(reasons, reason)
			}
		}
		if reasons == nil {
			return
		}
		for _, reason := range reasons {
			denied := with(req, itemsWithReason(all, reasonOf, reason))
			addResults(a, results, *results(DeniedResponse(denied, reason).(R)))
		}
		allowed := itemsWithReason(all, reasonOf, nil)
		a.Request = with(req, allowed)
		if len(allowed) == 0 {
			a.refuseWith(req.ResponseKind())
		}
	})
}

// itemsWithReason returns the items that were denied for a reason, or for nil the allowed ones. A client
// without permissions must cause little work, so it allocates no more than the result.
func itemsWithReason[I any](items []I, reasonOf []*kerr.Error, reason *kerr.Error) []I {
	count := 0
	for _, r := range reasonOf {
		if r == reason {
			count++
		}
	}
	if count == len(items) {
		return items
	}
	some := make([]I, 0, count)
	for i, r := range reasonOf {
		if r == reason {
			some = append(some, items[i])
		}
	}
	return some
}

// addResults lets the results of denied items be appended to the response.
func addResults[O any, R kmsg.Response](a *Authorization, results func(R) *[]O, denied []O) {
	addEdit(a, func(_ Permissions, resp R) { *results(resp) = append(*results(resp), denied...) })
}

// withoutDenied returns items itself if none is denied, and otherwise a copy that is not nil.
func withoutDenied[I any](items []I, isDenied func(*I) bool) []I {
	allowed, copied := items, false
	for i := range items {
		switch denied := isDenied(&items[i]); {
		case denied && !copied:
			allowed, copied = slices.Clone(items[:i]), true
		case !denied && copied:
			allowed = append(allowed, items[i])
		}
	}
	return allowed
}

// keepDescribable removes the results about resources that a client may not describe.
func keepDescribable[O any](client Permissions, of kmsg.ACLResourceType, results *[]O, name func(*O) string) {
	*results = withoutDenied(*results, func(o *O) bool { return !client.Sees(Action{opDescribe, of, name(o)}) })
}
