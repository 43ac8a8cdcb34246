package ca

import (
	"errors"
	"fmt"
	"time"

	"fengsui/node/infra/beijing"
)

// noticeBefore is how early the end of a certificate is announced: a new one has to be ordered.
const noticeBefore = 30 * 24 * time.Hour

// Notice is something about a certificate that an operator has to act on.
type Notice struct {
	Text  string
	Ended bool // browsers refuse the certificate already
}

// Check reads the unit's own certificates, so that a mistake shows at the start and not at the first visit.
func (a *Authority) Check() error {
	_, err := a.ownEnds()
	return err
}

// Notices announces certificates that end soon or cannot be read, and roots that are about to be replaced.
func (a *Authority) Notices(now time.Time) []Notice {
	var list []Notice
	ends, err := a.ownEnds()
	if err != nil {
		list = append(list, Notice{Text: fmt.Sprintf("the certificate that was read before stays in use: %v", err)})
	}
	for _, e := range ends {
		switch left := e.at.Sub(now); {
		case left < 0:
			list = append(list, Notice{Text: fmt.Sprintf("%s ended on %s: replace the file", e.file, beijing.Format(e.at, time.DateOnly)), Ended: true})
		case left < noticeBefore:
			list = append(list, Notice{Text: fmt.Sprintf("%s ends in %d days: replace the file, no restart is needed", e.file, int(left.Hours()/24))})
		}
	}
	for _, k := range []struct {
		kind    uint16
		command string
	}{{KindRoot, "fengsui site root"}, {KindSM2Root, "fengsui site root --sm2"}} {
		if r, err := a.stored(k.kind); err == nil && !r.lasts(now.Add(noticeBefore)) {
			day := beijing.Format(r.ends.Add(-rootSpare), time.DateOnly)
			list = append(list, Notice{Text: fmt.Sprintf("the site's root is replaced on %s: from then on, install what `%s` prints", day, k.command)})
		}
	}
	return list
}

type end struct {
	file string
	at   time.Time
}

// ownEnds lists the unit's certificates that are in use, and says which files cannot be read.
func (a *Authority) ownEnds() (ends []end, faults error) {
	own := a.cfg.Own
	if own.Certificate != "" {
		c, err := a.ownTLS.look()
		if faults = err; c != nil {
			ends = append(ends, end{own.Certificate, c.Leaf.NotAfter})
		}
	}
	if own.SigningCertificate != "" {
		id, err := a.ownTLCP.look()
		if faults = errors.Join(faults, err); id != nil {
			ends = append(ends, end{own.SigningCertificate, id.Signing.Certificate.NotAfter()}, end{own.EncryptionCertificate, id.Encryption.Certificate.NotAfter()})
		}
	}
	return ends, faults
}
