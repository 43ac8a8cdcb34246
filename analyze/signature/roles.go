package signature

import (
	"strings"

	"fengsui/analyze/alert"
	"fengsui/capture/flow"
	"fengsui/capture/proto/http"
)

// homeSide reads from the names of a header's variables which end its author takes for the defender's. That still holds where both ends of a packet are
// private addresses and EXTERNAL_NET is any.
func homeSide(src, dst string) alert.Side {
	switch from, to := homeliness(src), homeliness(dst); {
	case from > to:
		return alert.SideSource
	case from < to:
		return alert.SideDestination
	}
	return alert.SideUnknown
}

// homeliness is 1 for the home network and its servers, -1 for the outside, and 0 for any other list.
func homeliness(list string) int {
	for item := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == '[' || r == ']' || r == ',' || r == ' ' }) {
		switch {
		case item == "!": // of a whole list
			return 0
		case item == "$EXTERNAL_NET", item == "!$HOME_NET":
			return -1
		case item == "$HOME_NET", item[0] == '$' && strings.HasSuffix(item, "_SERVERS") && item != "$AIM_SERVERS":
			return 1
		}
	}
	return 0
}

// fillRoles adds what rule and flow say about the ends of an alert and its outcome.
func (w *Worker) fillRoles(a *alert.Alert, m *match) {
	a.Target, a.Home, a.Outcome = alert.ParseSide(m.sig.Target), m.sig.Home, alert.ParseOutcome(a.Metadata[alert.LabelOutcome]...)
	if w.f != nil {
		if a.Client = alert.SideSource; w.dir == flow.ToClient {
			a.Client = alert.SideDestination
		}
	}
	if tx, ok := m.tx.(*http.Transaction); ok && tx.Response.Status >= 200 {
		a.Status = tx.Response.Status
	}
}
