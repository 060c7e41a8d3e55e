package conformance

import (
	"encoding/hex"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// scriptResponse is the response to a request, or its absence.
type scriptResponse struct {
	resp  kmsg.Response // nil if the script contains the bytes of the request, or if there was no response
	lines []string      // the response in the form of scripts
}

// formatResponse decodes and normalizes a response.
func (n *normalizer) formatResponse(c encodedRequest, response []byte, closed bool) (scriptResponse, error) {
	switch {
	case closed:
		return scriptResponse{lines: []string{"closed"}}, nil
	case c.noResponse:
		return scriptResponse{lines: []string{"nothing"}}, nil
	case c.req == nil:
		return scriptResponse{lines: []string{"hex " + hex.EncodeToString(response)}}, nil
	}
	resp, err := decodeResponse(c.req, response)
	if err != nil {
		return scriptResponse{}, err
	}
	shown := responseFields(resp)
	return scriptResponse{resp, printLines(n.normalize(kmsg.NameForKey(c.req.Key()), shown))}, nil
}

// decodeResponse decodes a response. If the client requested a version of ApiVersions that does
// not exist, the response has version 0.
func decodeResponse(req kmsg.Request, response []byte) (kmsg.Response, error) {
	resp := req.ResponseKind()
	if req.Key() == apiVersionsKey && req.GetVersion() > req.MaxVersion() {
		resp.SetVersion(0)
	}
	body, err := responseBody(response, resp)
	if err != nil {
		return nil, err
	}
	if err := resp.ReadFrom(body); err != nil {
		return nil, fmt.Errorf("response cannot be decoded: %w (%x)", err, body)
	}
	if n := len(resp.AppendTo(nil)); n != len(body) {
		return nil, fmt.Errorf("response has %d bytes, its fields take %d (%x)", len(body), n, body)
	}
	return resp, nil
}
