package zeek

import (
	"bytes"
	"fmt"
	"math"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// fieldNames maps Zeek's columns to event fields. Columns that are specific to one log are prefixed with its name.
var fieldNames = logs.Names{
	"id.orig_h":    event.SourceIP,
	"id.orig_p":    event.SourcePort,
	"id.resp_h":    event.DestinationIP,
	"id.resp_p":    event.DestinationPort,
	"proto":        event.NetworkTransport,
	"service":      event.NetworkProtocol,
	"community_id": event.NetworkCommunityID,
	"vlan":         event.NetworkVLANID,

	"conn.orig_bytes":   event.SourceBytes,
	"conn.resp_bytes":   event.DestinationBytes,
	"conn.orig_pkts":    event.SourcePackets,
	"conn.resp_pkts":    event.DestinationPackets,
	"conn.conn_state":   event.FlowState,
	"conn.orig_l2_addr": event.SourceMAC,
	"conn.resp_l2_addr": event.DestinationMAC,

	"dns.query":       event.DNSQuestionName,
	"dns.qtype_name":  event.DNSQuestionType,
	"dns.qclass_name": event.DNSQuestionClass,
	"dns.rcode_name":  event.DNSResponseCode,
	"dns.answers":     event.DNSAnswersData, "dns.trans_id": event.DNSID,

	"http.method":            event.HTTPRequestMethod,
	"http.host":              event.URLDomain,
	"http.uri":               event.URLOriginal,
	"http.referrer":          event.HTTPRequestReferrer,
	"http.user_agent":        event.UserAgentOriginal,
	"http.status_code":       event.HTTPResponseStatusCode,
	"http.request_body_len":  event.HTTPRequestBodyBytes,
	"http.response_body_len": event.HTTPResponseBodyBytes, "http.username": event.UserName,

	"ssl.version":       event.TLSVersion,
	"ssl.cipher":        event.TLSCipher,
	"ssl.server_name":   event.TLSClientServerName,
	"ssl.resumed":       event.TLSResumed,
	"ssl.established":   event.TLSEstablished,
	"ssl.subject":       event.TLSServerSubject,
	"ssl.issuer":        event.TLSServerIssuer,
	"ssl.ja3":           event.TLSClientJA3,
	"ssl.next_protocol": event.TLSNextProtocol,

	"files.mime_type":   event.FileMIMEType,
	"files.filename":    event.FileName,
	"files.total_bytes": event.FileSize,
	"files.md5":         event.FileHashMD5,
	"files.sha1":        event.FileHashSHA1, "files.sha256": event.FileHashSHA256,

	"notice.note": event.RuleName, "notice.msg": event.Message, "weird.name": event.RuleName,
}

// columns holds the header of a tab-separated log.
type columns struct {
	logName      string
	names        []string
	separator    string
	setSeparator string // between the items of a list
	empty        string
	unset        string
}

// filesMax limits the number of files whose headers are cached. At the limit, the cache is cleared.
const filesMax = 4096

type reader struct {
	parser        fastjson.Parser
	columnsByFile map[string]*columns
	readHeader    func(path string) ([]byte, error)
}

// read parses one line of a file into e.
func (r *reader) read(file string, line []byte, e *event.Event) error {
	if len(line) > 0 && line[0] == '{' {
		return r.readJSON(file, line, e)
	}
	c := r.columnsByFile[file]
	if c == nil {
		if len(r.columnsByFile) >= filesMax {
			clear(r.columnsByFile)
		}
		c = newColumns()
		r.columnsByFile[file] = c
		if len(line) > 0 && line[0] != '#' { // reading resumed in the middle of the file
			text, err := r.readHeader(file)
			if err != nil {
				return fmt.Errorf("read the columns of %s: %w", file, err)
			}
			for headerLine := range bytes.SplitSeq(text, []byte("\n")) {
				c.parseHeaderLine(headerLine)
			}
		}
	}
	if len(line) == 0 || line[0] == '#' {
		c.parseHeaderLine(line)
		return logs.ErrSkip
	}
	if len(c.names) == 0 {
		return fmt.Errorf("read %s: it has no #fields", file)
	}
	logName := logNameOf(c.logName, file)
	initEvent(e, logName, line)
	columnIndex := 0
	for value := range strings.SplitSeq(string(line), c.separator) {
		if columnIndex == len(c.names) {
			break
		}
		name := c.names[columnIndex]
		columnIndex++
		if value == c.unset || value == c.empty {
			continue
		}
		switch {
		case name == "ts":
			setTime(e, value)
		case strings.Contains(value, c.setSeparator) && isListColumn(logName, name):
			e.Strs(fieldFor(e, logName, name), strings.Split(value, c.setSeparator))
		default:
			// Put converts the text to the field's type.
			logs.Put(e, fieldFor(e, logName, name), []byte(unescape(value)))
		}
	}
	return nil
}

func newColumns() *columns {
	return &columns{separator: "\t", setSeparator: ",", empty: "(empty)", unset: "-"}
}

// parseHeaderLine parses a line that begins with '#'. In the #separator line, a space follows the name. In all other
// lines, the separator that it has declared does.
func (c *columns) parseHeaderLine(line []byte) {
	name, rest, _ := strings.Cut(strings.TrimRight(string(line), "\r"), " ")
	if name == "#separator" {
		if s := unescape(rest); s != "" {
			c.separator = s
		}
		return
	}
	name, rest, _ = strings.Cut(strings.TrimRight(string(line), "\r"), c.separator)
	switch name {
	case "#set_separator":
		if rest != "" {
			c.setSeparator = rest
		}
	case "#empty_field":
		c.empty = rest
	case "#unset_field":
		c.unset = rest
	case "#path":
		c.logName = rest
	case "#fields":
		c.names = strings.Split(rest, c.separator)
	}
}

// unescape turns \x09 into its byte.
func unescape(s string) string {
	if !strings.Contains(s, `\x`) {
		return s
	}
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		if s[i] == '\\' && i+3 < len(s) && s[i+1] == 'x' {
			if n, err := strconv.ParseUint(s[i+2:i+4], 16, 8); err == nil {
				b.WriteByte(byte(n))
				i += 3
				continue
			}
		}
		b.WriteByte(s[i])
	}
	return b.String()
}

// isListColumn reports whether a column holds a list. In other columns, a comma is literal text.
func isListColumn(logName, name string) bool {
	n, ok := fieldNames[logName+"."+name]
	if !ok {
		return false
	}
	_, isList := n.Type()
	return isList
}

func fieldFor(e *event.Event, logName, name string) event.Name {
	if n, ok := fieldNames[logName+"."+name]; ok {
		return n
	}
	if n, ok := fieldNames[name]; ok {
		return n
	}
	return e.Name("zeek." + logName + "." + name)
}

// readJSON parses one JSON line into e.
func (r *reader) readJSON(file string, line []byte, e *event.Event) error {
	v, err := r.parser.ParseBytes(line)
	if err != nil {
		return fmt.Errorf("read a line of Zeek: %w", err)
	}
	logName := logNameOf(recognizeLog(v), file)
	initEvent(e, logName, line)
	v.GetObject().Visit(func(key []byte, v *fastjson.Value) { addMember(e, logName, string(key), v) })
	return nil
}

func addMember(e *event.Event, logName, name string, v *fastjson.Value) {
	// Accept id_orig_h as another spelling of id.orig_h, and so on.
	if rest, ok := strings.CutPrefix(name, "id_"); ok {
		name = "id." + rest
	}
	switch {
	case name == "ts":
		setTime(e, valueText(v))
	// Skip null values and metadata such as _path and @stream.
	case strings.HasPrefix(name, "_"), strings.HasPrefix(name, "@"), v.Type() == fastjson.TypeNull:
	case name == "id" && v.Type() == fastjson.TypeObject:
		v.GetObject().Visit(func(key []byte, v *fastjson.Value) { addMember(e, logName, "id."+string(key), v) })
	case v.Type() == fastjson.TypeArray:
		var list []string
		for _, item := range v.GetArray() {
			list = append(list, valueText(item))
		}
		e.Strs(fieldFor(e, logName, name), list)
	default:
		logs.Put(e, fieldFor(e, logName, name), []byte(valueText(v)))
	}
}

func valueText(v *fastjson.Value) string {
	if v.Type() == fastjson.TypeString {
		return string(v.GetStringBytes())
	}
	return v.String()
}

// logNameOf returns the declared name of the log, or derives it from the file name.
func logNameOf(declared, file string) string {
	if declared == "" {
		declared, _, _ = strings.Cut(path.Base(file), ".")
	}
	return declared
}

// initEvent sets the kind, class and common fields of an event from the named log.
func initEvent(e *event.Event, logName string, line []byte) {
	e.Kind = "zeek"
	e.Class = event.ClassTraffic
	switch logName {
	case "conn":
		e.Kind = event.KindFlow
	case "dns":
		e.Kind = event.KindDNS
	case "http":
		e.Kind = event.KindHTTP
	case "ssl":
		e.Kind = event.KindTLS
	case "files":
		e.Kind = event.KindFile
	case "notice":
		// Zeek notices have no severity
		e.Class = event.ClassAlert
		e.Severity = event.SeverityMedium
		e.Str(event.EventKind, "alert")
	}
	e.Str(event.ObserverProduct, "Zeek")
	e.Str(event.LogsourceProduct, "zeek")
	e.Str(event.LogsourceService, logName)
	e.Bytes(event.EventOriginal, line)
}

// setTime reads seconds or milliseconds since 1970, or RFC 3339.
func setTime(e *event.Event, s string) {
	f, err := strconv.ParseFloat(s, 64)
	if f >= math.MaxUint32 {
		f /= 1000
	}
	if err == nil && f > 0 && f < math.MaxUint32 {
		seconds, fraction := math.Modf(f)
		microseconds := int64(math.Round(fraction * 1e6))
		e.Time = time.Unix(int64(seconds), microseconds*int64(time.Microsecond)).UnixNano()
	} else if at, hasZone, _ := logs.ReadTime([]byte(s), time.Time{}, time.UTC); hasZone && at.Unix() > 0 {
		e.Time = at.UnixNano()
	}
}
