package env

// Probe is an event: the world requests a report for monitoring. The machine emits one ProbeResult with the
// same ID, in this step or a later one.
type Probe struct {
	ID   uint64
	Kind ProbeKind
}

// ProbeKind says what a Probe requests.
type ProbeKind uint8

// Kinds of probes, with the bodies of their results.
const (
	ReadinessProbe ProbeKind = iota // only for machine 0: nil, or an error that says why the node is not ready
	MetricsProbe                    // the samples of the machine's metrics
)

// ProbeResult is an effect: the response to a Probe. The world owns the body.
type ProbeResult struct {
	ID   uint64
	Body any
}

func (Probe) event()        {}
func (ProbeResult) effect() {}
