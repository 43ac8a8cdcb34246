package register

import (
	"context"
	"fmt"
	"strings"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// FirstRelease names the only release whose sites cannot deliver records to this one, nor take them from it.
const FirstRelease = "7c67176"

// tooOldVersion stands in a summary for the version of a site that runs the first release. Sites above pass it on like any version.
const tooOldVersion = FirstRelease + " (too old)"

// enrolVersion in a request says that the newcomer is later than the first release. Earlier releases send 1, and accept any higher number.
const enrolVersion = 2

// probeWait is how long a newcomer of the first release gets to hang up before its invitation is used.
const probeWait = 1500 * time.Millisecond

// TooOld tells whether a site is known to run the first release.
func TooOld(s *wire.SiteState) bool { return s.GetVersion() == tooOldVersion }

// rejectFirstRelease ends the enrolment of a newcomer that runs the first release, after telling it why.
//
// Its request equals that of the second release. Both print the text of a pending reply, but only the first gives up on a control character
// in it; the second reads that as a question mark, and does not print the same text twice.
func (s *Server) rejectFirstRelease(ctx context.Context, c *wire.Conn, req *wire.EnrolRequest, applicant identity.Request) error {
	if req.GetVersion() >= enrolVersion || s.cfg.Release == "" {
		return nil
	}
	notice := wire.Clip(fmt.Sprintf("%s runs release %.64s (format 2). Release %s (format 1) is too old to deliver alerts to it and stops here: "+
		"upgrade it, then run the same command again. Checking: is this program newer?", s.cfg.Site, s.cfg.Release, FirstRelease))
	for _, text := range []string{notice, strings.TrimSuffix(notice, "?") + "\x7f"} {
		reply := &wire.EnrolReply{Code: wire.CodePending, State: wire.EnrolPending, Site: string(s.cfg.Site), Text: text}
		if err := c.Write(&wire.RegisterDown{Body: &wire.RegisterDown_Enrol{Enrol: reply}}); err != nil {
			return err
		}
	}
	wait := time.NewTimer(probeWait)
	defer wait.Stop()
	select {
	case <-wait.C:
		return nil
	case <-ctx.Done():
		s.cfg.Logger.Warn("register: a newcomer left during the check of its release: if it runs "+FirstRelease+", upgrade it", "site", applicant.Site, "node", applicant.Node)
		return ctx.Err()
	}
}

// markTooOld marks what a child of the first release tells: no later release can stand below it either.
func markTooOld(s *wire.Summary) {
	for _, site := range s.GetSites() {
		if site.GetSite() == s.GetSite() || site.GetVersion() != "" {
			site.Version = tooOldVersion
		}
	}
}
