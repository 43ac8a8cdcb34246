package logread

import (
	"bytes"
	"net/netip"
	"slices"
	"strconv"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// kindHTTP is the HTTP transport, whose senders choose the names of a line's metadata: OTLP attributes, Loki labels,
// Splunk fields.
const kindHTTP = "http"

// A log shipper may wrap a line in a JSON object, the wrapper, whose other members hold metadata about the line (its
// envelope). These are the member names that rsyslog, syslog-ng, Filebeat, Logstash, Fluent Bit, Vector and NXLog use
// for that metadata, in order of preference. They are read-only.
var (
	programNames = []string{
		"SYSLOG_IDENTIFIER", "syslog_identifier", "syslog.identifier", "PROGRAM", "program",
		"programname", "process.program", "app-name", "appname", "app_name",
		"ident", "SourceName", "syslogtag", "syslog-tag", "syslog_tag",
	}
	pidNames  = []string{"PID", "pid", "procid", "proc_id", "ProcessID", "_PID", "log.syslog.procid", "syslog.pid"}
	hostNames = []string{
		"log.syslog.hostname", "hostname", "Hostname", "HOSTNAME", "HOST", "_HOSTNAME", "host", "fromhost", "HOST_FROM",
		"HostName",
	}
	nodeNames = []string{
		"kubernetes.host", "kubernetes.pod_node_name", "kubernetes.node.name", "kubernetes.node_name", "k8s.node.name",
	}
	fileNames = []string{"file", "FILE_NAME", "filename", "filepath", "path", "source", "SourceFile"}
	timeNames = []string{
		"@timestamp", "timereported", "ISODATE", "EventTime", "timestamp",
		"time", "date", "DATE", "ts", "timegenerated", "EventReceivedTime",
	}

	// otherNames may also appear in a wrapper, and carry no information about the event.
	otherNames = []string{
		"stream", "tag", "tags", "facility", "offset", "attrs", "container_id", "container_name", "logtag", "_p",
	}

	// Any of these members identifies an object as a wrapper: journalMarkers as an entry of the systemd journal, and
	// shipperMarkers as the output of a log shipper.
	journalMarkers = []string{
		"__REALTIME_TIMESTAMP", "__CURSOR", "SYSLOG_IDENTIFIER", "_HOSTNAME", "_TRANSPORT", "_SYSTEMD_UNIT", "_COMM",
	}
	shipperMarkers = []string{
		"fromhost", "fromhost-ip", "syslogtag", "programname", "timereported",
		"PROGRAM", "HOST_FROM", "ISODATE", "SYSLOG_IDENTIFIER", "source_type",
		"SourceModuleType", "kubernetes", "logtag", "_p", "SyslogMessage",
	}
)

func hasAny(v *fastjson.Value, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return v.Exists(name) })
}

// isOnlyEnvelope reports whether an object holds only a line and metadata on where and when it was written.
func isOnlyEnvelope(v *fastjson.Value) bool {
	allKnown := true
	v.GetObject().Visit(func(key []byte, _ *fastjson.Value) {
		name := string(key)
		allKnown = allKnown && (logs.IsLineName(name) || isMetadataName(name))
	})
	return allKnown
}

// isMetadataName reports whether shippers use a member of this name for a line's metadata.
func isMetadataName(name string) bool {
	for _, names := range [][]string{timeNames, hostNames, fileNames, programNames, pidNames, otherNames} {
		if slices.Contains(names, name) {
			return true
		}
	}
	return false
}

func programOf(v *fastjson.Value) []byte {
	for _, name := range programNames {
		if text := v.GetStringBytes(name); len(text) > 0 {
			return bytes.Clone(bytes.TrimRight(text, ": "))
		}
	}
	return nil
}

// firstNonEmpty returns the value of the first named field that is neither empty nor "-".
func firstNonEmpty(e *event.Event, names []string) []byte {
	for _, name := range names {
		if f := findField(e, name); f != nil {
			if text := e.AppendValue(nil, f); len(text) > 0 && string(text) != "-" {
				return text
			}
		}
	}
	return nil
}

// normalizeEnvelope copies a wrapper's program, process ID, host and file to the standard event fields. The shipper's
// own fields remain.
func normalizeEnvelope(e *event.Event) {
	normalizeOrigin(e)
	if file := firstNonEmpty(e, fileNames); bytes.ContainsAny(file, `/\`) && e.Find(event.LogFilePath) == nil {
		e.Bytes(event.LogFilePath, file)
	}
}

// normalizeOrigin copies a wrapper's program, process ID and host to the standard event fields. A missing value adds no
// field, because e.Bytes ignores empty values.
func normalizeOrigin(e *event.Event) {
	// The program may be given as a whole syslog tag, such as "sshd[811]:", which includes the process ID.
	program, pid, _ := bytes.Cut(bytes.TrimRight(firstNonEmpty(e, programNames), "]: "), []byte("["))
	if e.Find(event.LogSyslogAppname) == nil {
		e.Bytes(event.LogSyslogAppname, program)
	}
	if len(pid) == 0 {
		pid = firstNonEmpty(e, pidNames)
	}
	if len(pid) == 0 {
		// The program may have come from another member, while a separate syslog tag holds the process ID.
		tag := firstNonEmpty(e, []string{"syslogtag", "syslog-tag", "syslog_tag"})
		_, pid, _ = bytes.Cut(bytes.TrimRight(tag, "]: "), []byte("["))
	}
	if n, err := strconv.ParseUint(string(pid), 10, 32); err == nil && e.Find(event.ProcessPid) == nil {
		e.Uint(event.ProcessPid, n)
	}
	host := firstNonEmpty(e, hostNames[:1]) // only log.syslog.hostname, which names the original sender
	if host == nil {
		host = firstNonEmpty(e, nodeNames) // the Kubernetes node, because the shipper's own host is just its pod
	}
	// A host found above overrides host.name, which then names only the shipper or a relay. The other members in
	// hostNames are used only if the event has no host.name.
	if host != nil {
		e.Remove(event.HostName)
	} else if e.Find(event.HostName) == nil {
		host = firstNonEmpty(e, hostNames)
	}
	// A host that is given as an IP address goes to host.ip instead.
	if addr, err := netip.ParseAddr(string(host)); err != nil {
		e.Bytes(event.HostName, host)
	} else if e.Find(event.HostIP) == nil {
		e.Addr(event.HostIP, addr)
	}
}
