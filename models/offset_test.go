package models

import (
	"testing"

	"github.com/anishathalye/porcupine"
)

func TestACommittedOffsetIsARegister(t *testing.T) {
	one, two := CommitOffset{Position: OffsetAndMetadata{1, "c71"}}, CommitOffset{Position: OffsetAndMetadata{2, "c72"}}
	optional := CommitOffset{Position: OffsetAndMetadata{9, "c79"}, Optional: true}
	cases := []struct {
		name string
		ops  []porcupine.Operation
		want bool
	}{
		{"nothing is committed at first", []porcupine.Operation{op(1, 2, FetchOffset{}, Uncommitted)}, true},
		{"zero is not nothing", []porcupine.Operation{op(1, 2, FetchOffset{}, OffsetAndMetadata{})}, false},
		{"a commit is returned",
			[]porcupine.Operation{op(1, 2, one, nil), op(3, 4, FetchOffset{}, OffsetAndMetadata{1, "c71"})}, true},
		{"another commit of the same offset is another",
			[]porcupine.Operation{op(1, 2, one, nil), op(3, 4, FetchOffset{}, OffsetAndMetadata{1, "c70"})}, false},
		{"a commit is not lost", []porcupine.Operation{
			op(1, 2, one, nil), op(3, 4, two, nil), op(5, 6, FetchOffset{}, OffsetAndMetadata{1, "c71"}),
		}, false},
		{"of two at a time either may be last", []porcupine.Operation{
			op(1, 4, one, nil), op(3, 4, two, nil), op(5, 6, FetchOffset{}, OffsetAndMetadata{1, "c71"}),
		}, true},
		{"and then it stays", []porcupine.Operation{
			op(1, 4, one, nil), op(3, 4, two, nil), op(5, 6, FetchOffset{}, OffsetAndMetadata{1, "c71"}),
			op(7, 8, FetchOffset{}, OffsetAndMetadata{2, "c72"}),
		}, false},
		{"an offset goes back when that is committed", []porcupine.Operation{
			op(1, 2, two, nil), op(3, 4, one, nil), op(5, 6, FetchOffset{}, OffsetAndMetadata{1, "c71"}),
		}, true},
		{"it does not vanish", []porcupine.Operation{op(1, 2, one, nil), op(3, 4, FetchOffset{}, Uncommitted)}, false},
		{"unless it is deleted", []porcupine.Operation{
			op(1, 2, one, nil), op(3, 4, CommitOffset{Position: Uncommitted}, nil),
			op(5, 6, FetchOffset{}, Uncommitted),
		}, true},
		{"an unknown commit may take effect late", []porcupine.Operation{
			op(1, 9, optional, nil), op(3, 4, FetchOffset{}, Uncommitted),
			op(5, 6, FetchOffset{}, OffsetAndMetadata{9, "c79"}),
		}, true},
		{"but only once", []porcupine.Operation{
			op(1, 9, optional, nil), op(3, 4, FetchOffset{}, OffsetAndMetadata{9, "c79"}),
			op(5, 6, FetchOffset{}, Uncommitted),
		}, false},
	}
	for _, c := range cases {
		if got := porcupine.CheckOperations(Committed(true), c.ops); got != c.want {
			t.Errorf("%s: linearizable = %v, want %v", c.name, got, c.want)
		}
	}
}

func TestAWindowOfCommitsBeginsWithAnything(t *testing.T) {
	cases := []struct {
		name string
		ops  []porcupine.Operation
		want bool
	}{
		{"the first answer tells", []porcupine.Operation{
			op(1, 2, FetchOffset{}, OffsetAndMetadata{5, "c7"}), op(3, 4, FetchOffset{}, OffsetAndMetadata{5, "c7"}),
		}, true},
		{"and binds", []porcupine.Operation{
			op(1, 2, FetchOffset{}, OffsetAndMetadata{5, "c7"}), op(3, 4, FetchOffset{}, OffsetAndMetadata{6, "c8"}),
		}, false},
		{"so does a commit", []porcupine.Operation{
			op(1, 2, CommitOffset{Position: OffsetAndMetadata{1, "c1"}}, nil),
			op(3, 4, FetchOffset{}, OffsetAndMetadata{5, "c7"}),
		}, false},
	}
	for _, c := range cases {
		if got := porcupine.CheckOperations(Committed(false), c.ops); got != c.want {
			t.Errorf("%s: linearizable = %v, want %v", c.name, got, c.want)
		}
	}
}
