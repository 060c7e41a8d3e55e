package logdir

import (
	"testing"

	"odradek/internal/nodetest"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
)

// addReplica gives a node the only replica of "t-0", in a directory with this id.
func addReplica(node *local.Node, dir env.UUID) {
	topic, only := env.UUID{1}, []int32{node.ID()}
	node.Image.MustReplay(node.Image.Version()+1,
		&meta.RegisterBrokerRecord{BrokerID: node.ID()},
		&meta.TopicRecord{Name: "t", TopicID: topic},
		&meta.PartitionRecord{TopicID: topic, Replicas: only, ISR: only, Leader: -1, Directories: []env.UUID{dir}})
}

func TestAnOfflineDirectoryMayHaveAnUnassignedReplica(t *testing.T) {
	node, _ := nodetest.NewNode(t)
	addReplica(node, env.UUID{})
	s := &Set{node: node, offline: map[string]bool{}}
	for i, path := range []string{"a", "b"} {
		s.dirs = append(s.dirs, &Dir{Path: path, ID: env.UUID{2, byte(i)}})
	}
	if s.awaitsDir() {
		t.Error("the storage mark is not renewed although all directories are online")
	}
	s.offline["a"] = true
	if !s.awaitsDir() {
		t.Error("the storage mark is renewed without the directory that may have the last replica")
	}
}

func TestAMoveIsRemovedIfItsTopicIsDeletedDuringTheStart(t *testing.T) {
	node, driver := nodetest.NewNode(t)
	from, to := &Dir{Path: "a", ID: env.UUID{2}}, &Dir{Path: "b", ID: env.UUID{3}}
	addReplica(node, from.ID)
	move, deleted := NewMove("t-0", to, env.UUID{4}), &DeletedDirs{node: node}
	startup := &Startup{Dirs: []*Dir{from, to}, Moves: map[string]Move{}, foundMoves: []Move{move}}
	driver.Do(func() {
		reviewMoves(node, startup, deleted)
		dropObsoleteMoves(node, startup, deleted)
	})
	if len(deleted.kept) > 0 || startup.Moves["t-0"] != move {
		t.Fatalf("the move is not continued: %+v", startup.Moves)
	}
	node.Image.MustReplay(node.Image.Version()+1, &meta.RemoveTopicRecord{TopicID: env.UUID{1}})
	driver.Do(func() { dropObsoleteMoves(node, startup, deleted) })
	if len(deleted.kept) != 1 || deleted.kept[0].Path != move.WorkDir || len(startup.Moves) > 0 {
		t.Errorf("moves %+v, removed directories %+v", startup.Moves, deleted.kept)
	}
}
