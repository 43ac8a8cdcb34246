package decoy

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/node/feature/decoy/emulator"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// Detector names the alerts of this package.
const Detector = "decoy"

// Connection is one connection to a decoy.
type Connection struct {
	ID           string          `json:"id"`
	Honeypot     string          `json:"decoy"`
	Service      string          `json:"service"`
	Source       string          `json:"source"`
	Began        time.Time       `json:"began"`
	Ended        time.Time       `json:"ended,omitzero"`
	Action       emulator.Deed   `json:"deed" enum:"connect,login,command,exploit,bridge" doc:"the weightiest"`
	Summary      string          `json:"gist,omitempty" doc:"how the first line of that weight begins"`
	Lines        []emulator.Line `json:"lines,omitempty"`
	OmittedLines int             `json:"more,omitempty" doc:"lines that found no room"`
}

// session is a touch while it is written.
type session struct {
	Connection
	from, to netip.AddrPort
	bytes    int
	alerted  emulator.Deed
	counted  bool
	stored   bool
}

func newSession(c *storedHoneypot, from, to netip.AddrPort) *session {
	now := time.Now()
	id := fmt.Sprintf("%016x%s", math.MaxInt64-now.UnixNano(), docstore.NewID()[:4]) // the newest is first on the shelf
	return &session{Connection: Connection{ID: id, Honeypot: c.ID, Service: c.Service, Source: from.Addr().String(), Began: now, Action: emulator.Connect}, from: from, to: to}
}

const transcriptBytesMax = 16 << 10

// add always has room for a line that goes further than all before: chatter must not hide it.
func (se *session) add(l emulator.Line) {
	const overhead = 40
	escalates := l.Deed.Rank() > se.Action.Rank()
	if escalates || len(se.Lines) == 0 {
		se.Action, se.Summary = l.Deed, summarize(l.Text)
	}
	if se.bytes += len(l.Text) + len(l.Answer) + overhead; se.bytes > transcriptBytesMax && !escalates {
		se.OmittedLines++
		return
	}
	se.Lines = append(se.Lines, l)
}

func summarize(text string) string {
	first, _, _ := strings.Cut(text, "\n")
	return fmt.Sprintf("%.120s", first)
}

type actionInfo struct {
	level  alert.Level
	stage  correlate.Stage
	zh, en string
}

func infoForAction(d emulator.Deed) actionInfo {
	switch d {
	case emulator.Login:
		return actionInfo{alert.High, correlate.Access, "尝试登录", "a login was tried"}
	case emulator.Command:
		return actionInfo{alert.High, correlate.Execution, "执行操作", "commands were given"}
	case emulator.Exploit:
		return actionInfo{alert.Critical, correlate.Execution, "尝试利用", "an exploit was tried"}
	case emulator.Bridge:
		return actionInfo{alert.Critical, correlate.Movement, "试图外连", "it was to reach another machine"}
	}
	return actionInfo{alert.Medium, correlate.Reconnaissance, "连接探测", "somebody has connected"}
}

// alert carries the beginning of the transcript up the tree, and the ID by which this site has all of it.
func (se *session) alert() *alert.Alert {
	m, service := infoForAction(se.Action), strings.ToUpper(se.Service)
	var lines []string
	for _, l := range se.Lines {
		lines = append(lines, string(l.Deed)+": "+l.Text)
	}
	return &alert.Alert{
		Detector: Detector, Rule: se.Service + "." + string(se.Action), Msg: service + " decoy: " + m.en, Grade: m.level, Severity: int(m.level),
		Proto: "TCP", Src: se.from, Dst: se.to, Line: fmt.Sprintf("%.1000s", strings.Join(lines, "\n")),
		Metadata: map[string][]string{"title_zh": {service + " 蜜罐被触碰：" + m.zh}, "decoy": {se.Honeypot}, "touch": {se.ID}, correlate.LabelStage: {string(m.stage)}},
	}
}

// Filter chooses touches.
type Filter struct {
	Text  string `query:"q" maxLength:"200" doc:"in source, decoy, service, deed or gist"`
	Limit int    `query:"limit" minimum:"0" maximum:"10000" doc:"default 100"`
}

// Connections lists the newest that fit, without their lines.
func (svc *Service) Connections(filter Filter) ([]Connection, error) {
	list := []Connection{}
	err := svc.connections.Each(svc.cfg.Site, "", func(it lwwstore.Item[Connection]) bool {
		t := it.Value
		if t.Lines = nil; strings.Contains(strings.Join([]string{t.Source, t.Honeypot, t.Service, string(t.Action), t.Summary}, " "), filter.Text) {
			list = append(list, t)
		}
		return len(list) < cmp.Or(filter.Limit, 100)
	})
	return list, err
}

// Connection returns one with its transcript.
func (svc *Service) Connection(id string) (Connection, error) {
	t, found, err := svc.connections.Get(svc.cfg.Site, id)
	if err == nil && !found {
		err = fmt.Errorf("%w: this site keeps no transcript %q", docstore.ErrUnknown, id)
	}
	return t, err
}
