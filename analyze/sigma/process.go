package sigma

import (
	"strings"

	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// Security event 4688 is a process_creation with fewer fields than Sysmon's. Its origin has these further categories,
// which no rule names.
const (
	category4688  = "security_4688"
	noCommandLine = "no_command_line" // logged only if a Windows policy enables it
	noParent      = "no_parent"       // before Windows 10 and Server 2016
	noIntegrity   = "no_integrity"    // likewise
)

// categories4688 are the categories of event 4688, indexed by a mask with a bit for each missing field. It is
// read-only.
var categories4688 = func() (all [8]string) {
	for i := range all {
		all[i] = "process_creation," + category4688
		for bit, name := range []string{noCommandLine, noParent, noIntegrity} {
			if i>>bit&1 != 0 {
				all[i] += "," + name
			}
		}
	}
	return all
}()

// missingFieldMask returns the index into categories4688 for an event.
func missingFieldMask(e *event.Event) uint8 {
	missing := uint8(7)
	fields := e.Fields()
	for i := range fields {
		switch f := &fields[i]; {
		case f.Name() == event.ProcessCommandLine:
			missing &^= 1
		case f.Name() == event.ProcessParentExecutable:
			missing &^= 2
		case e.NameOf(f) == "winlog.event_data.IntegrityLevel":
			missing &^= 4
		}
	}
	return missing
}

// lacks reports whether event 4688 of this origin has no such field.
func (o Origin) lacks(field string) bool {
	switch field {
	case "CommandLine", "process.command_line":
		return o.hasCategory(noCommandLine)
	case "ParentImage", "ParentProcessName", "process.parent.executable":
		return o.hasCategory(noParent)
	case "IntegrityLevel", "MandatoryLabel":
		return o.hasCategory(noIntegrity)
	case "", "Image", "User", "ParentUser", "LogonId", "ProcessId", "ParentProcessId", "NewProcessName",
		"NewProcessId", "TokenElevationType",
		"EventID", "Channel", "Computer", "ComputerName", "Hostname", "Provider_Name", "process.executable",
		"process.pid", "process.parent.pid", "user.name", "host.name":
		return false
	}
	return !eventTimeFields[field] && !strings.HasPrefix(field, "Subject") && !strings.HasPrefix(field, "TargetUser") &&
		field != "TargetDomainName"
}

// condition returns the condition of a rule for events of this origin, or nil if none can match.
func (o Origin) condition(r *Rule) *rule.Expr {
	if r.Condition == nil || r.Source.Category != "process_creation" || !o.hasCategory(category4688) {
		return r.Condition
	}
	return o.withoutMissingFields(r.Condition, true)
}

// withoutMissingFields rewrites a condition so that the rule fires only if it would fire for any value of the missing
// fields. A test of such a field is false where it selects, and true where it filters. It returns nil for a part that
// then always prevents a match.
func (o Origin) withoutMissingFields(x *rule.Expr, positive bool) *rule.Expr {
	switch x.Op {
	case rule.Is:
		if o.lacks(x.Test.Field) || o.lacks(x.Test.With) {
			return nil
		}
		return x
	case rule.And, rule.Or:
	default:
		positive = !positive
	}
	out := &rule.Expr{Op: x.Op}
	for _, part := range x.Of {
		if c := o.withoutMissingFields(part, positive); c != nil {
			out.Of = append(out.Of, c)
		} else if (x.Op == rule.And) == positive {
			return nil
		}
	}
	if len(out.Of) == 0 {
		return nil
	}
	return out
}
