package checker

import (
	"bytes"
	"os"
	"strings"
	"testing"
)

// jepsenCase has a history that shows an anomaly, and a similar one that does not. jepsenName is
// Jepsen's name of the anomaly, if it is different.
type jepsenCase struct {
	name, jepsenName string
	invalid, valid   string
}

func readJepsen(t *testing.T, text string) *History {
	t.Helper()
	h, err := ReadJepsen(strings.NewReader(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return h
}

// jepsenScript adds the syntax that the cases leave out. Each line is
//
//	process type f value
//
// and happens a moment after the one before it.
func jepsenScript(lines string) string {
	var b strings.Builder
	for _, line := range strings.Split(strings.TrimSpace(lines), "\n") {
		words := strings.SplitN(strings.TrimSpace(line), " ", 4)
		b.WriteString("{:process " + words[0] + ", :type :" + words[1] + ", :f :" + words[2] + ", :value " +
			words[3] + "}\n")
	}
	return b.String()
}

func TestEveryAnomalyOfJepsenIsFoundWhereItIsAndOnlyThere(t *testing.T) {
	for _, c := range jepsenCases {
		o := JepsenOptions()
		o.Allow = nil
		t.Run(c.name, func(t *testing.T) {
			wrong, fine := readJepsen(t, jepsenScript(c.invalid)), readJepsen(t, jepsenScript(c.valid))
			if r := CheckWithPorcupine(wrong, o); r.Count(c.name) == 0 || r.Count("checkers-disagree") > 0 {
				t.Errorf("the wrong history: %v\n%s", r, dump(wrong))
			}
			if r := CheckWithPorcupine(fine, o); !r.Valid() {
				t.Errorf("the right history: %v\n%s", r, dump(fine))
			}
		})
	}
}

var jepsenCases = []jepsenCase{{
	name: "duplicate",
	invalid: `0 invoke send [[:send 1 5]]
		0 info send [[:send 1 5]]
		1 invoke poll [[:poll]]
		1 ok poll [[:poll {1 [[0 5] [2 5]]}]]`,
	valid: `0 invoke send [[:send 1 5]]
		0 info send [[:send 1 5]]
		1 invoke poll [[:poll]]
		1 ok poll [[:poll {1 [[2 5]]}]]`,
}, {
	name: "inconsistent-offsets", // an operation with unknown outcome counts if any of its records was read
	invalid: `0 invoke send [[:send :x 1] [:send :y 1]]
		0 info send [[:send :x [0 1]] [:send :y 1]]
		1 invoke send [[:send :x 2]]
		1 ok send [[:send :x [0 2]]]
		2 invoke poll [[:poll]]
		2 ok poll [[:poll {:y [[5 1]]}]]`,
	valid: `0 invoke send [[:send :x 1] [:send :y 1]]
		0 info send [[:send :x [0 1]] [:send :y 1]]
		1 invoke send [[:send :x 2]]
		1 ok send [[:send :x [0 2]]]`,
}, {
	name: "failed-read", jepsenName: "G1a",
	invalid: `0 invoke send [[:send :x 2] [:send :y 3]]
		0 fail send [[:send :x 2] [:send :y 3]]
		1 invoke poll [[:poll]]
		1 ok poll [[:poll {:x [[0 2]]}]]`,
	valid: `0 invoke send [[:send :x 2] [:send :y 3]]
		0 info send [[:send :x 2] [:send :y 3]]
		1 invoke poll [[:poll]]
		1 ok poll [[:poll {:x [[0 2]]}]]`,
}, {
	name: "lost-write",
	invalid: `0 invoke send [[:send :x :a]]
		0 ok send [[:send :x [0 :a]]]
		1 invoke send [[:send :x :c]]
		1 info send [[:send :x :c]]
		2 invoke assign [:x] :seek-to-beginning? true
		2 ok assign [:x] :seek-to-beginning? true
		2 invoke poll [[:poll]]
		2 ok poll [[:poll {:x [[2 :c]]}]]`,
	valid: `0 invoke send [[:send :x :a]]
		0 ok send [[:send :x [0 :a]]]
		1 invoke send [[:send :x :c]]
		1 info send [[:send :x :c]]
		3 invoke poll [[:poll]]
		3 ok poll [[:poll {:x [[0 :a]]}]]
		2 invoke assign [:x] :seek-to-beginning? true
		2 ok assign [:x] :seek-to-beginning? true
		2 invoke poll [[:poll]]
		2 ok poll [[:poll {:x [[2 :c]]}]]`,
}, {
	name: "lost-write", // of an operation with unknown outcome, another record of which was read
	invalid: `0 invoke send [[:send :x :a] [:send :y :b]]
		0 info send [[:send :x :a] [:send :y [0 :b]]]
		1 invoke send [[:send :y :c]]
		1 info send [[:send :y :c]]
		2 invoke poll [[:poll]]
		2 ok poll [[:poll {:x [[0 :a]]}]]
		3 invoke assign [:y] :seek-to-beginning? true
		3 ok assign [:y] :seek-to-beginning? true
		3 invoke poll [[:poll]]
		3 ok poll [[:poll {:y [[1 :c]]}]]`,
	valid: `0 invoke send [[:send :x :a] [:send :y :b]]
		0 info send [[:send :x :a] [:send :y [0 :b]]]
		1 invoke send [[:send :y :c]]
		1 info send [[:send :y :c]]
		3 invoke assign [:y] :seek-to-beginning? true
		3 ok assign [:y] :seek-to-beginning? true
		3 invoke poll [[:poll]]
		3 ok poll [[:poll {:y [[1 :c]]}]]`,
}, {
	name:    "unseen",
	invalid: threeSends + seekToBeginning + "\n2 invoke poll [[:poll]]\n2 ok poll [[:poll {:x [[0 :a] [1 :b]]}]]",
	valid: threeSends + seekToBeginning +
		"\n2 invoke poll [[:poll]]\n2 ok poll [[:poll {:x [[0 :a] [1 :b] [3 :c]]}]]",
}, {
	name:    "poll-skip",
	invalid: threeSends + pollScript("[0 :a]", "[3 :c]"),
	valid:   threeSends + pollScript("[1 :b]", "[3 :c]"),
}, {
	name: "poll-skip", // valid after an assignment without the key
	invalid: threeSends + pollScript("[0 :a]") + "\n2 invoke assign [:x :y]\n2 ok assign [:x :y]" +
		pollScript("[3 :c]"),
	valid: threeSends + pollScript("[0 :a]") + "\n2 invoke assign [:y]\n2 ok assign [:y]" + pollScript("[3 :c]"),
}, {
	name:    "poll-skip", // valid while the consumer is subscribed
	invalid: threeSends + "\n2 invoke assign [:x]\n2 ok assign [:x]" + pollScript("[0 :a]", "[3 :c]"),
	valid:   threeSends + "\n2 invoke subscribe [:x]\n2 ok subscribe [:x]" + pollScript("[0 :a]", "[3 :c]"),
}, {
	name:    "poll-skip", // a failed operation does not move the consumer
	invalid: threeSends + pollScript("[0 :a]") + failedPollScript("[1 :b]") + pollScript("[3 :c]"),
	valid:   threeSends + pollScript("[0 :a]") + failedPollScript("[1 :b]") + pollScript("[1 :b]"),
}, {
	name:    "poll-skip", // valid after a logged rebalance, but not after a failed assignment
	invalid: threeSends + pollScript("[0 :a]") + "\n2 invoke assign [:y]\n2 fail assign [:y]" + pollScript("[3 :c]"),
	valid: threeSends + pollScript("[0 :a]") +
		"\n2 invoke poll [[:poll]]\n2 ok poll [[:poll {:x [[3 :c]]}]] :rebalance-log [{:keys [:x]}]",
}, {
	name:    "nonmonotonic-poll",
	invalid: threeSends + pollScript("[1 :b]", "[1 :b] [3 :c]"),
	valid:   threeSends + pollScript("[1 :b]", "[3 :c]"),
}, {
	name:    "int-poll-skip",
	invalid: threeSends + pollScript("[0 :a] [3 :c]"),
	valid:   threeSends + pollScript("[0 :a] [1 :b] [3 :c]"),
}, {
	name:    "int-poll-skip", // valid if a rebalance was logged
	invalid: threeSends + pollScript("[0 :a] [3 :c]"),
	valid: threeSends +
		"\n2 invoke poll [[:poll]]\n2 ok poll [[:poll {:x [[0 :a] [3 :c]]}]] :rebalance-log [{:keys [:x]}]",
}, {
	name:    "int-nonmonotonic-poll",
	invalid: threeSends + pollScript("[1 :b] [0 :a]"),
	valid:   threeSends + pollScript("[0 :a] [1 :b]"),
}, {
	name: "int-nonmonotonic-poll", // in two polls of one operation
	invalid: threeSends + `
		2 invoke txn [[:poll] [:poll]]
		2 ok txn [[:poll {:x [[0 :a] [1 :b]]}] [:poll {:x [[1 :b]]}]]`,
	valid: threeSends + `
		2 invoke txn [[:poll] [:poll]]
		2 ok txn [[:poll {:x [[0 :a] [1 :b]]}] [:poll {:x [[3 :c]]}]]`,
}, {
	name: "nonmonotonic-send", // of one process
	invalid: `0 invoke send [[:send :x :a]]
		0 ok send [[:send :x [1 :a]]]
		0 invoke send [[:send :x :b]]
		0 ok send [[:send :x [0 :b]]]`,
	valid: `0 invoke send [[:send :x :a]]
		0 ok send [[:send :x [0 :a]]]
		0 invoke send [[:send :x :b]]
		0 ok send [[:send :x [1 :b]]]`,
}, {
	name: "int-nonmonotonic-send",
	invalid: `0 invoke txn [[:send :x :a] [:send :x :b]]
		0 ok txn [[:send :x [1 :a]] [:send :x [0 :b]]]`,
	valid: `0 invoke txn [[:send :x :a] [:send :x :b]]
		0 ok txn [[:send :x [0 :a]] [:send :x [1 :b]]]`,
}, {
	name: "int-send-skip",
	invalid: `0 invoke txn [[:send :x :a] [:send :x :b]]
		1 invoke send [[:send :x :c]]
		1 ok send [[:send :x [1 :c]]]
		0 ok txn [[:send :x [0 :a]] [:send :x [2 :b]]]`,
	valid: `0 invoke txn [[:send :x :a] [:send :x :b]]
		1 invoke send [[:send :x :c]]
		1 ok send [[:send :x [3 :c]]]
		0 ok txn [[:send :x [0 :a]] [:send :x [2 :b]]]`,
}, {
	name: "precommitted-read",
	invalid: `0 invoke txn [[:send :x :a] [:poll]]
		0 ok txn [[:send :x [0 :a]] [:poll {:x [[0 :a]]}]]`,
	valid: `0 invoke txn [[:send :x :a] [:poll]]
		0 ok txn [[:send :x [0 :a]] [:poll {}]]`,
}, {
	name: "precommitted-read", // in an aborted transaction
	invalid: `0 invoke txn [[:send :x :a] [:poll]]
		0 fail txn [[:send :x [0 :a]] [:poll {:x [[0 :a]]}]]`,
	valid: `0 invoke txn [[:send :x :a] [:poll]]
		0 fail txn [[:send :x [0 :a]] [:poll {}]]`,
}, {
	name: "G0",
	invalid: `0 invoke send [[:send :x 1] [:send :y 1]]
		1 invoke send [[:send :x 2] [:send :y 2]]
		0 ok send [[:send :x [0 1]] [:send :y [1 1]]]
		1 ok send [[:send :x [1 2]] [:send :y [0 2]]]`,
	valid: `0 invoke send [[:send :x 1] [:send :y 1]]
		1 invoke send [[:send :x 2] [:send :y 2]]
		0 ok send [[:send :x [0 1]] [:send :y [0 1]]]
		1 ok send [[:send :x [1 2]] [:send :y [1 2]]]`,
}, {
	name: "G1c",
	invalid: `0 invoke txn [[:send :x 1] [:poll]]
		1 invoke txn [[:send :y 2] [:poll]]
		0 ok txn [[:send :x [0 1]] [:poll {:y [[0 2]]}]]
		1 ok txn [[:send :y [0 2]] [:poll {:x [[0 1]]}]]`,
	valid: `0 invoke txn [[:send :x 1] [:poll]]
		1 invoke txn [[:send :y 2] [:poll]]
		0 ok txn [[:send :x [0 1]] [:poll {:y [[0 2]]}]]
		1 ok txn [[:send :y [0 2]] [:poll {}]]`,
}, {
	name: "G1c-ww", jepsenName: "G1c, with ww-deps",
	invalid: `0 invoke txn [[:send :x 1] [:poll]]
		1 invoke txn [[:send :x 2] [:send :y 3]]
		1 ok txn [[:send :x [1 2]] [:send :y [0 3]]]
		0 ok txn [[:send :x [0 1]] [:poll {:y [[0 3]]}]]`,
	valid: `0 invoke txn [[:send :x 1] [:poll]]
		1 invoke txn [[:send :x 2] [:send :y 3]]
		1 ok txn [[:send :x [0 2]] [:send :y [0 3]]]
		0 ok txn [[:send :x [1 1]] [:poll {:y [[0 3]]}]]`,
}, {
	name: "G1c-realtime",
	invalid: `0 invoke txn [[:send :z 1] [:poll]]
		2 invoke txn [[:send :y 3] [:poll]]
		0 ok txn [[:send :z [0 1]] [:poll {:y [[0 3]]}]]
		1 invoke txn [[:send :x 2] [:send :x 4]]
		1 ok txn [[:send :x [0 2]] [:send :x [1 4]]]
		2 ok txn [[:send :y [0 3]] [:poll {:x [[0 2]]}]]`,
	valid: `0 invoke txn [[:send :z 1] [:poll]]
		2 invoke txn [[:send :y 3] [:poll]]
		1 invoke txn [[:send :x 2] [:send :x 4]]
		0 ok txn [[:send :z [0 1]] [:poll {:y [[0 3]]}]]
		1 ok txn [[:send :x [0 2]] [:send :x [1 4]]]
		2 ok txn [[:send :y [0 3]] [:poll {:x [[0 2]]}]]`,
}, {
	name: "phantom", jepsenName: "an exception",
	invalid: `0 invoke poll [[:poll]]
		0 ok poll [[:poll {7 [[0 5]]}]]
		1 invoke send [[:send 7 5]]
		1 ok send [[:send 7 [0 5]]]`,
	valid: `0 invoke poll [[:poll]]
		1 invoke send [[:send 7 5]]
		0 ok poll [[:poll {7 [[0 5]]}]]
		1 ok send [[:send 7 [0 5]]]`,
}, {
	name: "phantom", jepsenName: "an exception", // the value was sent to another key
	invalid: `0 invoke send [[:send 8 5]]
		0 ok send [[:send 8 [0 5]]]
		1 invoke poll [[:poll]]
		1 ok poll [[:poll {7 [[0 5]]}]]`,
	valid: `0 invoke send [[:send 8 5] [:send 7 5]]
		0 ok send [[:send 8 [0 5]] [:send 7 [0 5]]]
		1 invoke poll [[:poll]]
		1 ok poll [[:poll {7 [[0 5]]}]]`,
}, {
	name: "nonmonotonic-append", jepsenName: "G0-realtime",
	invalid: `0 invoke send [[:send 7 5]]
		0 ok send [[:send 7 [4 5]]]
		1 invoke send [[:send 7 6]]
		1 ok send [[:send 7 [3 6]]]`,
	valid: `0 invoke send [[:send 7 5]]
		1 invoke send [[:send 7 6]]
		0 ok send [[:send 7 [4 5]]]
		1 ok send [[:send 7 [3 6]]]`,
}}

// threeSends sends three records, with a gap between the second and the third.
const threeSends = `0 invoke send [[:send :x :a]]
	0 ok send [[:send :x [0 :a]]]
	0 invoke send [[:send :x :b]]
	0 ok send [[:send :x [1 :b]]]
	0 invoke send [[:send :x :c]]
	0 ok send [[:send :x [3 :c]]]`

const seekToBeginning = `
	2 invoke assign [:x] :seek-to-beginning? true
	2 ok assign [:x] :seek-to-beginning? true`

// pollScript returns polls of process 2, one for each argument.
func pollScript(each ...string) string {
	var b strings.Builder
	for _, records := range each {
		b.WriteString("\n2 invoke poll [[:poll]]\n2 ok poll [[:poll {:x [" + records + "]}]]")
	}
	return b.String()
}

func failedPollScript(records string) string {
	return "\n2 invoke txn [[:poll]]\n2 fail txn [[:poll {:x [" + records + "]}]]"
}

func TestSentMessagesCountWithoutAResponse(t *testing.T) {
	read := "\n1 invoke poll [[:poll]]\n1 ok poll [[:poll {7 [[0 5]]}]]"
	for name, lines := range map[string]string{
		"never answered":             "0 invoke send [[:send 7 5]]",
		"the process went on":        "0 invoke send [[:send 7 5]]\n0 invoke send [[:send 7 6]]\n0 ok send [[:send 7 [1 6]]]",
		"answered without its value": "0 invoke send [[:send 7 5]]\n0 info send nil",
	} {
		if r := Check(readJepsen(t, jepsenScript(lines+read)), JepsenOptions()); !r.Valid() {
			t.Errorf("%s: %v", name, r)
		}
	}
}

// TestASampleOfJepsensIsRead reads a sample that was written by hand after Jepsen's
// documentation. It contains every operation of the workload, and a nemesis.
func TestASampleOfJepsensIsRead(t *testing.T) {
	text, err := os.ReadFile("testdata/jepsen.edn")
	if err != nil {
		t.Fatal(err)
	}
	h := readJepsen(t, string(text))
	r := CheckWithPorcupine(h, JepsenOptions())
	if !r.Valid() {
		t.Errorf("%v\n%s", r, dump(h))
	}
	if s := r.Stats; s.Produces != 8 || s.Acked != 4 || s.Fetches != 8 || s.Records != 10 {
		t.Errorf("%+v\n%s", s, dump(h))
	}
	corrupted := readJepsen(t, strings.ReplaceAll(string(text), "[4 13]", "[4 14]"))
	if r := CheckWithPorcupine(corrupted, JepsenOptions()); r.Count("inconsistent-offsets") == 0 &&
		r.Count("phantom") == 0 {
		t.Error(r)
	}
}

func TestInvalidJepsenHistoriesNameTheLine(t *testing.T) {
	cases := map[string]string{
		"[:a]\n:b": "line 1: an operation must be a map",
		"{:type :invoke, :f :send, :value [[:send 1 2]], :process 0}\n{:type :good, :process 0}": "line 2: :type must be",
		"{:type :ok, :f :send, :value [[:sing 1 2]], :process 0}":                                "line 1: expected [:send",
		"{:type :ok, :f :send, :value [[:send 1 [2]]], :process 0}":                              "line 1: a record must be [offset value]",
		"{:type :ok, :f :send, :value [[:send 1 [:a 2]]], :process 0}":                           `line 1: "a" is not an offset`,
		"{:type :ok, :f :send, :value [[:send [] 2]], :process 0}":                               "line 1: a vector cannot be a key",
		"{:type :ok, :f :send, :value [[:send 1 {}]], :process 0}":                               "line 1: a map cannot be a value",
		"{:type :ok, :f :poll, :value [[:poll {1 [[nil 2]]}]], :process 0}":                      "line 1: 2@1 was polled without",
		"{:type :ok, :f :crash}":                       "line 1: the operation has no :process",
		"{:type :ok, :f :crash, :process 99999999999}": "line 1: process 99999999999",
		"\n{:type :ok, :f :poll, :value [[:poll {1":    "line 2: unexpected end of the text",
	}
	for text, want := range cases {
		if _, err := ReadJepsen(strings.NewReader(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

// FuzzReadJepsen checks that any text is either refused, or is a history that both checkers
// judge alike and that survives writing and reading.
func FuzzReadJepsen(f *testing.F) {
	text, err := os.ReadFile("testdata/jepsen.edn")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(text)
	for _, c := range jepsenCases {
		f.Add([]byte(jepsenScript(c.invalid)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		h, err := ReadJepsen(bytes.NewReader(data))
		if err != nil {
			return
		}
		if d := diffHistories(h, writeAndRead(t, h)); d != "" {
			t.Fatal(d)
		}
		r := CheckWithPorcupine(h, JepsenOptions())
		if r.Count("checkers-disagree") > 0 {
			t.Fatal(r)
		}
		if _, err := r.PorcupineViews(2); err != nil {
			t.Fatal(err)
		}
	})
}
