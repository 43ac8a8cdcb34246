package scan

import (
	"strings"

	"fengsui/internal/lazyregexp"
)

// kscanLogin is the keyword of a result whose password kscan has guessed. Its other results are open ports.
const kscanLogin = "CrackSuccess"

var (
	// kscanLine captures the URL of a result, and its keyword with the fields that follow.
	kscanLine = lazyregexp.New(`^([a-z][\w+.-]*://\S+) +(.*\bLength:\d.*|` + kscanLogin + `\b.*)`)
	// kscanNoise matches the banner and the log of kscan.
	kscanNoise = lazyregexp.New(`^\[[-+*]\]|^Tips:|^[^a-z]*(v[\d.]+|by[:：].*)?[^a-z]*$|轻量级`)
)

// readKscan reads a result in JSON or CSV.
func readKscan(r *reader, n *node) {
	r.addKscanResult(n.Text("URL"), n.Text("IP"), n.Text("Keyword"))
}

func (r *reader) addKscanResult(url, address, keyword string) {
	f, ok := findingAt(url)
	if !ok {
		r.addUnreadable("host", "is not an address, a name or a list of these", url)
		return
	}
	fillFromTarget(&f, address)
	f.Service, _, _ = strings.Cut(url, "://")
	switch {
	case strings.HasPrefix(colourCode.ReplaceAllString(keyword, ""), kscanLogin) && f.URLs == nil:
		r.add(withLogin(f, f.Service, false /* withoutPassword */))
	case f.Port == 0:
		r.addHost(f.Host)
	default:
		r.addPort(f, "open")
	}
}

type kscanText struct{ *reader }

func newKscanText(r *reader) lineReader { return kscanText{r} }

func (t kscanText) readLine(line string) {
	if m := kscanLine.FindStringSubmatch(line); m != nil {
		t.addKscanResult(m[1], "" /* address */, m[2])
	} else if !kscanNoise.MatchString(line) {
		t.addUnreadable("line", "not understood", "")
	}
}

func (kscanText) finish() {}
