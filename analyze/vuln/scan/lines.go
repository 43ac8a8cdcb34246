package scan

import (
	"cmp"
	"fmt"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

// lineFormats are the report formats that are neither XML, JSON nor a table with headings. Each has one result per
// line. read receives the submatches of the line pattern as its parts argument.
//
// masscan and nmap share the "grepable" format (-oG), but only masscan writes a timestamp. The pattern for nmap
// therefore begins with an empty group in the timestamp's position.
var lineFormats = []struct {
	tool string
	line *lazyregexp.Regexp
	read func(r *reader, parts []string)
}{
	{"masscan", lazyregexp.New(`^(open|closed|banner) (\w+) (\d+) (\S+) (\d+) ?(\S*) ?(.*)`), readMasscanLine},
	{"masscan", lazyregexp.New(`^Timestamp: (\d+)\s+` + grepableHostPattern), readGrepableLine},
	{"masscan", lazyregexp.New(`^Discovered open port (\d+)/(\w+) on (\S+)`), readDiscoveredLine},
	{"nmap", lazyregexp.New(`^()` + grepableHostPattern), readGrepableLine},
	{
		"nuclei",
		lazyregexp.New(`^(?:\[([\d :-]+)\] )?\[(\S.*?)\] \[(` + nucleiProtocols + `)\] ` +
			`\[(info|low|medium|high|critical|unknown)\] (\S+) ?(.*)`),
		readNucleiLine,
	},
	{"nikto", lazyregexp.New(`^"([^"]*)","([^"]*)","(\d+)","([^"]*)","([A-Z]*)","(.*?)","(.*)"$`), readNiktoLine},
}

// nucleiProtocols tells the lines of nuclei from those of a log that has three fields in brackets.
const nucleiProtocols = `https?|offline-http|headless|websocket|tcp|udp|network|dns|ssl|whois|file|code|` +
	`javascript|js|workflow`

const grepableHostPattern = `Host: (\S+) \((\S*)\)\s+(?:Status: (\w+)|Ports: ([^\t]*))(.*)`

var (
	colourCode = lazyregexp.New(`\x1b\[[\d;?]*[A-Za-z]`)
	// toolOutputNoise matches the lines that tools print around their findings: nuclei's logo and log, masscan's
	// progress, Nikto's version.
	toolOutputNoise = lazyregexp.New(`^([ _/\\,()]+(v[\d.]+\S*)?$|projectdiscovery\.io$|\[(INF|WRN|VER|DBG)\] |"Nikto - v[^"]*",*$|` +
		`Starting masscan|Initiating SYN|Scanning \d+ hosts|rate: .*found=\d+$)`)
	nucleiFailure = lazyregexp.New(`^\[(ERR|FTL)\] |^\[(INF|WRN)\] .*(CTRL\+C|resume file|unresponsive)`)
	// These tools write a comment before and after their results.
	openingComment = lazyregexp.New(`^# ?(masscan$|Masscan .*initiated|Nmap .*initiated)`)
	closingComment = lazyregexp.New(`^# (end$|Masscan done|Nmap done)`)
)

// readLineReport reads a line-based report. The first line with a known format, which must be near the top, determines
// the tool.
func (r *reader) readLineReport(text string) {
	if strings.HasPrefix(text, "#masscan") { // if masscan found nothing, no result line identifies the tool
		r.Tool = "masscan"
	}
	lineNumber, awaitingClosingComment := 0, false
	for line := range strings.Lines(text) {
		lineNumber++
		const maxLinesToDetect = 50
		unrecognized := r.Tool == "" && lineNumber > maxLinesToDetect
		if r.err != nil || unrecognized {
			break
		}
		// Messages about unreadable input refer to r.location.
		r.location = fmt.Sprint("line ", lineNumber)
		line = strings.TrimSpace(line)
		switch {
		case openingComment.MatchString(line):
			// A new run of the tool begins here, so a previous run without a closing comment was cut short.
			if awaitingClosingComment {
				r.markTruncated()
			}
			awaitingClosingComment = true
		case closingComment.MatchString(line):
			awaitingClosingComment = false
		case nucleiFailure.MatchString(line):
			r.markFailed(line)
		case strings.HasPrefix(line, "[INF] Current nuclei version"):
			r.Tool = cmp.Or(r.Tool, "nuclei")
		case line == "" || line[0] == '#':
			// Skip blank lines and other comments.
		default:
			recorded := r.readLine(line)
			if !recorded && !toolOutputNoise.MatchString(line) {
				r.addUnreadable("line", "not understood", "")
			}
		}
	}
	lastLine := text[strings.LastIndexByte(text, '\n')+1:]
	switch {
	case r.Tool == "":
		r.err = ErrUnknown
	case awaitingClosingComment:
		r.markTruncated()
	case !strings.HasSuffix(text, "\n") && !closingComment.MatchString(lastLine):
		// Scanners end every line, so the file may have been cut off.
		r.noteMissingNewline()
	}
}

// readLine records the result on a line, and reports whether the line has a known format. Once the tool is known, only
// its formats are tried.
func (r *reader) readLine(line string) bool {
	for _, f := range lineFormats {
		if r.Tool != "" && r.Tool != f.tool {
			continue
		}
		if parts := f.line.FindStringSubmatch(line); parts != nil {
			r.Tool = f.tool
			f.read(r, parts[1:])
			return true
		}
	}
	return false
}

// newFinding returns a finding with the given time and port. hosts are the names and addresses of one host.
func newFinding(when, port string, hosts ...string) (f vuln.Finding) {
	f.Seen, _ = document.ParseTimeIn(when, chinatime.Zone()) // nuclei prints local time, masscan Unix time
	f.Port, _ = parsePort(port)
	for _, host := range hosts {
		fillFromText(&f, host)
	}
	return f
}

// readMasscanLine records a line of masscan's list format. parts holds the state, protocol, port, address, time,
// service and banner.
func readMasscanLine(r *reader, parts []string) {
	state, protocol, port, address, when := parts[0], parts[1], parts[2], parts[3], parts[4]
	f := newFinding(when, port, address)
	f.Protocol = protocol
	f.Service = parts[5]
	f.Evidence = parts[6]
	r.addPort(f, strings.Replace(state, "banner", "open", 1)) // a port that sends a banner is open
}

// readDiscoveredLine records a line of masscan's console output. parts holds the port, protocol and address.
func readDiscoveredLine(r *reader, parts []string) {
	f := newFinding("", parts[0], parts[2])
	f.Protocol = parts[1]
	r.addPort(f, "open")
}

// grepablePort captures the port, state, protocol, service and product of one entry in a list of ports.
var grepablePort = lazyregexp.New(`(\d+)/([^/]*)/([^/]*)/[^/]*/([^/]*)/[^/]*/([^/]*)`)

// readGrepableLine records a host and its ports. parts holds the time, address, name, status, list of ports and the
// rest of the line.
func readGrepableLine(r *reader, parts []string) {
	when, address, name := parts[0], parts[1], parts[2]
	status, ports, rest := parts[3], parts[4], parts[5]
	f := newFinding(when, "", address, name)
	// This format has neither the output of scripts nor the names of products, so it retests nothing.
	r.coverage.omits = func(*vuln.Finding) bool { return true }
	switch {
	case status == "Timeout" || strings.Contains(rest, "Status: Timeout"):
		r.markFailed("host timeout: " + address)
	case status != "" && status != "Up":
		// losses counts the parts of the input that are not imported, by kind and reason.
		r.losses.Add("host", "did not answer", address)
		return
	}
	r.addHost(f.Host)
	for entry := range strings.SplitSeq(ports, "/, ") {
		if m := grepablePort.FindStringSubmatch(entry); m != nil {
			f.Port, _ = parsePort(m[1])
			f.Protocol = m[3]
			f.Service = m[4]
			f.Component = m[5]
			r.addPort(f, m[2])
		} else if entry != "" {
			r.addUnreadable("port", "not understood", entry)
		}
	}
	if rest != "" {
		r.losses.Add("fields behind the ports", document.NotRead, "")
	}
}

// readNucleiLine records a result of nuclei. parts holds the time, template, protocol, severity, target and extracted
// values.
func readNucleiLine(r *reader, parts []string) {
	f := newFinding(parts[0], "")
	fillFromTarget(&f, parts[4])
	f.Check = parts[1]
	f.Service = parts[2]
	f.URLs = parts[4:5]
	f.Evidence = parts[5]
	// nucleiResult describes nuclei's JSON format, which has the same severities.
	if severity, ok := nucleiResult.parseSeverity(parts[3]); ok {
		f.Severity = severity
	}
	r.add(f)
}

// readNiktoLine records a line of Nikto's CSV format. parts holds the name, address, port, references, method, path and
// message. A line without a method is not a vulnerability: its message is the server's banner.
func readNiktoLine(r *reader, parts []string) {
	name, address, port := parts[0], parts[1], parts[2]
	references, method, message := parts[3], parts[4], parts[6]
	f := newFinding("", port, name, address)
	if method == "" {
		f.Evidence = message
		r.addPort(f, "open")
		return
	}
	f.References = parseReferences(references)
	f.IDs = parsePublicIDs(references)
	f.Evidence = method
	f.Path = parts[5]
	f.Title = message
	r.add(f)
}
