package maelstrom

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

// testNode is a node with its input and output connected to the test.
type testNode struct {
	t    *testing.T
	in   *io.PipeWriter
	out  *bufio.Scanner
	done chan error
}

// startTestNode starts a node with the handlers echo, hang, and ready, which calls Node.Ready.
func startTestNode(t *testing.T) *testNode {
	t.Cleanup(func() { goleak.VerifyNone(t) })
	return newTestNode(t)
}

func newTestNode(t *testing.T) *testNode {
	inR, inW := io.Pipe()
	outR, outW := io.Pipe()
	s := &testNode{t: t, in: inW, out: bufio.NewScanner(outR), done: make(chan error, 1)}
	go func() {
		n, err := Join(inR, outW, DefaultAckTimeout, func(string) {})
		if err == nil {
			err = n.Serve(context.Background(),
				map[string]Handler{"echo": echo, "hang": func(ctx context.Context, _ json.RawMessage) (any, error) {
					<-ctx.Done()
					return nil, errors.New("the end")
				}, "ready": func(context.Context, json.RawMessage) (any, error) {
					n.Ready()
					return nil, nil
				}})
		}
		_ = outW.Close()
		s.done <- err
	}()
	return s
}

// join initializes the node and waits for the reply.
func (s *testNode) join() {
	s.t.Helper()
	s.send(initMessage)
	s.send(readyMessage)
	s.expectReply(`"init_ok"`)
}

// send writes a line to the node.
func (s *testNode) send(line string) {
	if _, err := io.WriteString(s.in, line+"\n"); err != nil {
		s.t.Fatal(err)
	}
}

func (s *testNode) expectReply(want string) {
	s.t.Helper()
	if !s.out.Scan() {
		s.t.Fatalf("nothing where %s belongs", want)
	}
	m, _, err := decode(s.out.Bytes())
	if err != nil || m.Src != "n1" || !strings.Contains(string(m.Body), want) {
		s.t.Fatalf("%s (%v) where %s belongs", s.out.Text(), err, want)
	}
}

// closeInput closes the input and returns the error with which the node ended.
func (s *testNode) closeInput() error {
	_ = s.in.Close()
	for s.out.Scan() {
	}
	select {
	case err := <-s.done:
		return err
	case <-time.After(10 * time.Second):
		s.t.Fatal("the node hangs")
		return nil
	}
}

const (
	initMessage  = `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2"]}}`
	readyMessage = `{"src":"c0","dest":"n1","body":{"type":"ready"}}`
	echoMessage  = `{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":%d,"echo":1}}`
)

func TestInitIsAcknowledgedWhenTheNodeIsReady(t *testing.T) {
	s := startTestNode(t)
	s.send(initMessage)
	s.send(fmt.Sprintf(echoMessage, 2))
	s.expectReply(`"in_reply_to":2`)
	s.send(readyMessage)
	s.expectReply(`"init_ok"`)
	if err := s.closeInput(); err != nil {
		t.Fatal(err)
	}
}

func TestAClientThatHasGivenUpGetsNoReply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestNode(t)
		s.join()
		for id := range 2 { // the second reply waits until the first one is read
			s.send(fmt.Sprintf(echoMessage, id))
			synctest.Wait()
		}
		time.Sleep(5 * time.Second) // in the time of the test
		s.expectReply(`"in_reply_to":0`)
		s.send(fmt.Sprintf(echoMessage, 2))
		s.expectReply(`"in_reply_to":2`)
		if err := s.closeInput(); err != nil {
			t.Fatal(err)
		}
	})
}

func TestInitIsNotAcknowledgedTooLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestNode(t)
		s.send(initMessage)
		synctest.Wait()
		time.Sleep(10 * time.Second) // in the time of the test
		s.send(readyMessage)
		synctest.Wait()
		s.send(fmt.Sprintf(echoMessage, 2))
		s.expectReply(`"in_reply_to":2`)
		if err := s.closeInput(); err != nil {
			t.Fatal(err)
		}
	})
}

func TestInvalidMessagesGetAnError(t *testing.T) {
	s := startTestNode(t)
	s.join()
	for _, line := range []string{
		"", "garbage", "{}", "[1,2", `{"src":"c1","dest":"n1"}`, `{"src":"c1","dest":"n1","body":7}`, "\xff\x00",
		`{"src":"n2","dest":"n1","body":{"type":"stream","id":"seven"}}`,
		`{"src":"c7","dest":"n1","body":{"type":"stream","id":7,"seq":1,"open":"9092","dialer":true}}`,
		`{"src":"c1","dest":"n1","body":{"type":"no_answer_is_wanted"}}`,
		`{"src":"c1","dest":"n1","body":{"type":"error","in_reply_to":3,"msg_id":4}}`,
	} {
		s.send(line)
	}
	s.send(`{"src":"c1","dest":"n1","body":{"type":"generate","msg_id":5}}`)
	s.expectReply(`"code":10,"in_reply_to":5`)
	s.send(`{"src":"c1","dest":"n1","body":{"type":{},"msg_id":6}}`)
	s.expectReply(`"code":12,"in_reply_to":6`)
	s.send(`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":7,"echo":[1,"two",null]}}`)
	s.expectReply(`"echo":[1,"two",null]`)
	if err := s.closeInput(); err != nil {
		t.Fatal(err)
	}
}

func TestNodeServesNoRequestBeforeInit(t *testing.T) {
	s := startTestNode(t)
	s.send(`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1,"echo":1}}`)
	s.expectReply(`"code":11`)
	s.send(`{"src":"c1","dest":"n1","body":{"type":"init","msg_id":2,"node_id":"n1","node_ids":["n2"]}}`)
	s.expectReply(`"code":12`)
	s.send(`{"src":"n2","dest":"n1","body":{"type":"stream","id":9,"seq":1,"open":"9092","dialer":true}}`)
	s.expectReply(`"id":9,"reset":true`)
	if err := s.closeInput(); !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
}

func TestAClosedInputEndsRequestsThatAreUnderWay(t *testing.T) {
	s := startTestNode(t)
	s.join()
	s.send(`{"src":"c1","dest":"n1","body":{"type":"hang","msg_id":2}}`)
	if err := s.closeInput(); err != nil {
		t.Fatal(err)
	}
}

func TestOnlyDefiniteErrorsAreReportedAsDefinite(t *testing.T) {
	for code := range Code(40) {
		want := code == 1 || (code >= 10 && code <= 12) || code == 14 || (code >= 20 && code <= 22) || code == 30
		if code.Definite() != want {
			t.Errorf("error %d: definite is %v", code, code.Definite())
		}
	}
}
