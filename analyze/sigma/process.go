package sigma

import (
	"cmp"
	"strings"

	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// Windows Security event 4688 is a process_creation event with fewer fields than Sysmon's. The following internal
// categories are added to the event's Origin, which describes its log source. The first identifies event 4688, and the
// others record which optional fields the event lacks. Rules never name these categories.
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

// missingCommandLine is the bit of the command line in the mask of missing fields.
const missingCommandLine = 1

// missingFieldMask returns the index into categories4688 for an event. Bit value 1 means that the command line is
// missing, 2 the parent process, and 4 the integrity level.
func missingFieldMask(e *event.Event) uint8 {
	missing := uint8(7)
	fields := e.Fields()
	for i := range fields {
		switch f := &fields[i]; {
		case f.Name() == event.ProcessCommandLine:
			missing &^= missingCommandLine
		case f.Name() == event.ProcessParentExecutable:
			missing &^= 2
		case e.NameOf(f) == "winlog.event_data.IntegrityLevel":
			missing &^= 4
		}
	}
	return missing
}

// derivedFrom maps each field that the engine computes for a process creation to the Sigma field that it is computed
// from. Command is the normalized command line, and Disguises lists the obfuscation techniques found in it.
var derivedFrom = map[string]string{
	"Program":     "Image",
	"ProgramPath": "Image",
	"ProgramKind": "Image", "ProgramFolder": "Image", "Origin": "Image", "Writer": "Image", "Execution": "Image",
	"ParentProgram": "ParentImage", "ParentKind": "ParentImage", "ParentFolder": "ParentImage",
	"Command": "CommandLine", "Disguises": "CommandLine", "Tool": "CommandLine", "ToolKind": "CommandLine",
	"ToolFolder": "CommandLine", "Tools": "CommandLine", "Arguments": "CommandLine", "ArgumentFolder": "CommandLine",
	"Input": "CommandLine", "PipedTo": "CommandLine", "SearchPattern": "CommandLine",
}

// lacksField reports whether an event 4688 of this origin lacks the named field. It returns false for "", which is
// passed for a test without a field or without a second field.
func (o Origin) lacksField(field string) bool {
	// o.activity is set for rules that match an action derived from the event, such as running a command. Only these
	// rules see the computed fields. Such a field is missing if its source field is.
	if o.activity != 0 {
		field = cmp.Or(derivedFrom[field], field)
	}
	switch field {
	case "CommandLine", "process.command_line":
		return o.hasCategory(noCommandLine)
	case "ParentImage", "ParentProcessName", "process.parent.executable", "process.parent.name":
		return o.hasCategory(noParent)
	case "IntegrityLevel", "MandatoryLabel":
		return o.hasCategory(noIntegrity)
	case "", "Image", "User", "ParentUser", "LogonId", "ProcessId", "ParentProcessId", "NewProcessName",
		"NewProcessId", "TokenElevationType",
		"EventID", "Channel", "Computer", "ComputerName", "Hostname", "Provider_Name", "process.executable",
		"process.name", "process.pid", "process.parent.pid", "user.name", "host.name":
		return false
	}
	// Event 4688 also has the time fields and the fields of the subject and target accounts. It lacks all others.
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
// fields. positive is false under an odd number of NOTs.
//
// A test of a missing field is given the constant value that works against a match: false if positive is set, and true
// otherwise. A nil result means that the whole of expr has that constant value.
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
		// A nil operand is a constant. If positive is set, the constant is false: it decides an AND, and is dropped
		// from an OR. Otherwise the constant is true: it decides an OR, and is dropped from an AND.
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
