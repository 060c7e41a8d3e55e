package broker

// AlterReplicaLogDirs, key 34, versions 1 and 2 (KIP-113): moves replicas between the log directories of this broker.
// The response does not wait for the moves. Naming the current directory cancels one. For a replica that does not
// exist the directory is kept in memory, although the response has an error.

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/logdir"
	"odradek/node/replicas"
)

func init() { addHandler((*shard).alterReplicaLogDirs) }

// requestedMove is a partition of the request: its log directory, and its position in the response.
type requestedMove struct {
	dir              string
	topic, partition int
}

// alterReplicaLogDirs handles an AlterReplicaLogDirs request.
func (s *shard) alterReplicaLogDirs(k *call, req *kmsg.AlterReplicaLogDirsRequest) {
	moves, resp := listMoves(req)
	inSlices(k.conns.quotas, k.req.Key, moves, slicePartsOf(k.conns.machine),
		func(some []requestedMove, next func()) { s.requestMoves(some, resp, next) }, func() { k.reply(resp) })
}

// listMoves returns the partitions of a request, and a response without errors. Of duplicates the last one counts.
func listMoves(req *kmsg.AlterReplicaLogDirsRequest) (moves []requestedMove, _ *kmsg.AlterReplicaLogDirsResponse) {
	resp := kmsg.NewPtrAlterReplicaLogDirsResponse()
	topics, positions := map[string]int{}, map[[2]int]int{}
	for _, d := range req.Dirs {
		for _, t := range d.Topics {
			topic, isListed := topics[t.Topic]
			if !isListed && len(t.Partitions) > 0 {
				topic, topics[t.Topic] = len(resp.Topics), len(resp.Topics)
				resp.Topics = append(resp.Topics, kmsg.AlterReplicaLogDirsResponseTopic{Topic: t.Topic})
			}
			for _, p := range t.Partitions {
				key, results := [2]int{topic, int(p)}, &resp.Topics[topic].Partitions
				if at, isRepeated := positions[key]; isRepeated {
					moves[at].dir = d.Dir
					continue
				}
				positions[key] = len(moves)
				moves = append(moves, requestedMove{d.Dir, topic, len(*results)})
				*results = append(*results, kmsg.AlterReplicaLogDirsResponseTopicPartition{Partition: p})
			}
		}
	}
	return moves, resp
}

// requestMoves sends moves to all shards, sets their error codes in the response, and calls done.
func (s *shard) requestMoves(moves []requestedMove, resp *kmsg.AlterReplicaLogDirsResponse, done func()) {
	q := replicas.MoveRequest{Parts: make([]replicas.MovePart, len(moves))}
	for i, m := range moves {
		t, p := &resp.Topics[m.topic], &q.Parts[i]
		p.Key.Topic, _ = topicID(s.image, t.Topic)
		p.Key.Index = t.Partitions[m.partition].Partition
		p.Name, p.Dir = logdir.DirName(t.Topic[:min(len(t.Topic), logdir.MaxMovableName)], p.Key.Index), m.dir
	}
	left := s.node.shards
	for to := range s.node.shards {
		sendToReplicas(s.router, to+1, q, func(codes []int16) {
			for i, m := range moves {
				result := &resp.Topics[m.topic].Partitions[m.partition]
				result.ErrorCode = cmp.Or(result.ErrorCode, codes[i])
			}
			left--
			if left == 0 {
				done()
			}
		})
	}
}
