package conformance

import "fmt"

// pendingRequest is a request whose response has not been read yet. Some responses depend on
// other connections: JoinGroup, for example, is answered when all members have joined.
type pendingRequest struct {
	request encodedRequest
	conn    connName
}

// sendLater sends the request after @later, without reading the response.
func (p *player) sendLater(c encodedRequest) error {
	name := p.laterName
	p.laterName = ""
	conn, err := p.conn()
	if err != nil {
		return err
	}
	p.pending[name] = pendingRequest{c, connName{p.node, p.connName}}
	_, _, err = conn.RoundTrip(c.frame, false)
	return err
}

// awaitResponse reads the response to a request sent with @later. Responses on one connection
// must be awaited in the order of the requests.
func (p *player) awaitResponse(e *entry) error {
	f, ok := p.pending[e.arg]
	conn, canWait := p.conns[f.conn].(Receiver)
	if !ok || !canWait {
		return fmt.Errorf("no request is pending as %q", e.arg)
	}
	delete(p.pending, e.arg)
	response, closed, err := conn.Receive()
	out, err := p.handleResponse(f, response, closed, err)
	if err != nil {
		return err
	}
	p.lastResponse = out.resp
	p.onResponse(e, out.lines)
	return nil
}
