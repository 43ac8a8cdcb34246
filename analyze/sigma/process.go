package sigma

import (
	"strings"

	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// Windows Security event 4688 is a process_creation event with fewer fields than Sysmon's. These internal categories
// are added to its Origin to mark it, and to record which optional fields it lacks. Rules never name them.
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

// missingFieldMask returns the index into categories4688 for an event. Bit value 1 means that the command line is
// missing, 2 the parent process, and 4 the integrity level.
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

// lacksField reports whether event 4688 of this origin does not have the named field. The empty name, which a test has when
// it names no field or no second field, is never missing.
func (o Origin) lacksField(field string) bool {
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
// fields. positive is false under an odd number of NOTs. A test of a missing field takes the value that works against a
// match: false if positive, and true otherwise. It returns nil if all of x takes that value.
func (o Origin) withoutMissingFields(expr *rule.Expr, positive bool) *rule.Expr {
	switch expr.Op {
	case rule.Is:
		// With is the second field of a test that compares two fields.
		if o.lacksField(expr.Test.Field) || o.lacksField(expr.Test.With) {
			return nil
		}
		return expr
	case rule.And, rule.Or:
	default:
		// The operator is NOT, which flips the polarity.
		positive = !positive
	}
	out := &rule.Expr{Op: expr.Op}
	for _, part := range expr.Of {
		// A nil operand is false if positive, which decides an AND, and true otherwise, which decides an OR. In the
		// other two cases it has no effect and is dropped.
		if c := o.withoutMissingFields(part, positive); c != nil {
			out.Of = append(out.Of, c)
		} else if (expr.Op == rule.And) == positive {
			return nil
		}
	}
	if len(out.Of) == 0 {
		return nil
	}
	return out
}
