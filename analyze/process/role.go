package process

import (
	"slices"

	"fengsui/analyze/program"
	"fengsui/capture/event"
)

// Role is what a host does for others. The values are written to records: do not change them.
type Role string

// Roles.
const (
	DomainController Role = "domain_controller"
	Gateway          Role = "gateway"
	DNSServer        Role = "dns"
	MailServer       Role = "mail"
	DatabaseServer   Role = "database"
	WebServer        Role = "web_server"
	Workstation      Role = "workstation"
)

// Roles lists the roles by what is at stake, the most first.
var Roles = []Role{DomainController, Gateway, DNSServer, MailServer, DatabaseServer, WebServer, Workstation}

// Rank returns the index of a role in [Roles]. An unknown role ranks with a workstation.
func (r Role) Rank() int {
	if i := slices.Index(Roles, r); i >= 0 {
		return i
	}
	return len(Roles) - 1
}

// Graver returns the role with more at stake. A known role wins over none.
func (r Role) Graver(other Role) Role {
	if r == "" || other.Rank() < r.Rank() {
		return other
	}
	return r
}

// controllerEvents are the events of the Security log that only a domain controller writes.
var controllerEvents = []uint64{4768, 4769, 4770, 4771, 4741, 4742, 4743, 5136, 5137, 5141}

// roleShownBy returns the role that one record shows its host to have.
func roleShownBy(r *record) Role {
	switch {
	case r.channel == securityChannel && slices.Contains(controllerEvents, r.eventID),
		r.channel == directoryChannel:
		return DomainController
	case r.channel == dnsServerChannel:
		return DNSServer
	case r.channel == exchangeChannel:
		return MailServer
	case r.kind != processStart:
		return ""
	}
	return roleOfProgram(&r.self).Graver(roleOfProgram(&r.parent))
}

func roleOfProgram(id *identity) Role {
	switch program.Describe(id.executable).KindWith(id.commandLine) {
	case program.WebServer:
		return WebServer
	case program.Database:
		return DatabaseServer
	case program.Office, program.Mail, program.Chat:
		return Workstation
	}
	return ""
}

// noteRole adds to what is known of a host's role, and returns the result.
func (s *shard) noteRole(host uint64, shown Role) Role {
	state := s.findHost(host)
	state.role = state.role.Graver(shown)
	return state.role
}

// ObserveRole learns only the host's role from an event. Unlike [Tracker.Observe], it does not depend on the order.
func (t *Tracker) ObserveRole(e *event.Event) {
	r := record{channel: channelOf(e), eventID: numberOf(e, event.WinlogEventID)}
	if role := roleShownBy(&r); role != "" {
		host := hashHost(e)
		s := t.lockShard(host)
		defer s.mu.Unlock()
		s.noteRole(host, role)
	}
}
