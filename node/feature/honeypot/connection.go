package honeypot

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/node/feature/honeypot/emulator"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// Detector is the detector name in this package's alerts. Alerts and the API call a honeypot a "decoy".
const Detector = "decoy"

// Connection is the record of one connection to a honeypot.
type Connection struct {
	ID       string    `json:"id"`
	Honeypot string    `json:"decoy"`
	Service  string    `json:"service"`
	Source   string    `json:"source"`
	Began    time.Time `json:"began"`
	Ended    time.Time `json:"ended,omitzero"`
	// Action is the most severe action in the transcript.
	Action emulator.Action `json:"deed" enum:"connect,login,command,exploit,bridge" doc:"the weightiest"`
	// Summary is the beginning of the first line with that action.
	Summary string          `json:"gist,omitempty" doc:"how the first line of that weight begins"`
	Lines   []emulator.Line `json:"lines,omitempty"`
	// OmittedLines counts the lines that did not fit into the transcript.
	OmittedLines int `json:"more,omitempty" doc:"lines that found no room"`
}

// session is a Connection that is still being recorded.
type session struct {
	Connection
	from, to        netip.AddrPort
	transcriptBytes int
	// lastAlertedAction is the action for which the latest alert was raised.
	lastAlertedAction emulator.Action
	// counted is set once the connection has been counted in the daily summary of its source address.
	counted bool
	// keepTranscript is set if the transcript is to be stored.
	keepTranscript bool
}

func newSession(honeypot *storedHoneypot, from, to netip.AddrPort) *session {
	now := time.Now()
	// The ID begins with the inverted time, so that the newest connection sorts first in the store.
	id := fmt.Sprintf("%016x%s", math.MaxInt64-now.UnixNano(), docstore.NewID()[:4])
	return &session{
		Connection: Connection{
			ID:       id,
			Honeypot: honeypot.ID,
			Service:  honeypot.Service,
			Source:   from.Addr().String(),
			Began:    now,
			Action:   emulator.Connect,
		},
		from: from,
		to:   to,
	}
}

const transcriptBytesMax = 16 << 10

// add appends a line to the transcript. A line with a more severe action than all earlier ones is kept even if the
// transcript is full, so that noise cannot hide it.
func (se *session) add(l emulator.Line) {
	// overhead is the number of bytes charged for each line in addition to its text.
	const overhead = 40
	escalates := l.Action.Rank() > se.Action.Rank()
	if escalates || len(se.Lines) == 0 {
		se.Action, se.Summary = l.Action, summarize(l.Text)
	}
	se.transcriptBytes += len(l.Text) + len(l.Answer) + overhead
	if se.transcriptBytes > transcriptBytesMax && !escalates {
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

// infoForAction returns the alert level, attack stage and description for an action.
func infoForAction(action emulator.Action) actionInfo {
	switch action {
	case emulator.Login:
		return actionInfo{alert.High, correlate.Access, "尝试登录", "a login was tried"}
	case emulator.Command:
		return actionInfo{alert.High, correlate.Execution, "执行操作", "commands were given"}
	case emulator.Exploit:
		return actionInfo{alert.Critical, correlate.Execution, "尝试利用", "an exploit was tried"}
	case emulator.Bridge: // an attempt to reach another machine through the honeypot
		return actionInfo{alert.Critical, correlate.Movement, "试图外连", "it was to reach another machine"}
	}
	return actionInfo{alert.Medium, correlate.Reconnaissance, "连接探测", "somebody has connected"}
}

// alert returns the session's alert, which is also sent to the sites above. The alert holds the start of the
// transcript. Its metadata key "touch" holds the connection ID, under which this site stores the full transcript.
func (se *session) alert() *alert.Alert {
	info := infoForAction(se.Action)
	service := strings.ToUpper(se.Service)
	var lines []string
	for _, l := range se.Lines {
		lines = append(lines, string(l.Action)+": "+l.Text)
	}
	return &alert.Alert{
		Detector: Detector,
		Rule:     se.Service + "." + string(se.Action),
		Msg:      service + " decoy: " + info.en,
		Grade:    info.level,
		Severity: int(info.level),
		Proto:    "TCP",
		Src:      se.from,
		Dst:      se.to,
		Line:     fmt.Sprintf("%.1000s", strings.Join(lines, "\n")),
		Metadata: map[string][]string{
			"title_zh":           {service + " 蜜罐被触碰：" + info.zh},
			"decoy":              {se.Honeypot},
			"touch":              {se.ID},
			correlate.LabelStage: {string(info.stage)},
		},
	}
}

// Filter selects connections.
type Filter struct {
	// Text is searched for in the source, honeypot, service, action and summary.
	Text  string `query:"q" maxLength:"200" doc:"in source, decoy, service, deed or gist"`
	Limit int    `query:"limit" minimum:"0" maximum:"10000" doc:"default 100"`
}

// Connections lists the newest connections that match the filter, without their transcripts.
func (svc *Service) Connections(filter Filter) ([]Connection, error) {
	list := []Connection{}
	err := svc.connections.Each(svc.cfg.Site, "" /* key prefix */, func(it lwwstore.Item[Connection]) bool {
		conn := it.Value
		conn.Lines = nil
		searchedFields := []string{conn.Source, conn.Honeypot, conn.Service, string(conn.Action), conn.Summary}
		if strings.Contains(strings.Join(searchedFields, " "), filter.Text) {
			list = append(list, conn)
		}
		return len(list) < cmp.Or(filter.Limit, 100)
	})
	return list, err
}

// Connection returns one connection with its transcript.
func (svc *Service) Connection(id string) (Connection, error) {
	conn, found, err := svc.connections.Get(svc.cfg.Site, id)
	if err == nil && !found {
		err = fmt.Errorf("%w: this site keeps no transcript %q", docstore.ErrUnknown, id)
	}
	return conn, err
}
