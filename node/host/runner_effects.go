package host

import (
	"cmp"

	"odradek/node/env"
)

// perform carries out an effect. It never waits.
func (r *runner) perform(e env.Effect) {
	switch e := e.(type) {
	case *env.Disk:
		r.disk.submit(e)
	case env.AbandonDir:
		r.host.abandon(e.Dir)
	case *env.Store:
		r.store(e)
	case env.Dial:
		r.dial(e)
	case *env.Reply:
		r.reply(e)
	case env.Pause:
		r.onConn(e.Conn, func(c *conn) { c.gate.pause(true) })
	case env.Resume:
		r.onConn(e.Conn, func(c *conn) { c.gate.pause(false) })
	case env.Holding:
		r.onConn(e.Conn, func(c *conn) { r.setHeld(c, e.Bytes) })
	case env.SetBudget:
		r.onConn(e.Conn, func(c *conn) { c.setBudget(e.Budget) })
	case env.CloseConn:
		r.cancelDial(e.Conn)
		r.onConn(e.Conn, func(c *conn) { c.finish(e.Reason) })
	case env.LimitConnections:
		r.host.rates.configure(e)
		r.host.nodeRates.configure(e)
	case env.WakeAt:
		r.wakeTimer.set(e.At)
	case env.Send:
		r.host.runners[e.To].mailbox.put(env.Message{From: r.index, Body: e.Body})
	case env.Log:
		r.log(e)
	case env.LogLevels:
		if w := r.host.cfg.Loggers; w != nil {
			w.SetLevels(e)
		}
	case env.ProbeResult:
		r.finishProbe(e)
	case env.SetCredentials:
		r.host.cfg.Security.Users.Set(e)
	case env.SetDynamicConfigs:
		if r.host.cfg.Security.SetDynamicConfigs(e.Values) {
			r.host.closeControllerConns()
		}
	case env.Ready:
		r.host.ready()
	case env.Stopped:
		r.host.stopped(e.Err)
	}
}

// setHeld carries out env.Holding.
func (r *runner) setHeld(c *conn, bytes int) {
	c.addMemory(bytes-c.heldBytes, 0)
	c.heldBytes = bytes
	if c.closeTimer != nil {
		r.ended = append(r.ended, c)
	}
}

// log writes a message of the machine.
func (r *runner) log(e env.Log) {
	if r.host.cfg.Loggers == nil {
		r.host.cfg.Log(e.Level, e.Text)
		return
	}
	own := env.ServerLogger
	if r.index == 0 {
		own = env.ControllerLogger
	}
	e.Logger = cmp.Or(e.Logger, own)
	r.host.cfg.Loggers.Write(e)
}

// onConn calls do with a connection, unless it is closed.
func (r *runner) onConn(id env.ConnID, do func(*conn)) {
	if c := r.conns[id]; c != nil {
		do(c)
	}
}

// reply queues a reply. It keeps the files open from which it sends ranges. If one of them is not
// open, the connection is closed.
func (r *runner) reply(e *env.Reply) {
	if !r.host.hasLateCalls() {
		r.host.buffers.put(e.Frame)
	}
	c := r.conns[e.Conn]
	if c == nil {
		return
	}
	o := queuedReply{parts: e.Parts}
	for _, p := range e.Parts {
		o.size += p.Size()
		if p.Len <= 0 {
			o.memory += len(p.Bytes)
			continue
		}
		f := r.host.pin(p.File)
		if f == nil {
			o.unpin()
			c.finish("a response refers to a file that is not open")
			return
		}
		o.files = append(o.files, f)
	}
	c.send(o)
}
