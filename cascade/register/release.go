package register

import (
	"context"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
)

// enrolVersion is the protocol version of enrolment requests. Releases up to 0.2.0 send 1.
const enrolVersion = 2

// LevelOf returns the level of abilities that a site's report shows and, if the site is too old, its version.
func LevelOf(s *wire.SiteState) (_ ability.Level, oldVersion string) {
	versions := []string{s.GetVersion()}
	for _, n := range s.GetNodes() {
		versions = append(versions, n.GetVersion())
	}
	return ability.OfSite(ability.FromWire(s.GetLevel()), versions...)
}

// findOldVersion returns the version of the sender of a summary if that is too old, and otherwise "".
func findOldVersion(summary *wire.Summary) string {
	if len(summary.GetSites()) == 0 {
		return ""
	}
	_, version := LevelOf(summary.Sites[0])
	return version
}

// ReadOldVersion returns the version that a child has last reported if that is too old, and otherwise "".
func ReadOldVersion(l *ledger.Handle, child identity.Site) (string, error) {
	summary := &wire.Summary{Site: child.String()}
	err := readSummary(l, summary)
	return findOldVersion(summary), err
}

func (s *Server) refuseRelease(peer, version string) error {
	return wire.Refuse(wire.CodeVersion, "%w", ability.Refuse(peer, version, s.cfg.Site.String(), s.cfg.Release))
}

// checkApplicantRelease refuses the applicants whose request shows that they are too old. The other old ones are
// refused at their first heartbeat, or when they ask for a vote.
func (s *Server) checkApplicantRelease(req *wire.EnrolRequest, applicant identity.Request) error {
	if req.GetVersion() >= enrolVersion || s.cfg.Release == "" {
		return nil
	}
	return s.refuseRelease(memberName(applicant.Site.String(), applicant.Node), ability.UnnamedOldRelease)
}

// checkChildRelease refuses a child whose summary shows that it is too old. It commits the summary first, which closes
// the child's other streams, and shows its release and its backlog here. The link stays offline.
func (se *session) checkChildRelease(ctx context.Context, summary *wire.Summary) error {
	version := findOldVersion(summary)
	if version == "" {
		return nil
	}
	known, _ := ReadOldVersion(se.cfg.Ledger, se.peer.Site) // after an error the child counts as newly refused
	if known == version {
		se.committed = summary // the child keeps trying, and its counts are not urgent
	}
	if err := se.acceptSummary(summary); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, wire.HeartbeatEvery)
	defer cancel()
	if err := se.commitSummary(ctx); err != nil {
		se.cfg.Logger.Warn("register: heartbeat not committed yet", "child", se.peer.Site, "err", err)
	}
	if known == "" && se.cfg.OnOldChild != nil {
		se.cfg.OnOldChild()
	}
	return se.refuseRelease(se.peer.Site.String(), version)
}
