package journalfile

import (
	"bytes"
	"encoding/json"
	"io"
	"strconv"
)

// exportedFields are the fields that detection reads. Others may hold a process's environment or memory.
var exportedFields = []string{
	"MESSAGE", "PRIORITY", "SYSLOG_FACILITY", "SYSLOG_IDENTIFIER", "SYSLOG_PID", "_HOSTNAME", "_PID", "_UID", "_COMM",
	"_EXE", "_SYSTEMD_UNIT",
}

// Is reports whether a file that begins with head is a journal.
func Is(head []byte) bool { return bytes.HasPrefix(head, []byte(signature)) }

// WriteJSON writes an entry in the form of "journalctl -o json". It leaves out an entry without a message, and the records
// of audit, which the journal has rewritten and audit.log has as they were.
func (e Entry) WriteJSON(w io.Writer) error {
	if e.Fields["_TRANSPORT"] == "audit" || e.Fields["MESSAGE"] == "" {
		return nil
	}
	fields := map[string]string{"__REALTIME_TIMESTAMP": strconv.FormatInt(e.Time.UnixMicro(), 10)}
	for _, name := range exportedFields {
		if value, ok := e.Fields[name]; ok {
			fields[name] = value
		}
	}
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(fields)
}
