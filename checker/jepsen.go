package checker

import (
	"errors"
	"fmt"
	"io"

	"odradek/checker/edn"
)

// ReadJepsen reads a history of Jepsen's workload for Kafka (jepsen.tests.kafka, also used by
// Maelstrom). It is a sequence of maps, or one vector of them.
//
//	{:type :invoke, :f :send, :value [[:send 11 641]], :time 28015, :process 379}
//	{:type :ok, :f :send, :value [[:send 11 [537 641]]], :time 28016, :process 379}
//	{:type :invoke, :f :txn, :value [[:poll] [:send 5 9]], :time 28017, :process 2}
//	{:type :ok, :f :txn, :value [[:poll {11 [[537 641]]}] [:send 5 [0 9]]], :time 28018, :process 2}
//
// They are translated as follows:
//   - Key 11 is the partition key-11. The value 641 sent to it is named 641@11, because values are
//     unique only within their key.
//   - An operation with several sends and polls is a transaction. All records that it polls from
//     one key are one fetch.
//   - Operations whose process is not a number (the nemesis) become annotations. Others are ignored if they neither
//     send nor poll, such as :crash and :debug-topic-partitions.
//   - After :assign and :subscribe a consumer keeps its position in the keys that it had before.
//     While it is subscribed, and where a rebalance was logged, it may continue anywhere.
//
// If any process seeks to the beginning, as in the last phase of the workload, the history gets
// an annotation FinalRead at its start. As in Jepsen, each acknowledged record must then be polled at
// some time.
func ReadJepsen(in io.Reader) (*History, error) {
	j := jepsenReader{history: NewHistory(), processes: map[int32]*jepsenProcess{}}
	r := edn.NewReader(in)
	for {
		form, err := r.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, err
		}
		if err := j.addForm(form); err != nil {
			return nil, fmt.Errorf("line %d: %w", r.Line(), err)
		}
	}
	j.finish()
	return j.history, nil
}

// JepsenOptions returns the options for a history of ReadJepsen: its logs have transaction
// markers, and anomalies that Kafka's transactions permit are allowed.
func JepsenOptions() Options {
	return Options{HasTxnMarkers: func(string) bool { return true }, Allow: AllowedByKafka()}
}

// AllowedByKafka returns the anomalies that Kafka's transactions do not exclude. The README
// explains why.
func AllowedByKafka() []string { return []string{"int-send-skip", "G0", "G1c-ww", "G-single", "G2"} }

// jepsenReader translates Jepsen's operations.
type jepsenReader struct {
	history      *History
	processes    map[int32]*jepsenProcess
	lastTime     int64
	firstTime    int64
	txnCount     int64
	hasFinalRead bool // a process sought to the beginning
	hasOps       bool // there was an operation

	op        jepsenOp
	microOps  jepsenMicroOps
	valueName []byte // buffer for names of values
}

// jepsenProcess is the state of one client and its consumer.
type jepsenProcess struct {
	hasPending   bool // it is waiting for the response to an operation
	invoked      int64
	pendingSends []jepsenSend   // sends of that operation
	hasPosition  map[int32]bool // partitions in which its consumer has a position to continue from
	subscribed   bool
}

// jepsenOp holds the fields of one map.
type jepsenOp struct {
	kind, function string
	process        int32
	time           int64
	value          edn.Value
	rebalances     edn.Value
	reason         string
	action         string // the :f of an operation that is not among jepsenFunctions
	toBeginning    bool
	hasValue       bool
	hasProcess     bool
	hasLog         bool
	isClient       bool // the process is a client, not the nemesis
}

var errNotAMap = errors.New("an operation must be a map")

func (j *jepsenReader) addForm(form edn.Value) error {
	if form.Kind() != edn.Map {
		return errNotAMap
	}
	if err := j.parse(form); err != nil {
		return err
	}
	if !j.op.isClient {
		j.history.Annotate(j.op.time, Fault, j.op.action)
		return nil
	}
	if !j.hasOps {
		j.hasOps, j.firstTime = true, j.op.time
	}
	p := j.processes[j.op.process]
	if p == nil {
		p = &jepsenProcess{hasPosition: map[int32]bool{}}
		j.processes[j.op.process] = p
	}
	switch j.op.function {
	case "send", "poll", "txn":
		return j.addSendsAndPolls(p)
	case "assign", "subscribe":
		return j.changeAssignment(p)
	}
	return nil
}

// parse reads the fields of a map into jepsenReader.op. Times are in nanoseconds; without them
// operations are numbered.
func (j *jepsenReader) parse(form edn.Value) error {
	op := &j.op
	*op = jepsenOp{time: j.lastTime + 1}
	for key, value := range form.Pairs() {
		if key.Kind() != edn.Keyword {
			continue
		}
		switch string(key.Text()) {
		case "type":
			op.kind = keywordAmong(value, jepsenTypes)
		case "f":
			op.function = keywordAmong(value, jepsenFunctions)
			if op.function == "" && value.Kind() == edn.Keyword {
				op.action = string(value.Text())
			}
		case "process":
			op.hasProcess, op.isClient = true, value.Kind() == edn.Int
			op.process = int32(value.Int())
			if int64(op.process) != value.Int() {
				return fmt.Errorf("process %d is too large", value.Int())
			}
		case "time":
			if value.Kind() == edn.Int {
				op.time = value.Int()
			}
		case "value":
			op.value, op.hasValue = value, value.Kind() == edn.Vector || value.Kind() == edn.List
		case "rebalance-log":
			op.rebalances, op.hasLog = value, true
		case "seek-to-beginning?":
			op.toBeginning = value.Kind() == edn.Bool && value.Int() == 1
		case "error":
			op.reason = reasonOf(value)
		}
	}
	switch {
	case !op.hasProcess:
		return errors.New("the operation has no :process")
	case op.isClient && op.kind == "":
		return errors.New(":type must be :invoke, :ok, :fail or :info")
	}
	j.lastTime = op.time
	return nil
}

var (
	jepsenTypes     = []string{"invoke", "ok", "fail", "info"}
	jepsenFunctions = []string{"send", "poll", "txn", "assign", "subscribe"}
)

// keywordAmong returns the element of names that a keyword equals, or "".
func keywordAmong(v edn.Value, names []string) string {
	for _, w := range names {
		if v.IsKeyword(w) {
			return w
		}
	}
	return ""
}

// reasonOf returns the first word of an error. The rest may be different each time.
func reasonOf(v edn.Value) string {
	for item := range v.Items() {
		return reasonOf(item)
	}
	return string(v.Text())
}

// changeAssignment handles :assign and :subscribe, which change the partitions that a consumer
// reads.
func (j *jepsenReader) changeAssignment(p *jepsenProcess) error {
	if j.op.kind == "invoke" || j.op.kind == "fail" {
		return nil
	}
	kept := map[int32]bool{}
	if j.op.hasValue && !j.op.toBeginning {
		for key := range j.op.value.Items() {
			tp, err := j.partitionOf(key)
			if err != nil {
				return err
			}
			kept[tp] = p.hasPosition[tp]
		}
	}
	j.hasFinalRead = j.hasFinalRead || j.op.toBeginning
	p.hasPosition, p.subscribed = kept, j.op.function == "subscribe"
	return nil
}

// finish adds the operations that never got a response, and the final annotation.
func (j *jepsenReader) finish() {
	for _, process := range sortedProcesses(j.processes) {
		if p := j.processes[process]; p.hasPending {
			j.op.process = process
			j.recordUnanswered(p)
		}
	}
	if j.hasFinalRead {
		j.history.Annotate(j.firstTime, FinalRead, "each acknowledged record must have been polled")
	}
}
