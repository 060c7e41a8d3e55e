package recovery

import (
	"slices"

	"odradek/node/config"
	"odradek/node/quorum"
)

// ControllerAddresses returns host:port of all controllers that the configuration or a metadata log in use names.
// None of them may be running during a recovery.
func (r Request) ControllerAddresses() []string {
	all := slices.Clone(r.Config.BootstrapServers)
	for _, v := range r.Config.Voters {
		all = append(all, config.Listener{Host: v.Host, Port: v.Port}.Address())
	}
	for _, s := range append([]*Survey{r.Own}, r.Others...) {
		if c := s.current(); c != nil {
			for _, v := range c.Voters {
				for _, e := range v.Endpoints {
					all = append(all, address(e))
				}
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func address(e quorum.Endpoint) string {
	return config.Listener{Host: e.Host, Port: int(e.Port)}.Address()
}
