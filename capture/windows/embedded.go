package windows

import (
	"strings"

	"fengsui/capture/event"
)

// These are the IDs of SQL Server's login events.
const (
	idSQLWindowsLogin = 18453
	idSQLLogin        = 18454
	idSQLLoginFailed  = 18456
	idSQLAudit        = 33205
)

// EmbeddedLine returns the log line that an event of OpenSSH or SQL Server carries, and the name of the mapping pack
// (the set of parsing rules) for that line. Both programs write the same lines to text logs, so the same packs apply.
// The name is empty for any other event.
func EmbeddedLine(e *event.Event) (pack, line string) {
	f := e.Find(event.WinlogProviderName)
	if f == nil {
		return "", ""
	}
	switch provider := unsafeString(e.Raw(f)); {
	case provider == "OpenSSH":
		line = e.TextOf(dataPrefix + "payload")
		if line == "" {
			line = strings.TrimPrefix(e.Text(event.Message), "sshd: ")
		}
		return "sshd", line
	case strings.HasPrefix(provider, "MSSQL"): // MSSQLSERVER, or MSSQL$ and the name of an instance
		return sqlLoginLine(e)
	}
	return "", ""
}

// sqlLoginLine rebuilds the text log line of a SQL Server login event from the event's unnamed values. These are the
// account, the reason for a failure, and the client.
func sqlLoginLine(e *event.Event) (pack, line string) {
	f := e.Find(event.WinlogEventID)
	if f == nil || f.Type() != event.TypeUint {
		return "", ""
	}
	var outcome string
	switch f.Number() {
	case idSQLLoginFailed:
		outcome = "failed"
	case idSQLWindowsLogin, idSQLLogin:
		outcome = "succeeded"
	case idSQLAudit:
		return auditedLoginLine(e)
	default:
		return "", ""
	}
	values := unnamedValues(e)
	if len(values) == 0 {
		return "mssql", e.Text(event.Message)
	}
	return "mssql", "Login " + outcome + " for user '" + values[0] + "'." + strings.Join(values[1:], "")
}

// auditedLoginLine extracts the log line of a failed login (action LGIF) from a SQL Server audit event. The audit
// record is a single text with a line "name:value" for each column, and the log line is in the column "statement".
func auditedLoginLine(e *event.Event) (pack, line string) {
	for _, record := range append(unnamedValues(e), e.Text(event.Message)) {
		columns, statement, _ := strings.Cut(record, "\nstatement:")
		if strings.Contains(columns, "\naction_id:LGIF") {
			line, _, _ = strings.Cut(statement, "\nadditional_information:")
			return "mssql", strings.TrimSpace(line)
		}
	}
	return "", ""
}

// unnamedValues returns the values of the Data elements that have no name.
func unnamedValues(e *event.Event) (values []string) {
	fields := e.Fields()
	for i := range fields {
		if e.NameOf(&fields[i]) == dataPrefix+"Data" {
			values = append(values, string(e.AppendValue(nil, &fields[i])))
		}
	}
	return values
}
