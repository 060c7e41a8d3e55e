package wire

import "fmt"

// CheckPeerRequest returns an error if another node would close the connection after reading a request, because it
// exceeds DefaultFrameLimits or DefaultLimits. request has its size prefix.
//
// A request that one node has accepted from a client can exceed them at the next: the limit for memory depends
// on the size, which changes when the request is encoded again.
func CheckPeerRequest(request []byte) error {
	frame := request[sizePrefixLen:]
	if len(frame) > DefaultFrameLimits.Other {
		return fmt.Errorf("%d bytes, and the limit is %d", len(frame), DefaultFrameLimits.Other)
	}
	return checkDecodable(frame)
}

// checkDecodable checks a frame without decoding its body, and the frame in it if it is a ForwardedRequest.
func checkDecodable(frame []byte) error {
	listener := OnBroker
	if APIForKey(FrameKey(frame)).availableOn(OnController) {
		listener = OnController
	}
	h, body, err := listener.parseHeader(frame, nil)
	if err != nil {
		return err
	}
	req := NewRequest(h.Key)
	req.SetVersion(h.Version)
	forwarded, isForwarded := req.(*ForwardedRequest)
	if !isForwarded {
		return checkBody(req, body, DefaultLimits.budgetFor(frame))
	}
	if err := forwarded.ReadFrom(body); err != nil {
		return err
	}
	return checkDecodable(forwarded.Frame)
}

// MemoryOf returns an upper bound for the bytes of a frame and of the request that it decodes to.
func (l Limits) MemoryOf(frameLen int) int {
	n := int64(frameLen)
	return int(n + min(l.Max, l.Base+l.PerByte*n, firstTagSize+nextTagSize*n))
}
