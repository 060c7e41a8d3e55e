package endpoint

import (
	"bytes"
	"net/http"
	"slices"
	"sync"
	"time"
)

// maxUnread is the number of responses with metrics that may wait for their clients. Each has all series.
const maxUnread = 4

// scrapes renders one response at a time into memory, and then sends it. If too many are unread, it gives up the
// oldest. If it refused new requests instead, clients that never read would keep Prometheus from getting any.
type scrapes struct {
	render    http.Handler
	rendering chan struct{} // full while a response is rendered

	mu     sync.Mutex
	unread []*http.ResponseController // the oldest first
}

func newScrapes(render http.Handler) *scrapes {
	return &scrapes{render: render, rendering: make(chan struct{}, 1)}
}

func (s *scrapes) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	response := &bufferedResponse{header: w.Header(), status: http.StatusOK}
	if !s.renderInTurn(response, req) {
		return
	}
	control := http.NewResponseController(w)
	s.add(control)
	defer s.remove(control)
	w.WriteHeader(response.status)
	_, _ = response.WriteTo(w) // after an error the server closes the connection
}

// renderInTurn reports false if the client has disconnected before its turn.
func (s *scrapes) renderInTurn(w http.ResponseWriter, req *http.Request) bool {
	select {
	case s.rendering <- struct{}{}:
	case <-req.Context().Done():
		return false
	}
	defer func() { <-s.rendering }()
	s.render.ServeHTTP(w, req)
	return true
}

func (s *scrapes) add(c *http.ResponseController) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unread = append(s.unread, c)
	if len(s.unread) > maxUnread {
		_ = s.unread[0].SetWriteDeadline(time.Now()) // its connection may be closed already
		s.unread = slices.Delete(s.unread, 0, 1)
	}
}

func (s *scrapes) remove(c *http.ResponseController) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unread = slices.DeleteFunc(s.unread, func(other *http.ResponseController) bool { return other == c })
}

// bufferedResponse is an http.ResponseWriter that keeps the response.
type bufferedResponse struct {
	bytes.Buffer
	header http.Header
	status int
}

func (r *bufferedResponse) Header() http.Header { return r.header }

func (r *bufferedResponse) WriteHeader(status int) { r.status = status }
