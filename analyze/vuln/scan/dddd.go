package scan

import (
	"cmp"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

var (
	ddddSignature = lazyregexp.New(`^\[(Alive|PortScan)\] [\d.]+(:\d+)?$|^\[(Nmap|Finger|GoPoc)\] \w+://|` +
		`^\[Web\] \[\d+\] http|^\[Nuclei\] \[\S+\] \[\w+\] |^\[GoPoc\] `)
	// ddddLine captures the kind of a result and the rest of its line.
	ddddLine     = lazyregexp.New(`^\[([A-Za-z-]+)\] (.*)`)
	ddddNuclei   = lazyregexp.New(`^\[(\S+)\] \[(\w+)\] (\S+)`)
	ddddWebProof = lazyregexp.New(`^https?://\S+ \[([\w-]+)\]`)
	ddddLogin    = lazyregexp.New(`^(\w+)(?:://|:| )(` + fscanEndpoint + `)(.*)`)
)

// ddddOtherKinds are the results that only name further targets, and the kinds of lines in dddd's log.
const ddddOtherKinds = "Brute|DNS-Brute|SubFinder|DNS-SubFinder|CDN-Domain|RealIP|Hunter|Fofa|Quake|INF|WRN"

// readDddd reads a result in JSON.
func readDddd(r *reader, n *node) {
	switch kind := n.Text("type"); kind {
	case "Nuclei":
		// The result of the embedded nuclei is JSON within a string.
		file, err := document.Read(strings.NewReader(n.Text("nuclei")), document.UntrustedLimits())
		if err != nil || file.Syntax != document.JSON || !file.Root.Has("template-id") {
			r.addUnreadable("entry", "is not in the form of the others", kind)
			return
		}
		readNuclei(r, file.Root.First("."))
	case "GoPoc":
		r.addDdddProof(r.fill(vuln.Finding{}, n.First("go_poc"), layout{
			url: "target", checkID: "poc_name", severity: "security", description: "description",
		}))
	default:
		f, _ := findingAt(cmp.Or(n.Text("uri"), n.Text("ip")))
		port, _ := parsePort(n.Text("port"))
		f.Port = cmp.Or(f.Port, port)
		f.Service = n.Text("protocol")
		r.addDdddInformation(f, kind)
	}
}

// addDdddProof adds the result of one of dddd's own checks, whose name is in f.Check.
func (r *reader) addDdddProof(f vuln.Finding) {
	if len(f.URLs) > 0 && !webURL.MatchString(f.URLs[0]) {
		f.URLs = nil
	}
	service := loginServiceIn(f.Check)
	withoutPassword := noPasswordWords.MatchString(f.Check)
	if service != "" && (withoutPassword || weakPasswordWords.MatchString(f.Check)) {
		r.add(withLogin(f, service, withoutPassword))
		return
	}
	r.add(withProof(f, f.Check))
}

func (r *reader) addDdddInformation(f vuln.Finding, kind string) {
	switch {
	case document.NameMatches(kind, ddddOtherKinds):
		r.losses.Add("line", document.NotRead, "")
	case f.Host.String() == "":
		r.addUnreadable("line", "not understood", "")
	case document.NameMatches(kind, "Alive|IPAlive"):
		r.addHost(f.Host)
	case document.NameMatches(kind, "PortScan|Nmap|Web|Finger|Active-Finger|Domain-Bind"):
		r.addPort(f, "open")
	default:
		r.addUnreadable("line", "not understood", "")
	}
}

type ddddText struct{ *reader }

func newDdddText(r *reader) lineReader { return ddddText{r} }

func (t ddddText) readLine(line string) {
	m := ddddLine.FindStringSubmatch(line)
	if m == nil {
		t.addUnreadable("line", "not understood", "")
		return
	}
	kind, rest := m[1], m[2]
	if hit := ddddNuclei.FindStringSubmatch(rest); hit != nil && kind == "Nuclei" {
		readNucleiLine(t.reader, []string{"" /* time */, hit[1], "" /* protocol */, hit[2], hit[3], "" /* values */})
		return
	}
	if kind == "GoPoc" {
		t.readProof(rest)
		return
	}
	firstWord, _, _ := strings.Cut(rest, " ")
	f, _ := findingAt(cmp.Or(fscanURL.FindString(rest), firstWord))
	t.addDdddInformation(f, kind)
}

// readProof reads a line such as "Mysql://192.0.2.1:3306:root 123456", and leaves out the password.
func (t ddddText) readProof(text string) {
	f, ok := findingAt(cmp.Or(fscanURL.FindString(text), fscanLocation.FindString(text)))
	named, isNamed := withNamedExploit(f, text)
	login := ddddLogin.FindStringSubmatch(text)
	webProof := ddddWebProof.FindStringSubmatch(text)
	switch {
	case ok && isNamed:
		t.add(named)
	case ok && webProof != nil:
		t.add(withProof(f, webProof[1]))
	case ok && login != nil && (loginServiceIn(login[1]) != "" || noPasswordWords.MatchString(login[3])):
		t.add(withLogin(f, login[1], noPasswordWords.MatchString(login[3])))
	default:
		t.addUnreadable("line", "not understood", "")
	}
}

func (ddddText) finish() {}
