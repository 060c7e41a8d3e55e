package wire

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// NodeVersion describes the binary of a node. Levels are those of the feature odradek.version.
//
//	node id int32 | supported int16 | finalized int16 | release string (int16 length)
type NodeVersion struct {
	NodeID    int32
	Supported int16  // the highest level; UnknownLevel if the node does not respond
	Finalized int16  // as far as the node has replayed the metadata log
	Release   string // as "odradek --version" prints it; "": unknown
}

// UnknownLevel is the level of a node that does not respond.
const UnknownLevel = -1

// maxReleaseBytes limits NodeVersion.Release.
const maxReleaseBytes = 64

// NodeVersionsTag is a tagged field of DescribeQuorum. If a request has it, the response has the versions of all
// nodes in it, one after the other.
const NodeVersionsTag = 20000

// AppendTo appends the encoded version.
func (v NodeVersion) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(dst, v.NodeID)
	dst = kbin.AppendInt16(dst, v.Supported)
	dst = kbin.AppendInt16(dst, v.Finalized)
	return kbin.AppendString(dst, v.Release)
}

// readNodeVersion decodes a version. It shortens the release, and removes what cannot be printed in a table.
func readNodeVersion(r *kbin.Reader) NodeVersion {
	v := NodeVersion{NodeID: r.Int32(), Supported: r.Int16(), Finalized: r.Int16()}
	release := r.Span(int(r.Int16()))
	v.Release = strings.Map(func(c rune) rune {
		if c <= ' ' || c > '~' {
			return -1
		}
		return c
	}, string(release[:min(len(release), maxReleaseBytes)]))
	return v
}

// VersionIn returns the version of the sender of a message. Without a valid VersionTag it is zero.
func VersionIn(tags Tags) NodeVersion {
	r := kbin.Reader{Src: tags.Get(VersionTag)}
	v := readNodeVersion(&r)
	if !r.Ok() || v.Supported < 0 {
		return NodeVersion{}
	}
	return v
}

// RequestsVersions reports whether a request has NodeVersionsTag.
func RequestsVersions(req *kmsg.DescribeQuorumRequest) (found bool) {
	_, found = TaggedField(&req.UnknownTags, NodeVersionsTag)
	return found
}

// NodeVersionsIn returns the versions in a response, or nil if it has none.
func NodeVersionsIn(resp *kmsg.DescribeQuorumResponse) (all []NodeVersion) {
	resp.UnknownTags.Each(func(tag uint32, value []byte) {
		for r := (kbin.Reader{Src: value}); tag == NodeVersionsTag && len(r.Src) > 0; {
			v := readNodeVersion(&r)
			if r.Ok() {
				all = append(all, v)
			}
		}
	})
	return all
}
