package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// isSoftwareName reports whether a name or version of client software is valid (KIP-511): ASCII letters
// and digits, with dots and hyphens between them.
func isSoftwareName(s string) bool {
	for i, c := range []byte(s) {
		isAlphanumeric := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9')
		isInside := i > 0 && i < len(s)-1
		if !isAlphanumeric && !(isInside && (c == '.' || c == '-')) {
			return false
		}
	}
	return s != ""
}

// CheckClient returns the error code for a client with an invalid software name, or one that
// expects another cluster or node (KIP-1242). It returns 0 if there is none.
func CheckClient(req *kmsg.ApiVersionsRequest, clusterID string, nodeID int32) int16 {
	if req.Version >= 3 && !(isSoftwareName(req.ClientSoftwareName) && isSoftwareName(req.ClientSoftwareVersion)) {
		return kerr.InvalidRequest.Code
	}
	if req.Version < 5 || (req.ClusterID == nil && req.NodeID < 0) {
		return 0
	}
	switch {
	case req.ClusterID == nil || req.NodeID < 0:
		return kerr.InvalidRequest.Code
	case *req.ClusterID != clusterID || req.NodeID != nodeID:
		return kerr.RebootstrapRequired.Code
	}
	return 0
}

// ListVersions adds APIs with their versions to an ApiVersions response.
func ListVersions(resp *kmsg.ApiVersionsResponse, all []*API) {
	for _, v := range all {
		resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{
			ApiKey:     int16(v.Key),
			MinVersion: v.Min,
			MaxVersion: v.Max,
		})
	}
}

// UnknownAPIVersions returns the encoded response to an unknown version of ApiVersions: in version
// 0, with the versions of ApiVersions itself (KIP-511).
func UnknownAPIVersions(correlationID int32) []byte {
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.ErrorCode = kerr.UnsupportedVersion.Code
	ListVersions(resp, []*API{APIForKey(APIVersions)})
	return AppendResponse(nil, correlationID, resp)
}
