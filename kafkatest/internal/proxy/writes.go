package proxy

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// refusalCodes has the APIs with which an application writes or commits, each with an error that clients do not retry.
var refusalCodes = map[kmsg.Key]int16{
	kmsg.Produce:          kerr.UnknownServerError.Code,
	kmsg.OffsetCommit:     kerr.UnknownServerError.Code,
	kmsg.ShareAcknowledge: kerr.UnknownServerError.Code,
	kmsg.TxnOffsetCommit:  kerr.InvalidProducerEpoch.Code,
	kmsg.EndTxn:           kerr.InvalidProducerEpoch.Code,
}

// RefuseWrites lets all writes and commits fail until end is called. After that, the connections that were open are
// reset at their next write or commit, so that no request of a killed application is carried out late.
func (p *Proxy) RefuseWrites() (end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refusals++
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.refusals--
		p.generation++
	}
}

func (p *Proxy) writeState() (generation int, isRefusing bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.generation, p.refusals > 0
}

// refusal returns the error code that RefuseWrites gives a request, or an error that ends the connection.
func (s *session) refusal(api kmsg.Key) (code int16, _ error) {
	code, isWrite := refusalCodes[api]
	generation, isRefusing := s.proxy.writeState()
	switch {
	case isWrite && generation != s.generation:
		return 0, errIntercepted
	case isWrite && isRefusing:
		return code, nil
	}
	return 0, nil
}
