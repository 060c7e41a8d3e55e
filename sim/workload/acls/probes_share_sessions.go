package acls

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/kafka"
)

// shareFetch opens a session, and requests no records.
func (p *accessProbe) shareFetch() kmsg.Request {
	req := &kmsg.ShareFetchRequest{GroupID: new(p.requireOne(opRead, groupType))}
	req.MemberID = new(fmt.Sprint("probe-", p.World.Rand.IntN(2)))
	for _, name := range p.requireEach(opRead, topicType, probedTopics) {
		req.Topics = append(req.Topics, kmsg.ShareFetchRequestTopic{
			TopicID: p.topicIDs[name], Partitions: []kmsg.ShareFetchRequestTopicPartition{{}},
		})
	}
	p.checkMore = func(resp kmsg.Response) {
		code := resp.(*kmsg.ShareFetchResponse).ErrorCode
		if code == kerr.ShareSessionLimitReached.Code {
			p.required = nil
		}
	}
	return req
}

func (p *accessProbe) shareAcknowledge() kmsg.Request {
	return &kmsg.ShareAcknowledgeRequest{
		GroupID:  new(p.requireOne(opRead, groupType)),
		MemberID: new(kafka.MissingMember),
	}
}
