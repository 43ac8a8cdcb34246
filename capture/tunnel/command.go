package tunnel

import (
	"bytes"

	"fengsui/capture/flow"
)

const (
	maxCommandLine = 200
	minCommands    = 2
)

// shellCommands are the programs with which an intruder usually begins to look around. The map is read-only.
var shellCommands = map[string]bool{
	"cat": true, "curl": true, "dir": true, "find": true, "hostname": true, "id": true, "ifconfig": true, "ip": true,
	"ipconfig": true, "ls": true, "net": true, "netstat": true, "ps": true, "pwd": true, "sudo": true, "systeminfo": true,
	"tasklist": true, "uname": true, "wget": true, "whoami": true,
}

// commandState detects a remote shell that shows no prompt. It counts the well-known shell commands that one side sends
// and the other side answers.
type commandState struct {
	awaitsOutput bool           // the previous packet was a command
	answered     uint8          // number of commands that were followed by output
	sender       flow.Direction // direction in which the commands are sent
}

// add examines a packet's data, and reports whether at least minCommands commands have been answered. A command must
// follow a pause, which distinguishes it from a terminal's echo of typed text. knowsRoles means that the start of the
// flow was seen, so it is certain which side is the client.
func (c *commandState) add(dir flow.Direction, data []byte, followsPause, knowsRoles bool) bool {
	// Legitimate consoles, such as Telnet servers, also take commands from their clients. If the sender may be such a
	// client, a command does not count if it ends in CR LF or if it is echoed, because both are typical of consoles.
	mayBeConsole := func(sender flow.Direction) bool { return sender == flow.ToServer || !knowsRoles }
	if c.awaitsOutput && dir != c.sender {
		c.awaitsOutput = false
		// This is the reply to a command. If its first line is itself a command, it is taken to be an echo.
		if !mayBeConsole(c.sender) || !isCommandLine(data[:bytes.IndexByte(data, '\n')+1]) {
			increment(&c.answered)
		}
		return c.answered >= minCommands
	}
	c.awaitsOutput = followsPause && isCommandLine(data) && (!mayBeConsole(dir) || !bytes.HasSuffix(data, []byte("\r\n")))
	// A command from the other side restarts the count.
	if c.awaitsOutput && dir != c.sender {
		c.sender = dir
		c.answered = 0
	}
	return false
}

// isCommandLine reports whether data is exactly one short line that begins with one of shellCommands.
func isCommandLine(data []byte) bool {
	if len(data) == 0 || len(data) > maxCommandLine || bytes.IndexByte(data, '\n') != len(data)-1 {
		return false
	}
	program, _, _ := bytes.Cut(bytes.TrimSpace(data), []byte(" "))
	return shellCommands[string(program)]
}
