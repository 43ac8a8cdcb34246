package logread

import (
	"strings"

	"fengsui/capture/event"
)

const (
	// sudo splits an entry at 980 bytes by default, so a much shorter one is complete.
	minSplitEntryBytes = 400
	// maxSplitCommands and maxJoinedCommandBytes limit the commands that wait for further parts.
	maxSplitCommands      = 256
	maxJoinedCommandBytes = 32 << 10
	continuationMark      = " : (command continued) "
)

// joinSudoCommand gives a further part of a long command all that came before it. No part says that another follows,
// so each is an event, and the last has the whole command.
func (r *Reader) joinSudoCommand(line []byte, e *event.Event) {
	isContinued := strings.Contains(string(line), continuationMark)
	if !isContinued && len(line) < minSplitEntryBytes {
		return
	}
	key := r.stream()
	key.subsource += "\x00" + keyPartTail(e.Text(event.HostName)+e.Text(event.HostHostname)+" "+e.Text(event.UserName))
	command := e.Text(event.ProcessCommandLine)
	m := r.memory
	m.mu.Lock()
	defer m.mu.Unlock()
	if earlier := m.splitCommands[key]; isContinued && earlier != "" {
		command = earlier + " " + command
		e.Remove(event.ProcessCommandLine)
		e.Str(event.ProcessCommandLine, command)
	}
	putBounded(&m.splitCommands, maxSplitCommands, key, strings.Clone(command[max(0, len(command)-maxJoinedCommandBytes):]))
}
