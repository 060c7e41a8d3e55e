package meta

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// DeleteTopics decides on the removal of topics by name or, from v6 on, by id (API key 20,
// v1 to v6; KIP-516, Kafka's ControllerApis). A topic that is named twice is refused with
// one error, and is not deleted.
func (c *Controller) DeleteTopics(req *kmsg.DeleteTopicsRequest) ([]Record, *kmsg.DeleteTopicsResponse) {
	d := topicDeletion{
		image: c.image, mutations: &c.mutations, resp: req.ResponseKind().(*kmsg.DeleteTopicsResponse),
		duplicateIDs: map[env.UUID]bool{}, indexOf: map[*Topic]int{},
	}
	d.resp.Topics = []kmsg.DeleteTopicsResponseTopic{}
	topics := req.Topics
	for i := range req.TopicNames {
		topics = append(topics, kmsg.DeleteTopicsRequestTopic{Topic: &req.TopicNames[i]})
	}
	if !c.config.DeleteTopics {
		d.rejectAll(topics)
		return nil, d.resp
	}
	for _, by := range d.distinct(topics) {
		d.resolve(by)
	}
	return d.finish(), d.resp
}

// topicDeletion is the processing of one DeleteTopics request.
type topicDeletion struct {
	image        *Image
	mutations    *mutationLimiter
	resp         *kmsg.DeleteTopicsResponse
	duplicateIDs map[env.UUID]bool // ids that the request has more than once
	selected     []selectedTopic
	indexOf      map[*Topic]int // index of each topic in selected
}

// selectedTopic is a topic that the request names. If it names it twice, the topic is not
// deleted.
type selectedTopic struct {
	topic       *Topic
	isDuplicate bool
}

// topicReference is a topic in a request: its name, or its id if the name is nil.
type topicReference struct {
	name *string
	id   env.UUID
}

// key returns a comparable value, which is the same for the same name or id.
func (r topicReference) key() (k struct {
	name string
	id   env.UUID
}) {
	k.id = r.id
	if r.name != nil {
		k.name = *r.name
	}
	return k
}

// respond adds a row to the response.
func (d *topicDeletion) respond(name *string, id env.UUID, err *responseError) {
	t := kmsg.DeleteTopicsResponseTopic{Topic: name, TopicID: id}
	err.fill(&t.ErrorCode, &t.ErrorMessage)
	d.resp.Topics = append(d.resp.Topics, t)
}

// rejectAll refuses all topics because delete.topic.enable is false. Before v3, clients do
// not know TOPIC_DELETION_DISABLED.
func (d *topicDeletion) rejectAll(topics []kmsg.DeleteTopicsRequestTopic) {
	err := &responseError{code: kerr.TopicDeletionDisabled}
	if d.resp.Version < 3 {
		err.code = kerr.InvalidRequest
	}
	for i := range topics {
		d.respond(topics[i].Topic, topics[i].TopicID, err)
	}
}

// distinct returns the references that are well formed and occur once, and answers the
// others with errors.
func (d *topicDeletion) distinct(topics []kmsg.DeleteTopicsRequestTopic) []topicReference {
	count := map[any]int{}
	var list []topicReference
	for i := range topics {
		r := topicReference{topics[i].Topic, topics[i].TopicID}
		switch {
		case r.name == nil && r.id.IsZero():
			d.respond(nil, r.id, errorf(kerr.InvalidRequest, "a topic has neither name nor id"))
		case r.name != nil && !r.id.IsZero():
			d.respond(r.name, r.id, errorf(kerr.InvalidRequest, "a topic has both name and id"))
		default:
			count[r.key()]++
			if count[r.key()] == 1 {
				list = append(list, r)
			}
		}
	}
	once := list[:0]
	for _, r := range list {
		if count[r.key()] == 1 {
			once = append(once, r)
			continue
		}
		d.duplicateIDs[r.id] = r.name == nil
		d.respond(r.name, r.id, errorf(kerr.InvalidRequest, "a topic is named more than once"))
	}
	return once
}

// resolve finds the topic of a reference and selects it, or answers with an error.
func (d *topicDeletion) resolve(r topicReference) {
	t := d.image.TopicByID(r.id)
	if r.name != nil {
		t = d.image.Topic(*r.name)
	}
	switch {
	case t == nil && r.name != nil:
		d.respond(r.name, r.id, errorf(kerr.UnknownTopicOrPartition, "topic %q does not exist", *r.name))
	case t == nil:
		d.respond(nil, r.id, errorf(kerr.UnknownTopicID, "no topic has the id %v", r.id))
	default:
		d.selectTopic(t)
	}
}

// selectTopic adds a topic to the selected ones. If the request names it by name and by id,
// it is a duplicate.
func (d *topicDeletion) selectTopic(t *Topic) {
	if at, ok := d.indexOf[t]; ok {
		d.selected[at].isDuplicate = true
		return
	}
	d.indexOf[t] = len(d.selected)
	d.selected = append(d.selected, selectedTopic{t, d.duplicateIDs[t.ID]})
}

// finish returns the records that remove the selected topics. Duplicates are answered with
// an error.
func (d *topicDeletion) finish() (records []Record) {
	for _, m := range d.selected {
		if m.isDuplicate {
			d.respond(&m.topic.Name, m.topic.ID, errorf(kerr.InvalidRequest, "a topic is named both by name and by id"))
			continue
		}
		err := d.mutations.count(len(m.topic.Partitions))
		if err == nil {
			records = append(records, &RemoveTopicRecord{TopicID: m.topic.ID})
		}
		d.respond(&m.topic.Name, m.topic.ID, err)
	}
	return records
}
