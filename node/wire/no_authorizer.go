package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// NoAuthorizerResponse returns the response of Apache Kafka without an authorizer to a request
// about ACLs. It returns nil if the request is invalid: Kafka then closes the connection.
func NoAuthorizerResponse(req kmsg.Request) kmsg.Response {
	if !ValidACLs(req) {
		return nil
	}
	text := "No Authorizer is configured."
	resp := ErrorResponse(req, kerr.SecurityDisabled.Code)
	switch resp := resp.(type) {
	case *kmsg.DescribeACLsResponse:
		text = "No Authorizer is configured on the broker"
		resp.ErrorMessage = &text
	case *kmsg.CreateACLsResponse:
		for i := range resp.Results {
			resp.Results[i].ErrorMessage = &text
		}
	case *kmsg.DeleteACLsResponse:
		for i := range resp.Results {
			resp.Results[i].ErrorMessage = &text
		}
	}
	return resp
}

// ValidACLs reports whether no type or operation in a request is UNKNOWN.
func ValidACLs(req kmsg.Request) bool {
	valid := func(
		t kmsg.ACLResourceType, p kmsg.ACLResourcePatternType, o kmsg.ACLOperation, a kmsg.ACLPermissionType,
	) bool {
		return t != 0 && p != 0 && o != 0 && a != 0
	}
	switch req := req.(type) {
	case *kmsg.DescribeACLsRequest:
		return valid(req.ResourceType, req.ResourcePatternType, req.Operation, req.PermissionType)
	case *kmsg.CreateACLsRequest:
		for _, c := range req.Creations {
			if !valid(c.ResourceType, c.ResourcePatternType, c.Operation, c.PermissionType) {
				return false
			}
		}
	case *kmsg.DeleteACLsRequest:
		for _, f := range req.Filters {
			if !valid(f.ResourceType, f.ResourcePatternType, f.Operation, f.PermissionType) {
				return false
			}
		}
	}
	return true
}
