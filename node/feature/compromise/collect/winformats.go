package collect

import (
	"bytes"
	"encoding/binary"
	"encoding/xml"
	"fmt"
	"io"
	"net/netip"
	"regexp"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/strutil"
	"fengsui/node/feature/compromise/evidencefile"
)

// This file decodes the data of Windows, on any system, so that it can be tested everywhere.

// These are the types of registry values that hold text.
const (
	registryString       = 1
	registryExpandString = 2
	registryStrings      = 7
)

// decodeRegistryText returns the text of a registry value. It keeps what follows a zero, which Regedit does not show.
func decodeRegistryText(valueType uint32, data []byte) (string, error) {
	if valueType != registryString && valueType != registryExpandString && valueType != registryStrings {
		return "", fmt.Errorf("it holds no text, but %d bytes of type %d", len(data), valueType)
	}
	return strings.TrimSpace(strings.ReplaceAll(strutil.DecodeUTF16LE(data), "\x00", " ")), nil
}

// parseTask returns an item for each program that the XML of a scheduled task starts.
func parseTask(content []byte) ([]evidencefile.Item, error) {
	var definition struct {
		XMLName xml.Name `xml:"Task"`
		User    string   `xml:"Principals>Principal>UserId"`
		Group   string   `xml:"Principals>Principal>GroupId"`
		Enabled string   `xml:"Settings>Enabled"`
		Actions []struct {
			Command, Arguments string
		} `xml:"Actions>Exec"`
	}
	decoder := xml.NewDecoder(bytes.NewReader(usertext.PlainText(content)))
	// The text is UTF-8 by now, whatever it declares.
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	if err := decoder.Decode(&definition); err != nil {
		return nil, fmt.Errorf("it is no definition of a task: %w", err)
	}
	var items []evidencefile.Item
	for _, action := range definition.Actions {
		program := strings.Trim(strings.TrimSpace(action.Command), `"`)
		item := evidencefile.Item{Kind: evidencefile.Task, Program: program, Account: definition.User + definition.Group}
		if strings.Contains(program, " ") {
			program = `"` + program + `"`
		}
		item.Command = strings.TrimSpace(program + " " + action.Arguments)
		item.IsDisabled = strings.TrimSpace(definition.Enabled) == "false"
		items = append(items, item)
	}
	return items, nil
}

// programInCommand matches the file at the start of a command. Windows finds one with spaces even without quotes.
var programInCommand = regexp.MustCompile(`(?i)^\s*(?:"([^"]+)"|(.+?\.(?:exe|dll|sys|bat|cmd|vbs|ps1))(?:[\s,]|$))`)

// findProgram returns the file that a command of Windows starts, or "".
func findProgram(command string) string {
	if match := programInCommand.FindStringSubmatch(command); match != nil {
		return match[1] + match[2]
	}
	return ""
}

// tcpRowLayout holds the offsets in a row of MIB_TCPTABLE_OWNER_PID or MIB_TCP6TABLE_OWNER_PID.
type tcpRowLayout struct {
	size, addressBytes                          int
	state, local, localPort, remote, remotePort int
	pid                                         int
}

var (
	tcp4Row = tcpRowLayout{size: 24, addressBytes: 4, state: 0, local: 4, localPort: 8, remote: 12, remotePort: 16, pid: 20}
	tcp6Row = tcpRowLayout{size: 56, addressBytes: 16, state: 48, local: 0, localPort: 20, remote: 24, remotePort: 44, pid: 52}
)

// parseTCPTable returns the sockets that listen, connect or are connected. Their owners have only a PID.
func parseTCPTable(table []byte, layout tcpRowLayout) (sockets []socket) {
	const listening, synSent, established = 2, 3, 5
	if len(table) < 4 {
		return nil
	}
	count := int(binary.LittleEndian.Uint32(table))
	for rows := table[4:]; count > 0 && len(rows) >= layout.size; rows, count = rows[layout.size:], count-1 {
		readEnd := func(addressAt, portAt int) netip.AddrPort {
			address, _ := netip.AddrFromSlice(rows[addressAt:][:layout.addressBytes]) // 4 or 16 bytes
			return netip.AddrPortFrom(address.Unmap(), binary.BigEndian.Uint16(rows[portAt:]))
		}
		state := binary.LittleEndian.Uint32(rows[layout.state:])
		if state == listening || state == synSent || state == established {
			sockets = append(sockets, socket{
				local:       readEnd(layout.local, layout.localPort),
				remote:      readEnd(layout.remote, layout.remotePort),
				isListening: state == listening,
				owner:       evidencefile.Item{PID: binary.LittleEndian.Uint32(rows[layout.pid:])},
			})
		}
	}
	return sockets
}
