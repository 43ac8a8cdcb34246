package doctormod

import (
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/site/backup"
	"fengsui/node/site/policy"
)

// addDates adds the dates by which the sites above tell whether a backup, rule set or certificate is due.
func (m *Module) addDates(h *wire.SiteHealth) {
	h.LastBackup = new(int64(0))
	if backups := backup.History(m.Config.Data); len(backups) > 0 {
		h.LastBackup = new(backups[0].At.Unix())
	}
	h.RulesIssued = m.findNewestRuleset()
	h.CertificateExpiry = min(m.Cred.SiteCertificate().NotAfter().Unix(), m.Cred.Root().NotAfter().Unix())
	// The site renews a console certificate that it has issued itself.
	if console := m.Config.Console; console.Listen != "" && !console.Plain && console.Certificate != "" {
		if until, err := m.CA.Expires(); err == nil { // on error, the console's health check reports the cause
			h.CertificateExpiry = min(h.CertificateExpiry, until.Unix())
		}
	}
}

// findNewestRuleset returns when the newest rule set in force on this node was issued, in Unix seconds, or 0.
func (m *Module) findNewestRuleset() (issued int64) {
	for _, v := range m.policy.Applier.Summary().Verdicts {
		if v.Kind != policy.KindRuleset || v.InForce == 0 {
			continue
		}
		history, err := m.tree.PolicyStore().DocumentInfo(issue.Key{Issuer: identity.Site(v.Issuer), Kind: v.Kind, Name: v.Name})
		if err != nil {
			continue // an unreadable ledger is reported elsewhere
		}
		issued = max(issued, history.Version(v.InForce).GetHeader().GetCreated()/int64(time.Second))
	}
	return issued
}
