package acls

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/kafka"
)

// The response to a probe is a tree of items. Those of all APIs are checked in the same way, by the names of their
// fields:
//
//   - Each innermost item with an error code has the expected denial or none, its own or that of an outer item.
//   - A denied item has no data.
//   - A list has no resource that the client may not describe.
//   - The authorized operations are those of the model.

// denialCodes has the error for each type of resource.
var denialCodes = map[kmsg.ACLResourceType]int16{
	topicType: kerr.TopicAuthorizationFailed.Code, groupType: kerr.GroupAuthorizationFailed.Code,
	clusterType: kerr.ClusterAuthorizationFailed.Code, txnType: kerr.TransactionalIDAuthorizationFailed.Code,
}

// asDenial returns an error code if it is a denial, and otherwise 0.
func asDenial(code int16) int16 {
	for _, kind := range []kmsg.ACLResourceType{topicType, groupType, clusterType, txnType} {
		if denialCodes[kind] == code {
			return code
		}
	}
	return 0
}

// responseItem is a struct in a response, with what it inherits from the outer ones.
type responseItem struct {
	resource  aclResource // the innermost one that is named
	got, want int16       // denials
}

// verify returns what is wrong with a response, or "".
func (p *accessProbe) verify(resp kmsg.Response) string {
	p.visit(reflect.ValueOf(resp).Elem(), responseItem{resource: clusterResource, want: p.refusal})
	if p.checkMore != nil && p.refusal == 0 {
		p.checkMore(resp)
	}
	for _, r := range p.required {
		if p.refusal == 0 && !slices.Contains(p.seen, r) {
			p.fault("%v is missing", r)
		}
	}
	if p.isUncertain {
		return ""
	}
	return p.problem
}

// fault notes the first problem of a response.
func (p *accessProbe) fault(format string, args ...any) {
	p.problem = cmp.Or(p.problem, fmt.Sprintf(format, args...))
}

// visit checks a struct, and reports whether it or an inner one has an error code.
func (p *accessProbe) visit(v reflect.Value, item responseItem) (hasCode bool) {
	if r, ok := p.resourceOf(v); ok {
		item.resource, item.want = r, cmp.Or(item.want, p.denials[r])
		p.noteSeen(r)
	}
	code := v.FieldByName("ErrorCode")
	if code.IsValid() {
		item.got = cmp.Or(item.got, asDenial(int16(code.Int())))
	}
	for i := range v.NumField() {
		if field := v.Type().Field(i); field.IsExported() && p.visitField(field.Name, v.Field(i), item) {
			hasCode = true
		}
	}
	if !code.IsValid() {
		return hasCode
	}
	if item.got != 0 && hasNameAndID(v) && !p.allows(opDescribe, item.resource) {
		p.fault("the denial of %v has its name and its id", item.resource)
	}
	isHidden := p.mayHideGroups && item.want == 0 && item.got == denialCodes[topicType]
	if !hasCode && item.got != item.want && !isHidden {
		p.fault("%v has the denial %d instead of %d", item.resource, item.got, item.want)
	}
	return true
}

func (p *accessProbe) noteSeen(r aclResource) {
	p.seen = append(p.seen, r)
	if _, isNamed := p.denials[r]; p.isFiltered && !isNamed && !p.allows(opDescribe, r) {
		p.fault("%v is listed", r)
	}
}

// visitField checks a field of an item, and reports whether it contains an error code.
func (p *accessProbe) visitField(name string, v reflect.Value, item responseItem) (hasCode bool) {
	hasData := false
	switch {
	case name == "AuthorizedOperations" || name == "ClusterAuthorizedOperations":
		if got := int32(v.Int()); got != math.MinInt32 && item.got == 0 && got != p.operationsOn(item.resource) {
			p.fault("the operations on %v are %b instead of %b", item.resource, got, p.operationsOn(item.resource))
		}
	case v.Kind() == reflect.Pointer && v.Elem().Kind() == reflect.Struct:
		return p.visit(v.Elem(), item)
	case v.Kind() == reflect.Struct:
		return p.visit(v, item)
	case v.Kind() == reflect.Slice:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() == reflect.Struct; i++ {
			hasCode = p.visit(v.Index(i), item) || hasCode
		}
		hasData = v.Len() > 0 && !hasCode && name != "Entity" // that of a quota is repeated from the request
	case v.Kind() == reflect.Int64:
		hasData = v.Int() > 0
	}
	if hasData && item.got != 0 {
		p.fault("%v is denied, but has %s", item.resource, name)
	}
	return hasCode
}

// operationsOn returns the authorized operations as bits.
func (p *accessProbe) operationsOn(r aclResource) (bits int32) {
	if r.kind == clusterType && !p.allows(opDescribe, r) {
		return 0
	}
	for _, op := range operationsOf[r.kind] {
		if p.allows(op, r) {
			bits |= 1 << op
		}
	}
	return bits
}

// resourceOf returns the resource that a struct names.
func (p *accessProbe) resourceOf(v reflect.Value) (r aclResource, ok bool) {
	switch x := v.Addr().Interface().(type) {
	case *kmsg.FindCoordinatorResponseCoordinator:
		return aclResource{p.keyType, x.Key}, true
	case *kmsg.DescribeConfigsResponseResource:
		return configResource(x.ResourceType, x.ResourceName), true
	case *kmsg.AlterConfigsResponseResource:
		return configResource(x.ResourceType, x.ResourceName), true
	case *kmsg.IncrementalAlterConfigsResponseResource:
		return configResource(x.ResourceType, x.ResourceName), true
	}
	if name := kafka.TextField(v, "Group") + kafka.TextField(v, "GroupID"); name != "" {
		return aclResource{groupType, name}, true
	}
	if name := kafka.TextField(v, "TransactionalID"); name != "" {
		return aclResource{txnType, name}, true
	}
	name := kafka.TextField(v, "Topic")
	if im := p.World.NewestImage(); name == "" && im != nil {
		name = im.TopicName(topicIDField(v))
	}
	p.isUncertain = p.isUncertain || (name == "" && topicIDField(v) != [16]byte{})
	return aclResource{topicType, name}, name != ""
}

// configResource returns the resource whose permissions apply to configs.
func configResource(kind kmsg.ConfigResourceType, name string) aclResource {
	switch kind {
	case kmsg.ConfigResourceTypeTopic:
		return aclResource{topicType, name}
	case kmsg.ConfigResourceTypeGroupConfig:
		return aclResource{groupType, name}
	}
	return clusterResource
}

func topicIDField(v reflect.Value) (id [16]byte) {
	if field := v.FieldByName("TopicID"); field.IsValid() {
		return field.Interface().([16]byte)
	}
	return id
}

func hasNameAndID(v reflect.Value) bool {
	return kafka.TextField(v, "Topic") != "" && topicIDField(v) != [16]byte{}
}
