package logread

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/normalize"
)

const kindAudit = "auditd"

// argsMax is how many arguments of a process are kept; their text is bounded by event.TextMax.
const argsMax = 1024

// joinAuditRecord merges the auditd records that the kernel writes for one new process. e is the event parsed from
// line. Every record is emitted as its own event without delay, while its fields are also collected in a pending entry.
// The event of the last record (PROCTITLE or EOE) receives the collected fields. If that record never arrives, Flush
// emits them as an extra event.
func (r *Reader) joinAuditRecord(line []byte, e *event.Event) {
	kind := e.Text(event.EventCode)
	last := kind == "PROCTITLE" || kind == "EOE"
	if !last && kind != "SYSCALL" && kind != "EXECVE" && kind != "CWD" && kind != "PATH" {
		return
	}
	// The key of the pending entry identifies the log stream, the host and the audit event. keyPartTail keeps only the
	// end of a long text, which bounds the size of the key.
	key := r.stream()
	key.subsource += "\x00" + keyPartTail(e.Text(event.HostName)) + "\x00" + auditEventID(line)
	m := r.memory // holds the pending entries
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	if last {
		if p := m.find(key); p != nil {
			m.remove(p)
			// Arguments come only from an EXECVE record. Without one, no process was started.
			if p.args != nil {
				p.fillProcessStart(e)
			}
		}
		return
	}
	p := r.reservePending(key, len(line))
	if p == nil { // the pending entries have reached their limit, so this record is not merged
		return
	}
	p.fields.Time = e.Time
	p.copyFields(e, event.HostName, event.HostIP, event.Sender, event.LogFilePath)
	switch kind {
	case "SYSCALL":
		p.copyFields(e, event.ProcessExecutable, event.ProcessName, event.ProcessPid, event.ProcessParentPid,
			event.UserID, event.UserName, event.EventOutcome)
	case "CWD":
		p.copyFields(e, event.ProcessWorkingDirectory)
	case "PATH":
		// Item 0 is the file that was run. Later items are its interpreter and the loader.
		if bytes.Contains(line, []byte(" item=0 ")) {
			p.copyFields(e, event.FilePath)
		}
	case "EXECVE":
		p.parseArguments(line)
	}
}

// auditEventID returns the key shared by the records of one audit event: the node name, if any, and audit(time:serial).
// The systemd journal forwards records without these parts, so they all get the same key. That works because the
// journal forwards one event after another.
func auditEventID(line []byte) string {
	before, rest, _ := bytes.Cut(line, []byte("audit("))
	id, _, _ := bytes.Cut(rest, []byte(")"))
	_, node, _ := bytes.Cut(before, []byte("node="))
	node, _, _ = bytes.Cut(node, []byte(" "))
	return keyPartTail(string(node) + " " + string(id))
}

// copyFields collects the named fields of e, except those that p already has. e.End steps over the items of a list.
func (p *pending) copyFields(e *event.Event, names ...event.Name) {
	fields := e.Fields()
	for i := 0; i < len(fields); i = e.End(i) {
		if name := fields[i].Name(); slices.Contains(names, name) && p.fields.Find(name) == nil {
			copyField(&p.fields, name, e, i)
		}
	}
}

// parseArguments parses a0="text" and a1=HEX. A long argument is split as a1[0]=… a1[1]=…, and a long list spans
// several records.
func (p *pending) parseArguments(line []byte) {
	for word := range bytes.FieldsSeq(line) {
		name, value, ok := bytes.Cut(word, []byte("="))
		isArgument := ok && len(name) >= 2 && name[0] == 'a' && startsWithDigit(name[1:])
		if !isArgument || bytes.HasSuffix(name, []byte("_len")) {
			continue
		}
		if plain, err := hex.AppendDecode(nil, value); err == nil {
			value = plain
		} else {
			value = bytes.Trim(value, `"`)
		}
		switch n := len(p.args); {
		// This is a further piece of the previous argument.
		case n > 0 && bytes.HasSuffix(name, []byte("]")) && !bytes.HasSuffix(name, []byte("[0]")):
			if len(p.args[n-1]) <= event.TextMax {
				p.args[n-1] += string(value)
			}
		case n < argsMax:
			p.args = append(p.args, string(value))
		case p.fields.Find(event.EventTruncated) == nil:
			p.fields.Bool(event.EventTruncated, true)
		}
	}
}

// fillProcessStart turns e into a process creation event, as Sigma's rules for Linux expect it.
func (p *pending) fillProcessStart(e *event.Event) {
	// Copy the collected fields into e. The zeros mean that the copy starts at the first field and excludes none.
	overlay(e, &p.fields, 0, 0)
	e.Remove(event.EventCategory)
	e.Str(event.EventCategory, "process")
	e.Remove(event.ProcessCommandLine) // replace the PROCTITLE text, which is cut after 128 bytes
	e.Str(event.ProcessCommandLine, strings.Join(p.args, " "))
	e.Strs(event.ProcessArgs, p.args)
	e.Str(event.LogsourceCategory, "process_creation")
	normalize.DeriveNames(e)
}
