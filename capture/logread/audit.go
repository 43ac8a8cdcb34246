package logread

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs/auditcall"
	"fengsui/capture/normalize"
)

const kindAudit = "auditd"

// argsMax is how many arguments of a process are kept; their text is bounded by event.TextMax.
const argsMax = 1024

// auditRecords holds what the records of one audit event say beyond the fields of their own events.
type auditRecords struct {
	auditcall.Call
	execve   []string // the pairs of the EXECVE records
	hasTitle bool
}

// joinAuditRecord merges the auditd records that the kernel writes for one new process or one change of a file. e is
// the event parsed from line. Every record is emitted as its own event without delay, while its fields are also
// collected in a pending entry. The event of the last record receives the collected fields. That is PROCTITLE or EOE in
// the kernel's order, and SYSCALL in that of ausearch. If it never arrives, Flush emits the fields as an extra event.
func (r *Reader) joinAuditRecord(line []byte, e *event.Event) {
	kind := e.Text(event.EventCode)
	switch kind {
	case "SYSCALL", "EXECVE", "CWD", "PATH", "OPENAT2", "EOE":
	case "PROCTITLE":
		// ausearch -i does not quote the title, so the pack has read only its first word.
		if _, title, found := bytes.Cut(line, []byte(") : proctitle=")); found {
			replaceText(e, event.ProcessCommandLine, string(bytes.TrimSpace(title)))
			replaceText(e, event.ProcessTitle, string(bytes.TrimSpace(title)))
		}
	case "AUOMS_EXECVE":
		fillAuomsProcessStart(string(line), e)
		return
	default:
		return
	}
	// The key of the pending entry identifies the log stream, the host and the audit event. keyPartTail keeps only the
	// end of a long text, which bounds the size of the key.
	key := r.stream()
	key.subsource += "\x00" + keyPartTail(e.Text(event.HostName)) + "\x00" + auditEventID(line)
	m := r.memory // holds the pending entries
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	p := m.find(key)
	if !endsAuditEvent(kind, line, p) {
		p = r.reservePending(key, len(line))
		if p == nil { // the pending entries have reached their limit, so this record is not merged
			return
		}
		p.addAuditRecord(kind, line, e)
		if !p.audit.isComplete() {
			return
		}
	}
	if p != nil {
		m.remove(p)
		p.fillAuditEvent(e)
	}
}

// endsAuditEvent reports whether no more records of the event follow this one. p is the event's entry, or nil.
func endsAuditEvent(kind string, line []byte, p *pending) bool {
	if kind != "PROCTITLE" {
		return kind == "EOE"
	}
	// A title without an ID must not wait, because it would be joined with the next event.
	if !bytes.Contains(line, []byte("audit(")) {
		return true
	}
	return p != nil && (p.audit.HasSyscall() || p.audit.execve != nil)
}

// isComplete reports whether all records have arrived of an event whose PROCTITLE came early.
func (a *auditRecords) isComplete() bool {
	if !a.hasTitle || !a.HasAllPaths() {
		return false
	}
	startsProcess := strings.HasPrefix(a.Name(), "execve") && a.Field("success") != "no"
	return !startsProcess || a.execve != nil
}

func (p *pending) addAuditRecord(kind string, line []byte, e *event.Event) {
	pairs, interpreted := auditPairs(string(line))
	p.audit.Interpreted = interpreted
	p.audit.Add(kind, pairs)
	p.fields.Time = e.Time
	p.copyFields(e, event.HostName, event.HostIP, event.Sender, event.LogFilePath)
	switch kind {
	case "SYSCALL":
		p.copyFields(e, event.ProcessExecutable, event.ProcessName, event.ProcessPid, event.ProcessParentPid,
			event.EventOutcome, event.RuleName)
	case "PATH":
		// For a new process, item 0 is the file that was run. Later items are its interpreter and the loader.
		if auditcall.Value(pairs, "item") == "0" {
			p.copyFields(e, event.FilePath)
		}
	case "EXECVE":
		p.audit.execve = append(p.audit.execve, pairs)
	case "PROCTITLE":
		p.audit.hasTitle = true
		p.copyFields(e, event.ProcessCommandLine)
	}
}

// auditPairs returns the part of a record after its ID, and whether "ausearch -i" has written it. The journal's records
// have no ID, and are returned whole.
func auditPairs(line string) (pairs string, interpreted bool) {
	_, rest, found := strings.Cut(line, "audit(")
	if !found {
		return line, false
	}
	_, rest, _ = strings.Cut(rest, ")")
	if pairs, found := strings.CutPrefix(rest, " :"); found {
		return pairs, true
	}
	return strings.TrimPrefix(rest, ":"), false
}

// interpretedDateLayouts are the dates of "ausearch -i" in the American, C, Chinese and German locales.
var interpretedDateLayouts = []string{"01/02/2006", "01/02/06", "2006年01月02日", "02.01.2006"}

// setInterpretedAuditTime reads the time of a record from "ausearch -i", which is local and names no zone.
func (r *Reader) setInterpretedAuditTime(line []byte, e *event.Event) {
	_, rest, _ := bytes.Cut(line, []byte("audit("))
	id, rest, _ := bytes.Cut(rest, []byte(")"))
	serialStart := bytes.LastIndexByte(id, ':')
	if serialStart < 0 || !bytes.HasPrefix(rest, []byte(" :")) {
		return
	}
	for _, date := range interpretedDateLayouts {
		if at, err := time.ParseInLocation(date+" 15:04:05", string(id[:serialStart]), r.zone()); err == nil {
			e.Time = at.UnixNano()
			r.assumedZone = r.zone()
			return
		}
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

// arguments returns the arguments of the new process, and whether there were more than argsMax.
func (a *auditRecords) arguments() (args []string, truncated bool) {
	// A long list spans several records. Only the first has argc, and ausearch prints that one last.
	if n := len(a.execve); n > 1 && strings.HasPrefix(a.execve[n-1], " argc=") {
		slices.Reverse(a.execve)
	}
	for _, pairs := range a.execve {
		for word := range strings.FieldsSeq(pairs) {
			name, value, _ := strings.Cut(word, "=")
			n := len(args)
			switch {
			case !isArgumentName(name) || len(name) == len(word):
				// ausearch does not quote an argument that has spaces.
				if a.Interpreted && n > 0 && !strings.HasSuffix(name, "_len") && len(args[n-1]) <= event.TextMax {
					args[n-1] += " " + word
				}
				continue
			case !a.Interpreted:
				value = auditcall.Decode(value)
			}
			switch {
			// A long argument is split as a1[0]=… a1[1]=…, and this is a further piece.
			case n > 0 && strings.HasSuffix(name, "]") && !strings.HasSuffix(name, "[0]"):
				if len(args[n-1]) <= event.TextMax {
					args[n-1] += value
				}
			case n < argsMax:
				args = append(args, value)
			default:
				return args, true
			}
		}
	}
	return args, false
}

// isArgumentName reports whether name has the form a1 or a1[0].
func isArgumentName(name string) bool {
	number, found := strings.CutPrefix(name, "a")
	number, _, _ = strings.Cut(number, "[")
	return found && isNumber(number)
}

func isNumber(text string) bool {
	_, err := strconv.ParseUint(text, 10, 32)
	return err == nil
}

// fillAuditEvent turns e into the event of a new process or of a changed file, as Sigma's rules for Linux expect them.
// If the records describe neither, it leaves e alone and returns false.
func (p *pending) fillAuditEvent(e *event.Event) bool {
	args, truncated := p.audit.arguments()
	commandLine := strings.Join(args, " ")
	startsProcess := p.audit.execve != nil
	// An export may have left out the EXECVE record. The title then holds the beginning of the arguments.
	if !startsProcess && strings.HasPrefix(p.audit.Name(), "execve") && p.audit.Field("success") == "yes" {
		commandLine = cmp.Or(p.fields.Text(event.ProcessCommandLine), e.Text(event.ProcessCommandLine))
		startsProcess = commandLine != ""
	}
	// Exploits start programs without any argument, and rules must still see those.
	if strings.TrimSpace(commandLine) == "" {
		args = nil
		commandLine = p.fields.Text(event.ProcessExecutable)
	}
	change, changesFile := p.audit.FileChange()
	if !startsProcess && !changesFile {
		return false
	}
	// Copy the collected fields into e. The zeros mean that the copy starts at the first field and excludes none.
	overlay(e, &p.fields, 0, 0)
	replaceText(e, event.ProcessWorkingDirectory, p.audit.Directory())
	setAuditUser(e, &p.audit.Call)
	if startsProcess {
		markProcessStart(e, commandLine) // replaces the PROCTITLE text, which is cut after 128 bytes
		e.Strs(event.ProcessArgs, args)
	} else {
		replaceText(e, event.EventCategory, "file")
		replaceText(e, event.EventAction, change.Action)
		replaceText(e, event.FilePath, change.Path)
		e.Str(event.FilePreviousPath, change.PreviousPath)
		e.Str(event.LogsourceCategory, "file_event")
	}
	if truncated && e.Find(event.EventTruncated) == nil {
		e.Bool(event.EventTruncated, true)
	}
	// If e is the event of a PATH record, these fields describe that record's file.
	e.Remove(event.FileName)
	e.Remove(event.FileDirectory)
	e.Remove(event.FileExtension)
	normalize.DeriveNames(e)
	return true
}

func markProcessStart(e *event.Event, commandLine string) {
	replaceText(e, event.EventCategory, "process")
	replaceText(e, event.ProcessCommandLine, commandLine)
	e.Str(event.LogsourceCategory, "process_creation")
}

// setAuditUser sets the account and the login session of the process that made the call.
func setAuditUser(e *event.Event, call *auditcall.Call) {
	id, name := auditID(call.Field("uid")), call.Field("UID")
	if call.Interpreted {
		name = call.Field("uid")
	}
	if !isNumber(id) {
		id = ""
	}
	if isNumber(name) || strings.HasPrefix(name, "unknown(") {
		name = ""
	}
	replaceText(e, event.UserID, id)
	replaceText(e, event.UserName, name)
	for _, key := range [...]string{"auid", "ses", "euid", "tty"} {
		removeField(e, key)
		if value := auditID(call.Field(key)); value != "" {
			e.Str(e.Name(key), value)
		}
	}
}

// auditID returns the kernel's number for an ID that a tool has replaced with a name, as far as the name tells it.
func auditID(value string) string {
	switch value {
	case "unset", "-1":
		return auditcall.Unset
	case "root":
		return "0"
	}
	if number, found := strings.CutPrefix(value, "unknown("); found {
		return strings.TrimSuffix(number, ")")
	}
	return value
}

// fillAuomsProcessStart turns the single record that Microsoft's auoms writes for execve into a process start.
func fillAuomsProcessStart(line string, e *event.Event) {
	pairs, _ := auditPairs(line)
	pairs, commandLine, found := strings.Cut(pairs, ` cmdline="`)
	var call auditcall.Call
	call.Add("SYSCALL", pairs)
	if !found || call.Field("success") != "yes" {
		return
	}
	// auoms does not escape the quotes within the command line, which is the last value that has any.
	if end := strings.LastIndexByte(commandLine, '"'); end >= 0 {
		commandLine = commandLine[:end]
	}
	markProcessStart(e, commandLine)
	setAuditUser(e, &call)
	e.Str(event.UserName, call.Field("user"))
}

// replaceText sets a field to value, or removes it if value is empty.
func replaceText(e *event.Event, name event.Name, value string) {
	e.Remove(name)
	e.Str(name, value)
}
