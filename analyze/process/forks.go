package process

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/program"
)

// Linux logs the start of a program, but not a fork. The workers of servers, subshells and the monitor of sudo are
// therefore unknown parents, and this file infers what they are.

const (
	// maxSubshellDelay is how soon after a shell's last command an unknown parent is taken for its subshell.
	maxSubshellDelay = 2 * time.Second
	// maxPasswordDelay is how long sudo waits for a password.
	maxPasswordDelay = 5 * time.Minute
	// minServiceAge is how long a program must have run to count as a service.
	minServiceAge = time.Minute
)

var accountSwitchers = []string{"sudo", "su", "runuser", "doas", "pkexec"}

func isServer(kind program.Kind) bool { return kind == program.WebServer || kind == program.Database }

func (p *process) name() string { return program.Describe(p.executable).Name }

// findForked returns the process of which the unknown parent in a record is a fork, or nil.
func (s *shard) findForked(r *record, sess *session) *process {
	if sess != nil && sess.sudo != nil && r.hasTerminal {
		if r.followsPID(sess.sudo.pid) && r.time-sess.sudo.started < int64(maxPasswordDelay) {
			return sess.sudo
		}
	}
	latest := r.hostState.latest
	if !r.hasNewParent() || time.Duration(r.time-latest.started).Abs() > maxSubshellDelay {
		return nil
	}
	shell := latest
	if latest.kind == "" {
		shell = s.findParent(r.host, latest)
	}
	if shell == nil || shell.kind != program.Shell || shell.login != r.login || shell.userID != r.numericUserID {
		return nil
	}
	return shell
}

// identifyFork gives the unknown parent of a new process the properties of the process that it is a fork of.
func (s *shard) identifyFork(r *record, fork *process, sess *session) {
	if fork == nil || fork.executable != "" || fork.started != r.time {
		return
	}
	original := s.findForked(r, sess)
	if original == nil {
		return
	}
	pid, serial := fork.pid, fork.serial
	*fork = *original
	fork.pid, fork.serial, fork.guid = pid, serial, r.parent.guid
	fork.parentPID, fork.parentSerial = original.pid, original.serial
	fork.started, fork.seen = r.time, r.time
	fork.hasExit = false
}

// noteLinuxStart remembers the processes whose forks may appear later. parent may be nil.
func noteLinuxStart(r *record, p, parent *process, sess *session) {
	r.hostState.latest = p
	if sess == nil {
		return
	}
	if isServer(p.kind) {
		sess.server = p.kind
	}
	switch {
	case p.name() == "sudo":
		sess.sudo = p
	case parent != nil && parent.name() == "sudo" && p.name() != "unix_chkpwd":
		sess.sudo = nil // it runs only one command
	}
}

// assignsAccount reports whether the children of p run under an account that an administrator has chosen for one command,
// as with "sudo -u" and "docker exec -u". That account does not make them a server's children.
func (p *process) assignsAccount() bool {
	if p.kind == program.Shell {
		return p.hasAssignedAccount || p.hasStart && p.privilege == root
	}
	return p.kind == program.Supervisor && p.pid > 1 || slices.Contains(accountSwitchers, p.name())
}

// inferOrigin returns the origin of a Linux process, using its session and account where its ancestors do not tell.
func (r *record) inferOrigin(p, parent *process, sess *session) program.Kind {
	var byAccount program.Kind
	if !p.hasAssignedAccount {
		byAccount = cmp.Or(program.OriginOfAccount(r.account), program.OriginOfAccount(r.userID))
	}
	// A server keeps the session, and often the terminal, of the person who has started it.
	if p.origin == program.Application {
		return cmp.Or(byAccount, p.origin)
	}
	// In a container, both a server and an administrator's shell may have a terminal without a session.
	isTyped := r.hasTerminal && (parent.kind == program.Shell || !r.isShellCall(p))
	if (p.origin == "" || p.origin == program.Service) && r.hasNoSession && !isTyped && byAccount != "" {
		return byAccount
	}
	isOpen := p.origin == "" || p.origin == program.Person || p.origin == program.Scheduler
	if isOpen && !p.hasAssignedAccount && r.isShellCall(p) {
		if server := r.findServer(parent, sess, byAccount); server != "" {
			return server
		}
	}
	switch {
	case p.origin != "" || sess == nil:
		return p.origin
	case sess.kind == batchLogon:
		return program.Scheduler
	case sess.kind != "", r.hasTerminal:
		return program.Person
	}
	return ""
}

// isShellCall reports whether a record starts "sh -c", by which programs run a command.
func (r *record) isShellCall(p *process) bool {
	_, arguments, _ := strings.Cut(r.self.commandLine, " ")
	return p.kind == program.Shell && strings.HasPrefix(arguments, "-c ")
}

// findServer returns the kind of server that has started a shell, or "" if its parent is none.
func (r *record) findServer(parent *process, sess *session, byAccount program.Kind) program.Kind {
	if parent.kind != "" && parent.kind != program.Interpreter {
		return ""
	}
	if parent.hasStart {
		if r.time-parent.started >= int64(minServiceAge) && (parent.kind == program.Interpreter || !r.hasTerminal) {
			return program.Service
		}
		return ""
	}
	var byStart program.Kind
	if sess != nil {
		byStart = sess.server
	}
	// A worker has given up root, and nobody has logged in with its account.
	isWorker := r.self.privilege == unprivileged && !r.hasTerminal && (r.hasNoSession || r.isOtherThanLogin)
	switch {
	case isWorker && r.isInWebRoot:
		return program.WebServer
	case isWorker:
		return cmp.Or(byAccount, byStart, program.Service)
	case byStart != "", r.hasNoSession:
		return program.Service
	}
	return ""
}
