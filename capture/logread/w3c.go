package logread

import (
	"bytes"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// These limits apply to the #Fields directive, which declares the columns of a W3C extended log. If a directive exceeds
// them, the lines after it are left to the mapping packs, which are the product-specific rules for parsing logs.
const (
	columnsMax   = 128
	directiveMax = 4096
)

// layout is the format declared by the directives of a W3C log. It is replaced, never modified.
type layout struct {
	software       string
	day            string // from #Date, for logs without a date column
	localTime      bool   // its times are not UTC
	commaSeparated bool   // columns are comma-separated, as in Exchange
	columns        []string
	kind           string
}

// Kinds of events of W3C logs.
const (
	kindIIS      = "iis"
	kindFirewall = "windows-firewall"
	kindW3C      = "w3c"
)

// columnFields maps lower-case column names to event fields. Other columns are stored as w3c.NAME. It is read-only.
var columnFields = map[string]event.Name{
	"s-sitename":     event.ServiceName,
	"s-computername": event.HostName,
	"s-ip":           event.DestinationIP,
	"s-port":         event.DestinationPort,
	"c-ip":           event.SourceIP,
	"c-port":         event.SourcePort,
	"cs-method":      event.HTTPRequestMethod,
	"cs-uri-stem":    event.URLPath,
	"cs-uri-query":   event.URLQuery,
	"cs-uri":         event.URLOriginal,
	"cs-username":    event.UserName,
	"cs(user-agent)": event.UserAgentOriginal,
	"cs(referer)":    event.HTTPRequestReferrer,
	"cs(referrer)":   event.HTTPRequestReferrer,
	"cs-host":        event.URLDomain,
	"cs(host)":       event.URLDomain,
	"sc-status":      event.HTTPResponseStatusCode,
	"sc-bytes":       event.HTTPResponseBytes,
	"cs-bytes":       event.HTTPRequestBytes,
	"s-reason":       event.EventReason,

	"src-ip":          event.SourceIP,
	"dst-ip":          event.DestinationIP,
	"src-port":        event.SourcePort,
	"dst-port":        event.DestinationPort,
	"size":            event.NetworkBytes,
	"pid":             event.ProcessPid,
	"client-ip":       event.SourceIP,
	"server-ip":       event.DestinationIP,
	"server-hostname": event.HostName,
}

// parseW3C parses the current line if it is a directive, or if it matches the columns declared for its stream. A stream
// is the lines of one sender, or of one of the sender's files. r.memory holds the layout of each stream.
//
// If done is false, result has no meaning and the mapping packs must still parse the line.
func (r *Reader) parseW3C(e *event.Event) (result Result, done bool) {
	h := &r.header
	// h.Line is the whole line, and h.Message is the part after its syslog header. Try the whole line first, because
	// "#Date: 2020-11-12 02:00:00" also parses as a header with a host and a date.
	for _, text := range [...][]byte{h.Line, h.Message} {
		if len(text) > 0 && text[0] == '#' && r.applyDirective(text) {
			// A directive that is a line of its own is dropped. A directive inside a syslog message is also parsed as
			// an ordinary log. A negative Priority means that the line has no syslog priority.
			isWholeLine := len(text) == len(h.Line) && h.Priority < 0
			return Dropped, isWholeLine
		}
	}
	// The line is not a W3C row in three cases: no stream has declared a layout yet, the line is a syslog message that
	// does not begin with a digit as rows do, or the sender is configured for another mapping pack.
	if !r.memory.anyLayout.Load() {
		return 0, false
	}
	if h.Priority >= 0 && !startsWithDigit(h.Message) && !startsWithDigit(h.Line) {
		return 0, false
	}
	if r.sender.Pack != "" && r.sender.Pack != kindIIS {
		return 0, false
	}
	l := r.memory.layout(r.stream(), r.now)
	if l == nil || l.columns == nil {
		return 0, false
	}
	if r.matchLayout(l, h.Line) {
		// the whole line is a row, so its first columns were mistaken for a syslog header
		*h = logs.Header{Priority: -1}
	} else if !r.matchLayout(l, h.Message) {
		return 0, false
	}
	r.mapRow(l, e)
	if e.Find(event.HostName) == nil {
		e.Bytes(event.HostName, h.Host)
	}
	return Read, true
}

func startsWithDigit(b []byte) bool { return len(b) > 0 && '0' <= b[0] && b[0] <= '9' }

// applyDirective applies a line such as "#Fields: date time" to the stream's layout, and reports whether it is a
// directive.
func (r *Reader) applyDirective(line []byte) bool {
	name, value, _ := strings.Cut(string(line[1:]), ":")
	if !slices.Contains([]string{
		"Fields", "Software", "Version", "Date", "Time Format", "Log-type", "Start-Date", "End-Date", "Remark",
	}, name) {
		return false
	}
	var l layout
	if before := r.memory.layout(r.stream(), r.now); before != nil {
		l = *before
	}
	value = strings.TrimSpace(value)
	switch truncatedValue := strings.Clone(value[:min(len(value), 64)]); name {
	case "Software":
		l.software = truncatedValue
		l.localTime = false
	case "Date":
		l.day, _, _ = strings.Cut(truncatedValue, " ")
	case "Time Format":
		l.localTime = strings.EqualFold(value, "local")
	case "Fields":
		l.setColumns(value)
	default:
		return true
	}
	r.memory.setLayout(r.stream(), &l, r.now)
	return true
}

// setColumns applies the value of a #Fields directive, and derives the kind of log from the column names. It leaves
// l.columns nil if the log must be left to the mapping packs.
func (l *layout) setColumns(fields string) {
	l.columns = nil
	// Blue Coat's SGOS has a mapping pack of its own
	if len(fields) > directiveMax || strings.HasPrefix(l.software, "SGOS") {
		return
	}
	fields = strings.ToLower(fields)
	l.commaSeparated = strings.Contains(fields, ",")
	names := strings.FieldsFunc(fields, func(c rune) bool { return c == ',' || c <= ' ' })
	if len(names) == 0 || len(names) > columnsMax {
		return
	}
	l.columns = names
	l.kind = kindW3C
	has := func(name string) bool { return slices.Contains(names, name) }
	switch {
	case has("src-ip") && has("tcpflags"):
		// These are the columns of Windows Firewall, which logs local time. When reading resumes in the middle of a
		// file, only #Fields is repeated. So assume local time if no #Software directive was seen.
		l.kind = kindFirewall
		l.localTime = l.localTime || l.software == ""
	case has("x-session"): // the FTP server of IIS, which keeps the generic kind
	case has("cs-uri-stem") || has("cs-uri") || has("cs-method"):
		if l.software == "" || strings.HasPrefix(l.software, "Microsoft") {
			l.kind = kindIIS
		}
	}
}

// matchLayout splits a line into r.values and reports whether they match the layout.
func (r *Reader) matchLayout(l *layout, line []byte) bool {
	separator := byte(' ')
	if l.commaSeparated {
		separator = ','
	} else if bytes.Count(line, []byte("\t")) == len(l.columns)-1 {
		separator = '\t'
	}
	line = bytes.TrimRight(line, " \r\n")
	const ignoreQuotes, honorQuotes = false, true
	r.values = splitColumns(r.values[:0], line, separator, ignoreQuotes)
	// Honour quotes only if the plain split gives a different number of columns. IIS quotes nothing, so quotes that a
	// client put into a request must not change the column boundaries.
	if len(r.values) != len(l.columns) {
		r.values = splitColumns(r.values[:0], line, separator, honorQuotes)
	}
	if len(r.values) != len(l.columns) {
		return false
	}
	for i, name := range l.columns {
		value := r.values[i]
		if name == "date" || name == "time" || name == "date-time" {
			if !startsWithDigit(value) {
				return false
			}
		} else if (name == "c-ip" || name == "s-ip") && string(value) != "-" && !parseAddress(value).IsValid() {
			return false
		}
	}
	return true
}

// splitColumns appends the columns of line to values. If honorQuotes is set, a column that begins with a quote may
// contain the separator.
func splitColumns(values [][]byte, line []byte, separator byte, honorQuotes bool) [][]byte {
	for len(values) <= columnsMax {
		end := 0
		for quoted := false; end < len(line) && (quoted || line[end] != separator); end++ {
			if honorQuotes && line[end] == '"' && line[0] == '"' {
				quoted = !quoted
			}
		}
		v := line[:end]
		if len(v) > 1 && v[0] == '"' && v[len(v)-1] == '"' {
			v = v[1 : len(v)-1]
		}
		values = append(values, v)
		if end == len(line) {
			break
		}
		line = line[end+1:]
	}
	return values
}

// parseAddress parses an IP address that may be followed by a port or an interface.
func parseAddress(text []byte) netip.Addr {
	a, err := netip.ParseAddr(string(text))
	if err != nil {
		withPort, _ := netip.ParseAddrPort(string(text)) // the zero value if it does not parse
		a = withPort.Addr()
	}
	return a.WithZone("").Unmap()
}

// mapRow converts r.values to event fields.
func (r *Reader) mapRow(l *layout, e *event.Event) {
	e.Kind = l.kind
	day, clock := l.day, ""
	ftp := slices.Contains(l.columns, "x-session")
	for i, name := range l.columns {
		switch v := r.values[i]; {
		case len(v) == 0 || string(v) == "-":
			// The column has no value.
		case name == "date":
			day = string(v)
		case name == "time":
			clock = string(v)
		case name == "date-time":
			day, clock, _ = strings.Cut(string(v), "T")
		case ftp && strings.HasPrefix(name, "cs-uri"), ftp && (name == "cs-method" || name == "sc-status"):
			// parseFTPCommand maps these columns below.
		default:
			l.mapColumn(e, name, v)
		}
	}
	zone := time.UTC
	if l.localTime {
		zone = r.zone()
		// The line names no time zone, so record the zone that is assumed for it.
		r.assumedZone = r.zone()
	} else {
		r.assumedZone = nil
	}
	if at, _, n := logs.ReadTime([]byte(day+" "+clock), r.now, zone); n > 0 {
		e.Time = at.UnixNano()
	}
	e.Str(event.EventKind, "event")
	switch {
	case l.kind == kindFirewall:
		e.Str(event.EventCategory, "network")
		e.Str(event.LogsourceProduct, "windows")
		e.Str(event.LogsourceCategory, "firewall")
	case ftp:
		r.parseFTPCommand(l, e)
	case l.kind == kindIIS || e.Find(event.URLPath) != nil || e.Find(event.URLOriginal) != nil:
		l.addWebFields(e)
	}
}

// mapColumn adds one column's value to e. If several columns map to the same event field, the first one fills it, and
// the others are stored as w3c.NAME.
func (l *layout) mapColumn(e *event.Event, name string, v []byte) {
	field, known := columnFields[name]
	typ, _ := field.Type()
	switch {
	case known && e.Find(field) == nil && typ == event.TypeIP && parseAddress(v).IsValid():
		e.Addr(field, parseAddress(v))
	case known && e.Find(field) == nil:
		logs.Put(e, field, v)
	case name == "cs-version":
		e.Bytes(event.HTTPVersion, bytes.TrimPrefix(v, []byte("HTTP/")))
	case name == "time-taken":
		unit := time.Millisecond // for IIS; the standard specifies seconds
		if l.kind != kindIIS {
			unit = time.Second
		}
		if n, err := strconv.ParseFloat(string(v), 64); err == nil && n >= 0 && n < 1e9 {
			e.Int(event.EventDuration, int64(n*float64(unit)))
		}
	case name == "cs(cookie)": // a credential, so it is kept only in the original line
	case strings.Contains(name, "forwarded-for") || strings.Contains(name, "x-real-ip") || name == "originalip":
		var all []netip.Addr
		// IIS writes a space as "+".
		for item := range bytes.SplitSeq(v, []byte(",")) {
			all = append(all, parseAddress(bytes.Trim(item, "+ ")))
		}
		if findField(e, forwardedIP) == nil {
			e.Addrs(e.Name(forwardedIP), all)
		}
	case l.kind == kindFirewall && name == "action":
		e.Bytes(event.EventAction, bytes.ToLower(v))
		if verdict := map[string]string{"ALLOW": "allowed", "DROP": "denied"}[string(v)]; verdict != "" {
			e.Strs(event.EventType, []string{verdict})
		}
	case l.kind == kindFirewall && name == "protocol":
		e.Bytes(event.NetworkTransport, bytes.ToLower(v))
	case l.kind == kindFirewall && name == "path":
		e.Str(event.NetworkDirection, map[string]string{"RECEIVE": "inbound", "SEND": "outbound"}[string(v)])
	default:
		e.Bytes(e.Name("w3c."+name), v)
	}
}

const forwardedIP = "network.forwarded_ip"

// addWebFields adds the fields derived from a web server's columns, as the iis pack does.
func (l *layout) addWebFields(e *event.Event) {
	e.Str(event.EventCategory, "web")
	if f := e.Find(event.HTTPResponseStatusCode); f != nil && f.Type() == event.TypeUint {
		outcome := "failure"
		if f.Number() < 400 {
			outcome = "success"
		}
		e.Str(event.EventOutcome, outcome)
	}
	path := e.FindRaw(event.URLPath)
	if url := e.FindRaw(event.URLOriginal); url == nil {
		e.Bytes(event.URLOriginal, path)
	} else if path == nil {
		var query []byte
		path, query, _ = bytes.Cut(url, []byte("?"))
		e.Bytes(event.URLPath, path)
		if e.Find(event.URLQuery) == nil {
			e.Bytes(event.URLQuery, query)
		}
	}
	if dot := bytes.LastIndexAny(path, "./"); dot >= 0 && path[dot] == '.' {
		e.Bytes(event.URLExtension, path[dot+1:])
	}
	e.Str(event.LogsourceCategory, "webserver")
	if l.kind == kindIIS {
		e.Str(event.LogsourceProduct, "windows")
		e.Str(event.LogsourceService, "iis")
	}
}
