package host

import "testing"

func TestInvalidRequestsCannotFillTheLog(t *testing.T) {
	n := startNode(t, Config{}, lifecycle(echo))
	for range 150 {
		c := n.dial(t)
		if _, err := c.Write([]byte{0xff, 0, 0, 0}); err != nil {
			t.Fatal(err)
		}
		c.expectEnd()
	}
	if err := n.stop(); err != nil || len(n.lines) == 0 || len(n.lines) >= 150 {
		t.Errorf("%d lines, %v", len(n.lines), err)
	}
}
