package process

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/program"
	"fengsui/capture/event"
)

const (
	// maxStartSkew is how far apart two logs may date the start of one process.
	maxStartSkew = 5 * time.Second
	// maxFileAge is how long after a file was written its start is linked to its writer.
	maxFileAge = 24 * time.Hour
	// maxScriptArguments limits the arguments that are looked up as written files.
	maxScriptArguments = 16
)

// process is an entry of the table of processes.
type process struct {
	executable     string // empty if only its ID is known
	pid, parentPID uint32
	// login and userID are those of the record. seen is the time of its exit, or of the last event that has named it.
	login, userID uint32
	seen          int64

	hasExit, isOnDesktop bool
	hasAssignedAccount   bool // see assignsAccount
	hasForeignCode       bool // see noteLoadedImage
	hasPipeInLine        bool

	// serial tells the processes apart that have had one ID.
	serial, parentSerial uint64
	guid                 uint64 // a hash of Sysmon's ID, or 0
	// started is the time of its start or, if hasStart is not set, of the first event that has named it.
	started      int64
	kind, origin program.Kind
	chains       chains
	session      *session
	privilege    privilege
	hasStart     bool
	runner       runner
}

// privilege says whether a Linux process runs as root.
type privilege uint8

const (
	unknownPrivilege privilege = iota
	unprivileged
	root
)

// identity is what an event says about a process.
type identity struct {
	pid                     uint32
	guid                    uint64
	executable, commandLine string
	privilege               privilege
}

// matches reports whether the entry is the process that an event at the given time names.
func (p *process) matches(id *identity, at int64, isWindows bool) bool {
	switch {
	case p.guid != 0 && id.guid != 0:
		return p.guid == id.guid
	case p.hasStart && p.started > at+int64(maxStartSkew):
		return false
	}
	// A Linux process may have replaced its program.
	return !isWindows || p.executable == "" || id.executable == "" ||
		strings.EqualFold(p.executable, shorten(id.executable, maxPathBytes))
}

// findOrInfer returns the entry of a process that an event names. If its start was not seen, a new entry holds what the
// event says. It returns nil if the event names no process.
func (s *shard) findOrInfer(r *record, id *identity) *process {
	if id.pid == 0 {
		return nil
	}
	k := key{r.host, uint64(id.pid)}
	p, ok := s.processes.Get(k)
	if !ok || !p.matches(id, r.time, r.isWindows) || p.hasEnded(r, id) {
		inferred := newProcess(r, id)
		inferred.chains.add(inferred.serial)
		// A late event must not displace the process that has the ID now.
		if !ok || p.started <= r.time {
			s.processes.Add(k, inferred)
		}
		return inferred
	}
	if p.executable == "" && id.executable != "" {
		p.executable = sharePath(id.executable)
		p.kind = program.Describe(id.executable).KindWith(id.commandLine)
	}
	// Event 4688 lacks the parent's command line, which shows what Java runs.
	if p.kind == program.Application && id.commandLine != "" {
		p.kind = program.Describe(id.executable).KindWith(id.commandLine)
	}
	if !p.hasExit {
		p.seen = max(p.seen, r.time)
	}
	p.guid = cmp.Or(p.guid, id.guid)
	p.privilege = cmp.Or(p.privilege, id.privilege)
	return p
}

// sharePath returns the path that an entry remembers. The processes of one program share its memory.
func sharePath(path string) string {
	if len(path) > maxPathBytes {
		return shorten(path, maxPathBytes)
	}
	return program.Describe(path).Path
}

func newProcess(r *record, id *identity) *process {
	return &process{
		executable: sharePath(id.executable),
		pid:        id.pid,
		serial:     cmp.Or(id.guid, hash(r.host+uint64(r.time), strconv.Itoa(int(id.pid)))),
		guid:       id.guid,
		started:    r.time,
		seen:       r.time,
		login:      r.login,
		userID:     r.numericUserID,
		kind:       program.Describe(id.executable).KindWith(id.commandLine),
		privilege:  id.privilege,
	}
}

func (s *shard) findParent(host uint64, p *process) *process {
	parent, ok := s.processes.Get(key{host, uint64(p.parentPID)})
	if !ok || parent.serial != p.parentSerial {
		return nil
	}
	return parent
}

// findActor returns the process that has caused an event other than a start.
func (s *shard) findActor(r *record, sess *session) *process {
	p := s.findOrInfer(r, &r.self)
	// An audit record names the parent too, and so shows the forks that run no new program.
	if p != nil && p.parentSerial == 0 && !p.hasStart && r.parent.pid != 0 {
		s.inherit(r, p, s.findOrInfer(r, &r.parent), sess)
	}
	return p
}

// startProcess adds the process that an event starts, and sets the fields that only a start has.
func (s *shard) startProcess(r *record, sess *session, e *event.Event) *process {
	parent := s.findOrInfer(r, &r.parent)
	if !r.isWindows {
		s.identifyFork(r, parent, sess)
	}
	p := newProcess(r, &r.self)
	p.hasStart = true
	p.isOnDesktop = r.isOnDesktop
	p.hasPipeInLine = strings.Contains(r.self.commandLine, "|")
	launcher := parent
	k := key{r.host, uint64(p.pid)}
	previous, ok := s.processes.Get(k)
	isSame := ok && p.pid != 0 && previous.isSameAs(r)
	if isSame {
		p.serial = previous.serial
		p.guid = cmp.Or(p.guid, previous.guid)
		p.chains = previous.chains
	}
	s.inherit(r, p, parent, sess)
	p.runner = findRunner(r, p, parent)
	if isSame && r.isWindows {
		// A second log reports the start.
		p.hasForeignCode = previous.hasForeignCode
		if previous.runner == signedRunner && previous.hasStart {
			p.runner = signedRunner
		}
	}
	// A Linux process that runs a new program keeps its ID.
	if isSame && !r.isWindows && previous.executable != "" && previous.executable != p.executable {
		launcher = previous
		p.runner = max(p.runner, previous.runner)
		p.origin = program.OriginOfChild(previous.kind, cmp.Or(previous.origin, p.origin))
	}
	switch {
	case r.isSetuidRoot:
		e.Str(event.ProcessElevatedBy, r.self.executable)
	case p.privilege == root && launcher != nil && launcher.privilege == unprivileged:
		e.Str(event.ProcessElevatedBy, launcher.executable)
	}
	if file, ok := s.findWrittenFile(r); ok {
		p.chains.add(file.chains[:]...)
		e.Str(event.ProcessWrittenBy, file.writer)
	}
	if p.pid != 0 && (!ok || isSame || previous.started <= r.time) {
		s.processes.Add(k, p)
	}
	if !r.isWindows {
		noteLinuxStart(r, p, parent, sess)
		s.joinPipeline(r, p, parent, e)
	}
	return p
}

// isSameAs reports whether a start is that of the process in the entry, and not of a later one with the same ID.
func (p *process) isSameAs(r *record) bool {
	if p.guid != 0 && p.guid == r.self.guid {
		return true
	}
	if p.hasExit && r.time > p.seen || r.hostState.hasBootedBetween(p.started, r.time) {
		return false
	}
	isNear := time.Duration(r.time-p.started).Abs() <= maxStartSkew
	if r.isWindows {
		isLate := !p.hasStart && r.time <= p.started
		return (isNear || isLate) && p.matches(&r.self, max(r.time, p.started), true)
	}
	if p.parentSerial == 0 {
		return isNear || r.time <= p.started
	}
	return p.parentPID == r.parent.pid && (isNear || p.kind == program.Shell || p.privilege == unprivileged)
}

// inherit sets the origin and the chains of a process. parent may be nil.
func (s *shard) inherit(r *record, p, parent *process, sess *session) {
	p.session = sess
	if parent != nil {
		p.parentPID = parent.pid
		p.parentSerial = parent.serial
		p.origin = program.OriginOfChild(parent.kind, parent.origin)
	} else if r.parent.executable != "" {
		p.origin = program.OriginOfChild(program.KindOf(r.parent.executable, r.parent.commandLine), "")
	}
	if parent != nil && !parent.startsUnrelatedTrees() {
		p.chains.add(parent.chains[:]...)
		p.session = cmp.Or(sess, parent.session)
	} else {
		p.chains.add(p.serial)
	}
	if !r.isWindows && parent != nil && parent.pid > 1 {
		p.hasAssignedAccount = parent.assignsAccount()
		p.origin = r.inferOrigin(p, parent, sess)
		// Any worker of a service may answer the next request, so they share one chain.
		if p.origin == program.Service && parent.executable == "" && p.privilege == unprivileged {
			p.chains = chains{hash(r.host, "account "+cmp.Or(r.userID, r.account))}
		}
	}
	if r.isInApplicationPool && p.origin == "" && p.kind != program.WebServer {
		p.origin = program.WebServer
	}
	if isServer(p.origin) {
		p.chains.add(hash(r.host, string(p.origin)))
	}
	if sess != nil {
		p.chains.add(sess.chain)
	}
	// The elevated programs of a user have another logon session, but the same desktop.
	if r.desktopID != "" {
		p.chains.add(s.findSession(&record{host: r.host, time: r.time, sessionID: r.desktopID}).chain)
	}
}

// startsUnrelatedTrees reports whether the children of a process have nothing to do with each other.
func (p *process) startsUnrelatedTrees() bool {
	switch p.kind {
	case program.Supervisor, program.Scheduler, program.Management:
		return true
	}
	const windowsKernelPID = 4
	name := p.name()
	return p.pid <= windowsKernelPID || name == "sshd" || name == "login"
}

// writtenFile is a program or a script that a process has written.
type writtenFile struct {
	writer string
	chains chains
	time   int64
}

func fileKey(r *record, path string) key {
	if r.isWindows {
		path = strings.ToLower(path)
	}
	return key{r.host, hash(0, path)}
}

func (s *shard) noteFile(r *record, writer *process, ids chains) {
	if writer != nil && (!r.isWindows || isRunnable(r.path)) && !program.FolderOf(r.path).IsProtected() {
		s.files.Add(fileKey(r, r.path), writtenFile{writer: writer.executable, chains: ids, time: r.time})
	}
}

// findWrittenFile returns the entry for the program that a process runs, or for a script among its arguments.
func (s *shard) findWrittenFile(r *record) (writtenFile, bool) {
	if s.files.Len() == 0 {
		return writtenFile{}, false
	}
	paths := []string{r.self.executable}
	if kind := program.KindOf(r.self.executable, ""); kind == program.Shell || kind == program.ScriptHost ||
		kind == program.Interpreter || r.isWindows && strings.HasSuffix(program.Name(r.self.executable), "32") {
		paths = append(paths, strings.SplitN(r.self.commandLine, `"`, maxScriptArguments)...)
		paths = append(paths, strings.SplitN(strings.ReplaceAll(r.self.commandLine, ",", " "), " ", maxScriptArguments)...)
	}
	for _, path := range paths {
		file, ok := s.files.Get(fileKey(r, path))
		if ok && time.Duration(r.time-file.time).Abs() <= maxFileAge {
			return file, true
		}
	}
	return writtenFile{}, false
}

// isRunnable reports whether a file of Windows is a program, a library or a script.
func isRunnable(path string) bool {
	switch strings.ToLower(path[strings.LastIndexByte(path, '.')+1:]) {
	case "exe", "dll", "scr", "com", "bat", "cmd", "ps1", "vbs", "vbe", "js", "jse", "wsf", "hta", "py":
		return true
	}
	return false
}
