package scan

import (
	"fmt"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// In human-readable output, a line belongs to the host and port above it.
var (
	nmapHostLine = lazyregexp.New(`^Nmap scan report for (\S+)(?: \((\S+)\))?( \[host down)?`)
	nmapPortLine = lazyregexp.New(
		`^(\d+)/(tcp|udp|sctp) +(\S+) +(\S+) *(?:(?:syn-ack|\w+-response)(?: ttl \d+)? *)?(.*)`)
	nmapScriptLine = lazyregexp.New(`^\|[ _]([a-z][\w.-]+):(.*)`)
	// nmapProse matches nmap's other known lines. None of them is a finding, whereas an unknown line may be one.
	nmapProse = lazyregexp.New(`^(Starting Nmap|Host is up|Not shown|PORT |All \d+ scanned|Some closed|MAC Address|` +
		`Service (Info|detection)|OS|Device type|Running|` +
		`Aggressive OS|No (exact )?OS|Too many fingerprints|Network Distance|TRACEROUTE|HOP |\d+ +(\.\.\.|[\d.]+ ms|-- )|- +Hops? |Uptime guess|TCP|IP ID|rDNS|` +
		`Read data files|Other addresses|Warning|WARNING|Note|Scanned at|SF|\d+ services? unrecognized|=====|Nmap done|NSE|Initiating|Completed|Scanning|` +
		`Discovered open|Stats:|.* Timing: About|Increasing send|Raw packets|Retrying OS|Failed to resolve|mass_dns|[A-Z][A-Z\d]+\()`)
	nmapStart     = lazyregexp.New(`(?m)^(# Nmap .*initiated|Starting Nmap)`)
	niktoItemLine = lazyregexp.New(`^\+ (?:(\S+): )?([A-Z]+) (?:(/\S*): )?(.+)`)
)

// nmapText reads the output of nmap -oN. The lines of a script's output begin with "|", and its last line with "|_".
//
// Input that yields no finding is counted in the report, with a kind, a reason and an example. r.losses.Add counts
// input that is known not to be a finding. r.addUnreadable counts input that may have been one.
func nmapText(r *reader, text string) {
	r.Tool = "nmap"
	r.coverage.omits = nmapTextOmissions("")
	// current holds the host and port that the lines refer to. While a script's output is being collected,
	// current.Check holds the name of that script. Otherwise it is empty.
	var current vuln.Finding
	var scriptOutput strings.Builder
	lineNumber, sawScanWideScripts := 0, false
	// The added line end produces a final empty line, at which an unfinished script is detected.
	for line := range strings.SplitSeq(text+"\n", "\n") {
		lineNumber++
		if r.err != nil {
			return
		}
		line = strings.TrimSpace(line)
		r.location = fmt.Sprint("line ", lineNumber)
		if current.Check != "" && !strings.HasPrefix(line, "|") {
			r.addUnreadable("script", "its output breaks off", current.Check)
			current.Check = ""
		}
		if strings.HasPrefix(line, "# Nmap ") && strings.Contains(line, " as: ") {
			r.coverage.omits = nmapTextOmissions(line)
		}
		if m := nmapHostLine.FindStringSubmatch(line); m != nil {
			host, address, isDown := m[1], m[2], m[3] != ""
			current = newFinding("" /* time */, "" /* port */, host, address)
			if !isDown {
				r.addHost(current.Host)
			} else {
				r.losses.Add("host", "did not answer", host)
			}
		} else if m := nmapPortLine.FindStringSubmatch(line); m != nil {
			current.Port, _ = parsePort(m[1])
			current.Protocol = m[2]
			current.Service = m[4]
			current.Component = m[5]
			state := m[3]
			r.addPort(current, state)
		} else if current.Check != "" {
			// The line continues the output of the current script.
			scriptOutput.WriteString("\n" + strings.TrimLeft(line, "|_"))
		} else if m := nmapScriptLine.FindStringSubmatch(line); m != nil {
			// The line starts a script's output, and has the form "| name: text".
			current.Check = m[1]
			scriptOutput.Reset()
			scriptOutput.WriteString(m[2])
		} else if line == "Host script results:" {
			// The following scripts refer to the host, and to no port.
			current = vuln.Finding{Host: current.Host}
		} else if line == "Pre-scan script results:" || line == "Post-scan script results:" {
			current = vuln.Finding{}
			sawScanWideScripts = true
		} else if strings.HasPrefix(line, "Skipping host ") {
			r.markFailed(line)
		} else if nmapProse.MatchString(line) {
			r.losses.Add("line", document.NotRead, "")
		} else if line != "" && line[0] != '#' {
			r.addUnreadable("line", "not understood", "")
		}
		// The script's output is complete. A script that ran for the whole scan has no host, so it yields no finding.
		if current.Check != "" && strings.HasPrefix(line, "|_") {
			if sawScanWideScripts && current.Host.String() == "" {
				r.losses.Add("script of the whole scan", document.NotRead, "")
			} else {
				addScriptOutput(r, current, strings.TrimSpace(scriptOutput.String()))
			}
			current.Check = ""
		}
	}
	// The file may hold several runs, each of which must end with "Nmap done".
	lastHostUnfinished := strings.LastIndex(text, "Nmap done") < strings.LastIndex(text, "Nmap scan report for ")
	runsStarted := len(nmapStart.FindAllStringIndex(text, -1))
	runsFinished := strings.Count(text, "Nmap done")
	if lastHostUnfinished || runsFinished < runsStarted {
		r.markTruncated()
	}
}

// niktoText reads the output of nikto -Format txt.
func niktoText(r *reader, text string) {
	r.Tool = "nikto"
	var current vuln.Finding
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		if r.err != nil {
			return
		}
		line = strings.TrimSpace(line)
		r.location = fmt.Sprint("line ", lineNumber)
		if host, ok := strings.CutPrefix(line, "+ Target Host: "); ok {
			current = newFinding("" /* time */, "" /* port */, host)
			r.addHost(current.Host)
		} else if port, ok := strings.CutPrefix(line, "+ Target Port: "); ok {
			current.Port, _ = parsePort(port)
			r.addSite(current)
		} else if m := niktoItemLine.FindStringSubmatch(line); m != nil {
			f := current
			reference, method, path, message := m[1], m[2], m[3], m[4]
			title, see, _ := strings.Cut(message, " See: ")
			f.References = parseReferences(reference + "\n" + strings.TrimSuffix(see, ":"))
			f.IDs = parsePublicIDs(line)
			f.Evidence = method
			f.Path = path
			f.Title = title
			r.add(f)
		} else if line != "" && !strings.HasPrefix(line, "- Nikto") {
			r.addUnreadable("line", "not understood", "")
		}
	}
	// A missing line end may be the only sign that the file was cut off.
	if !strings.HasSuffix(text, "\n") {
		r.noteMissingNewline()
	}
}
