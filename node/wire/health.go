package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// healthTag is a tagged field of DescribeLogDirs with which commands read from a broker why the cluster makes no
// progress. In the request it is empty, or has one byte to let the broker contact the voters. In the response:
//
//	metadata version int64 | failure string | number of voters int32 | voter ... | obstacle ...
//	voter: id int32 | address string | responds bool
//	obstacle: topic string | partition, broker int32 | is own bool | cause, reason, remedy string
const healthTag = 20067

// Cause is the kind of a problem, as a word that programs can compare.
type Cause string

// The causes that keep a replica out of the ISR, or an elected one from leading.
const (
	CauseBrokerDown  Cause = "broker-down"  // its broker is fenced, shuts down, or is not registered
	CauseDisk        Cause = "disk"         // its log directory is offline, full or stalled
	CauseLogFailed   Cause = "log-failed"   // its log has stopped
	CauseRecovering  Cause = "recovering"   // its log is being opened, truncated or restored
	CauseLostRecords Cause = "lost-records" // its log lacks records, or has damaged ones
	CauseShortLeader Cause = "short-leader" // the leader lacks committed records
	CauseNoFetch     Cause = "no-fetch"     // its fetches do not reach the leader
	CauseFetchFails  Cause = "fetch-fails"  // its fetches end with an error
	CauseThrottled   Cause = "throttled"    // a throttle limits its fetches
	CauseBehind      Cause = "behind"       // it fetches, and has not caught up
	CauseJoinRefused Cause = "join-refused" // the controller refuses the new ISR
	CauseJoinPending Cause = "join-pending" // the controller has not decided on the new ISR
	CauseCannotLead  Cause = "cannot-lead"  // it is elected, and does not serve
)

// Obstacle is why a replica is not in the ISR, or does not lead although it is elected.
type Obstacle struct {
	Cause  Cause  // "": there is none
	Reason string // a clause whose subject is the replica, such as "it lacks 5 records"
	Remedy string // whole sentences
}

// ReplicaObstacle is the obstacle of one replica.
type ReplicaObstacle struct {
	Topic         string
	Index, Broker int32
	IsOwn         bool // the replica itself reports it, and not its leader
	Obstacle
}

// VoterContact is a voter of the metadata quorum, and whether a broker has reached it.
type VoterContact struct {
	ID       int32
	Address  string
	Responds bool
}

// Health is what a broker knows about problems.
type Health struct {
	Version   int64          // of the metadata that it has replayed
	Failure   string         // why the node as a whole does not work; "": it does
	Voters    []VoterContact // only on request
	Obstacles []ReplicaObstacle
}

// NewHealthRequest returns a request for a Health. contactsVoters may delay the response by a second.
func NewHealthRequest(contactsVoters bool) *kmsg.DescribeLogDirsRequest {
	req := &kmsg.DescribeLogDirsRequest{Version: 4, Topics: []kmsg.DescribeLogDirsRequestTopic{}}
	var field []byte
	if contactsVoters {
		field = []byte{1}
	}
	req.UnknownTags.Set(healthTag, field)
	return req
}

// ParseHealthRequest reports whether a request is one of NewHealthRequest, and returns the argument of that.
func ParseHealthRequest(req *kmsg.DescribeLogDirsRequest) (isHealth, contactsVoters bool) {
	field, found := TaggedField(&req.UnknownTags, healthTag)
	return found, len(field) > 0
}

// Response returns the response with the health. Long texts are cut.
func (h *Health) Response() *kmsg.DescribeLogDirsResponse {
	appendText := func(b []byte, text string) []byte {
		return kbin.AppendString(b, text[:min(len(text), maxFailureBytes)])
	}
	b := appendText(kbin.AppendInt64(nil, h.Version), h.Failure)
	b = kbin.AppendInt32(b, int32(len(h.Voters)))
	for _, v := range h.Voters {
		b = kbin.AppendBool(appendText(kbin.AppendInt32(b, v.ID), v.Address), v.Responds)
	}
	for _, o := range h.Obstacles {
		b = kbin.AppendInt32(kbin.AppendInt32(appendText(b, o.Topic), o.Index), o.Broker)
		b = kbin.AppendBool(b, o.IsOwn)
		b = appendText(appendText(appendText(b, string(o.Cause)), o.Reason), o.Remedy)
	}
	resp := kmsg.NewPtrDescribeLogDirsResponse()
	resp.UnknownTags.Set(healthTag, b)
	return resp
}

// HealthOf returns the health in a response, or nil if it is missing or malformed.
func HealthOf(resp *kmsg.DescribeLogDirsResponse) *Health {
	field, _ := TaggedField(&resp.UnknownTags, healthTag)
	r := kbin.Reader{Src: field}
	h := &Health{Version: r.Int64(), Failure: r.String()}
	for left := r.Int32(); left > 0 && r.Ok(); left-- {
		h.Voters = append(h.Voters, VoterContact{r.Int32(), r.String(), r.Bool()})
	}
	for len(r.Src) > 0 && r.Ok() {
		h.Obstacles = append(h.Obstacles, ReplicaObstacle{
			r.String(), r.Int32(), r.Int32(), r.Bool(), Obstacle{Cause(r.String()), r.String(), r.String()},
		})
	}
	if !r.Ok() {
		return nil
	}
	return h
}
