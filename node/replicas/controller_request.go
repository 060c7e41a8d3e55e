package replicas

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/message"
)

// SendToController sends a request that changes metadata to the active controller. done gets nil if
// there is no response.
func (s *Set) SendToController(req kmsg.Request, done func(kmsg.Response)) {
	machine.SendRequest(s.Machine, machine.ControllerIndex, 0, message.ForwardRequest{Req: req}, done)
}
