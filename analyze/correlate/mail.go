package correlate

import (
	"cmp"
	"net/netip"

	"fengsui/analyze/alert"
)

// isMailMatch reports whether an alert is about an indicator in a mail, or about a mail that was evaluated as a whole.
func isMailMatch(a *alert.Alert) bool {
	return (a.Detector == alert.Intel || a.Detector == "scenario" || a.Detector == detectorFile) && len(a.Metadata[alert.LabelMail]) > 0
}

// rolesOfMail returns the roles of an alert about a mail. The victim is the end that gets the mail. The
// sending end is the attacker only if it delivers the mail from outside: the site's own servers and a mailbox provider
// merely pass it on. Mail that leaves the site has neither.
func rolesOfMail(a *alert.Alert, isInternal func(netip.AddrPort) bool) Roles {
	client := cmp.Or(a.Client, alert.SideSource)
	r := Roles{Victim: client.Other(), Outcome: alert.OutcomeAttempt}
	switch sender, receiver := a.End(client), a.End(client.Other()); {
	case a.AppProto == "pop3" || a.AppProto == "imap":
		r.Victim = client
	case isInternal(sender) && !isInternal(receiver):
		return Roles{}
	case sender.IsValid() && !isInternal(sender):
		r.Attacker = client
	}
	if !a.End(r.Victim).IsValid() {
		r.Victim = alert.SideUnknown
	}
	return r
}
