package world

import (
	"encoding/binary"
	"fmt"
	"strings"

	"odradek/node/env"
	"odradek/node/wire"
)

// formatEvent returns the text of an event or effect for one line of a trace.
func formatEvent(item any) string {
	switch x := item.(type) {
	case *env.Request:
		return fmt.Sprintf("Request conn %d %s, %d bytes", x.Conn, requestName(x.Frame), len(x.Frame))
	case *env.Reply:
		size := 0
		for _, p := range x.Parts {
			size += p.Size()
		}
		return fmt.Sprintf("Reply conn %d, %d bytes", x.Conn, size)
	case *env.Disk:
		return formatDisk(x)
	case *env.DiskDone:
		s := fmt.Sprintf("DiskDone %d %v n %d size %d", x.Op, x.Kind, x.N, x.Size)
		if x.Err != nil {
			s += " " + x.Err.Error()
		}
		return s
	case *env.Store:
		return fmt.Sprintf("Store %v %s off %d len %d", x.Kind, x.Key, x.Off, max(x.Len, len(x.Data)))
	case *env.StoreDone:
		return fmt.Sprintf("StoreDone %d bytes, %d names, error %v", len(x.Data), len(x.Names), x.Err)
	case env.Message:
		return fmt.Sprintf("Message from %d %T", x.From, x.Body)
	case env.Send:
		return fmt.Sprintf("Send to %d %T", x.To, x.Body)
	case env.Log:
		return "Log " + x.Text
	}
	return strings.TrimPrefix(fmt.Sprintf("%T%+v", item, item), "env.")
}

func formatDisk(d *env.Disk) string {
	s := fmt.Sprintf("Disk %d %v", d.Op, d.Kind)
	if d.Path != "" {
		s += " " + d.Path
	}
	if d.To != "" {
		s += " to " + d.To
	}
	if usesFile(d.Kind) {
		s += fmt.Sprintf(" file %d off %d len %d", d.File, d.Off, max(d.Len, len(d.Data)))
	}
	if d.After != 0 {
		s += fmt.Sprintf(" after %d", d.After)
	}
	return s
}

// requestName returns the API name and version of a request.
func requestName(frame []byte) string {
	if len(frame) < 8 {
		return "?"
	}
	key, version := int16(binary.BigEndian.Uint16(frame)), int16(binary.BigEndian.Uint16(frame[2:]))
	return fmt.Sprintf("%s v%d", wire.KeyName(key), version)
}
