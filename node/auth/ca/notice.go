package ca

import (
	"errors"
	"fmt"
	"time"

	"fengsui/node/infra/beijing"
)

// expiryNoticePeriod is how early a certificate's expiry is announced, to leave time for ordering a new one.
const expiryNoticePeriod = 30 * 24 * time.Hour

// Notice is a certificate problem that an operator has to act on.
type Notice struct {
	Text    string
	Expired bool // browsers already refuse the certificate
}

// Notices reports configured certificates that expire soon or cannot be read, and the site's root certificates that are
// about to be replaced.
func (a *Authority) Notices(now time.Time) []Notice {
	var list []Notice
	expiries, err := a.ownExpiries()
	if err != nil {
		list = append(list, Notice{Text: fmt.Sprintf("the certificate that was read before, or else the site's own, is in use: %v", err)})
	}
	for _, e := range expiries {
		switch left := e.at.Sub(now); {
		case left < 0:
			list = append(list, Notice{
				Text:    fmt.Sprintf("%s ended on %s: replace the file", e.file, beijing.Format(e.at, time.DateOnly)),
				Expired: true,
			})
		case left < expiryNoticePeriod:
			list = append(list,
				Notice{
					Text: fmt.Sprintf("%s ends in %d days: replace the file, no restart is needed", e.file,
						int(left.Hours()/24)),
				})
		}
	}
	for _, k := range []struct {
		kind    uint16
		command string
	}{{KindRoot, "fengsui site root"}, {KindSM2Root, "fengsui site root --sm2"}} {
		// A root is replaced rootRenewBefore ahead of its expiry, at which point it is no longer fresh. Give notice if
		// that happens within expiryNoticePeriod.
		if r, err := a.storedRoot(k.kind); err == nil && !r.isFresh(now.Add(expiryNoticePeriod)) {
			day := beijing.Format(r.notAfter.Add(-rootRenewBefore), time.DateOnly)
			list = append(list,
				Notice{
					Text: fmt.Sprintf("the site's root is replaced on %s: from then on, install what `%s` prints", day,
						k.command),
				})
		}
	}
	return list
}

type certExpiry struct {
	file string
	at   time.Time
}

// ownExpiries returns the expiry times of the organisation's certificates that are in use, and an error for files that
// cannot be read.
func (a *Authority) ownExpiries() (expiries []certExpiry, errs error) {
	own := a.cfg.Own // the files that the operator supplies: one certificate for TLS, and a pair for TLCP
	if own.Certificate != "" {
		c, err := a.ownTLS.reload()
		errs = err
		if c != nil {
			expiries = append(expiries, certExpiry{own.Certificate, c.Leaf.NotAfter})
		}
	}
	if own.SigningCertificate != "" {
		id, err := a.ownTLCP.reload()
		errs = errors.Join(errs, err)
		if id != nil {
			expiries = append(expiries, certExpiry{own.SigningCertificate, id.Signing.Certificate.NotAfter()},
				certExpiry{
					own.EncryptionCertificate, id.Encryption.Certificate.NotAfter(),
				})
		}
	}
	return expiries, errs
}
