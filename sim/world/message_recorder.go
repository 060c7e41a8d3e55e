package world

import (
	"encoding/binary"
	"slices"
	"time"

	"odradek/faults"
)

// Recorder gets all messages between nodes, and between clients and nodes. It is optional and
// costs nothing if there is none.
type Recorder interface {
	RecordMessage(Message)
	RecordFault(faults.Fault) // called when the fault happens
}

// Message is a frame that was sent from one side to another.
type Message struct {
	From, To      int           // faults.Clients, or node indexes
	Sent, Arrived time.Duration // virtual time; Arrived is -1 if the frame was lost
	Frame         []byte        // without its length prefix
	RequestKey    int32         // if the frame is a response: the API key of its request; otherwise -1
}

// sentFrames remembers when the frames in flight in one direction of a connection were sent, and which
// requests have no response yet.
type sentFrames struct {
	sendTimes   []time.Duration // of the frames in flight
	requestKeys map[int32]int16 // API keys of requests sent in this direction, by correlation id
}

// recordSend notes that a frame is sent now.
func (l *pipe) recordSend() {
	if l.w.Recorder != nil {
		l.sentFrames.sendTimes = append(l.sentFrames.sendTimes, l.w.now)
	}
}

// recordArrival reports a complete frame to the Recorder. request means that the frame is a
// request, because its sender has dialed the connection. back is the pipe in the other
// direction.
func (l *pipe) recordArrival(frame []byte, request bool, back *pipe) {
	if l.w.Recorder == nil || len(l.sentFrames.sendTimes) == 0 || len(frame) < 8 {
		return
	}
	m := Message{
		From:       l.from,
		To:         l.to,
		Sent:       l.sentFrames.sendTimes[0],
		Arrived:    l.w.now,
		Frame:      slices.Clone(frame),
		RequestKey: -1,
	}
	l.sentFrames.sendTimes = l.sentFrames.sendTimes[1:]
	if request {
		l.sentFrames.addRequest(int32(binary.BigEndian.Uint32(frame[4:])), int16(binary.BigEndian.Uint16(frame)))
	} else if key, known := back.sentFrames.requestKeys[int32(binary.BigEndian.Uint32(frame))]; known {
		m.RequestKey = int32(key)
		delete(back.sentFrames.requestKeys, int32(binary.BigEndian.Uint32(frame)))
	}
	l.w.Recorder.RecordMessage(m)
}

// recordLost reports the frames that were in flight when the connection ended.
func (l *pipe) recordLost() {
	if l == nil || l.w.Recorder == nil {
		return
	}
	for _, at := range l.sentFrames.sendTimes {
		l.w.Recorder.RecordMessage(Message{From: l.from, To: l.to, Sent: at, Arrived: -1, RequestKey: -1})
	}
	l.sentFrames.sendTimes = nil
}

// addRequest remembers the API key of a request until its response.
func (r *sentFrames) addRequest(correlation int32, key int16) {
	if r.requestKeys == nil {
		r.requestKeys = map[int32]int16{}
	}
	r.requestKeys[correlation] = key
}
