package hosts

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/cascade/blob"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/agent/software"
	"fengsui/node/storage/docstore"
)

// States of an update. An update in the state Halted is no longer sent, because it failed or a user stopped it.
const (
	Announced     = "announced" // hosts that lack it are listed, but it is not sent
	Trial         = "trial"     // sent to Update.TrialHosts only
	ReleasedToAll = "general"   // sent to all hosts
	Halted        = "halted"
)

const (
	trialHostCount = 2
	// minFailuresToHalt is the number of failed hosts that it takes to halt an update that is released to all hosts, so
	// that one lying host cannot halt it. The failures must also be at least a tenth of all results.
	minFailuresToHalt = 3
)

// Notice is the description of an update that a user enters. An update is either a patch, which is a .deb or .rpm
// package, or a library, which is a file of malware signatures such as daily.cvd.
//
// Name is the name of the package or of the library's file, and TargetVersion is the version that the update installs.
// If System or Arch is set, the update applies only to hosts with that operating system, or to packages of that
// architecture. Fixes lists the IDs of the vulnerabilities that the update fixes.
type Notice struct {
	Kind          string   `json:"kind" enum:"patch,library"`
	Name          string   `json:"name" maxLength:"64" doc:"of the package, or of the library's file"`
	TargetVersion string   `json:"to" maxLength:"64" doc:"the version that it brings"`
	Severity      string   `json:"severity" enum:"low,medium,high,critical"`
	System        string   `json:"system,omitempty" maxLength:"64" doc:"only for hosts of this one: debian, debian 12, kylin v10"`
	Arch          string   `json:"arch,omitempty" maxLength:"32" doc:"only for packages of this one, as the package manager calls it"`
	Fixes         []string `json:"fixes,omitempty" maxItems:"64" doc:"CVE, CNVD, CNNVD"`
	Note          string   `json:"note,omitempty" maxLength:"500"`
}

// Update is a patch or a signature library that the site has announced. File is zero if the update was announced
// without a file, in which case it cannot be pushed to hosts. HaltReason says why the roll-out was halted
// automatically.
type Update struct {
	docstore.Head
	Notice
	Announced  time.Time       `json:"announced"`
	File       blob.Ref        `json:"file,omitzero" doc:"none: it cannot be pushed"`
	Format     software.Format `json:"format,omitempty"`
	State      string          `json:"state" enum:"announced,trial,general,halted"`
	HaltReason string          `json:"why,omitempty" doc:"it was halted"`
	// Attempt counts the roll-outs. Each has its own order ID, so that hosts try again.
	Attempt int `json:"attempt,omitempty"`
	// TrialHosts maps each host that gets the update first to the ports that it served before.
	TrialHosts map[string][]uint16 `json:"first,omitempty" doc:"the hosts that go first, with the ports that they served before"`
	// Soak is how long the trial hosts must stay healthy before the update goes to all hosts.
	Soak time.Duration `json:"soak_ns,omitempty" doc:"how long those must be well with it"`
}

// orderID returns the ID of the order, the command that tells a host to install the update, for the current attempt.
func (u *Update) orderID() string     { return u.ID + "/" + strconv.Itoa(u.Attempt) }
func (u *Update) auditObject() string { return u.Kind + " " + u.Name + " " + u.TargetVersion }

func (u *Update) isReleasedTo(host string) bool {
	_, isTrialHost := u.TrialHosts[host]
	return u.State == ReleasedToAll || (u.State == Trial && isTrialHost)
}

// isTrialHost reports whether a host takes part in the trial of any update. A policy is a snapshot of the enrolled
// hosts, the announced updates and the configuration checks.
func (po *policy) isTrialHost(host string) bool {
	for _, u := range po.updates {
		if u.State == Trial && u.isReleasedTo(host) {
			return true
		}
	}
	return false
}

// updateState is the state of one update on one host.
type updateState int

const (
	notAffected updateState = iota
	pending
	declined // the host does not allow this kind of update
	done
	failed
)

// stateOn returns the update's state on a host. It trusts the inventory over the reported outcome: a host that reports
// success but still has the old version has failed.
func (u *Update) stateOn(s *Status) updateState {
	// missing is nil unless the host needs the update. NeedsRestart means that the update is installed, but running
	// programs still use the old code. outcome is nil until the host has reported the result of the order.
	missing := s.missingUpdate(u.ID)
	outcome := s.outcome(u.orderID())
	hasOldVersion := missing != nil && !missing.NeedsRestart
	switch {
	case outcome != nil && (hasOldVersion || outcome.Error != ""):
		return failed
	case outcome != nil:
		return done
	case !hasOldVersion:
		return notAffected
	case !slices.Contains(s.Condition.Allows, u.Kind):
		return declined
	}
	return pending
}

// failure returns the reason why the update failed on a host.
func (u *Update) failure(s *Status) string {
	return cmp.Or(s.outcome(u.orderID()).Error, "it has answered that all went well, and does not have the new version")
}

// Announce registers an update. If file is nil, the update cannot be pushed, and serves only to list the hosts that
// lack it. A library replaces its older versions.
func (svc *Service) Announce(ctx context.Context, n Notice, file io.Reader) (*Update, error) {
	knownKind := n.Kind == protocol.DoPatch || n.Kind == protocol.DoLibrary
	switch {
	case !knownKind || parseSeverity(n.Severity) < vuln.Low:
		return nil, docstore.Invalidf("an update is a patch or a library, of low, medium, high or critical severity")
	// The second argument of isSimpleName lists the punctuation that is allowed.
	case !isSimpleName(n.Name, ".-_+") || !isSimpleName(n.TargetVersion, ".-_+:~^") ||
		slices.ContainsFunc(n.Fixes, func(id string) bool { return !isSimpleName(id, "-:") }):
		return nil, docstore.Invalidf(
			"want a name like openssl or daily.cvd, a version like 3.0.15-1, and what it fixes like CVE-2024-5535")
	case n.Kind == protocol.DoLibrary && file == nil:
		return nil, docstore.Invalidf("a library needs its file")
	}
	n.System = strings.ToLower(n.System)
	u := &Update{Head: docstore.Head{ID: docstore.NewID()}, Notice: n, Announced: time.Now(), State: Announced}
	all, err := svc.updates.All()
	if err != nil {
		return nil, err
	}
	if file != nil {
		content := bufio.NewReader(file)
		// The first bytes identify the package format. The error is ignored, because a file may be shorter.
		magic, _ := content.Peek(32)
		u.Format = software.FormatOf(magic)
		unknownPatchFormat := n.Kind == protocol.DoPatch && u.Format == ""
		if len(magic) == 0 || unknownPatchFormat {
			return nil, docstore.Invalidf("the file is empty or, for a patch, neither a .deb nor an .rpm")
		}
		u.File, err = svc.cfg.Blobs.Put(content)
		if err != nil {
			return nil, err
		}
	}
	var changes []docstore.Change
	// Remove the announcements that this one replaces: the same version of a patch, or the same or an older version of
	// a library.
	for _, old := range all {
		if old.Kind != n.Kind || old.Name != n.Name || old.System != n.System || old.Arch != n.Arch {
			continue
		}
		// Versions are compared by Debian's rules, whatever the format of the update.
		switch comparison := software.Deb.Compare(old.TargetVersion, n.TargetVersion); {
		case comparison > 0 && n.Kind == protocol.DoLibrary:
			return nil, docstore.Invalidf("%s is announced at version %s, and libraries cannot be downgraded", n.Name,
				old.TargetVersion)
		case comparison == 0 || n.Kind == protocol.DoLibrary:
			changes = append(changes, svc.updates.Remove(old))
		}
	}
	return u, svc.cfg.Docs.Commit(ctx, u.auditObject(), "announce as "+u.ID, append(changes, svc.updates.Put(u))...)
}

// Push starts a canary roll-out. It sends an update to the trial hosts first, and to all hosts once those have stayed
// healthy for the soak time. If namedTrialHosts has fewer than two hosts, Push chooses the rest.
func (svc *Service) Push(ctx context.Context, id string, namedTrialHosts []string, soak time.Duration) error {
	old, err := svc.updates.Get(id)
	if err != nil {
		return err
	}
	switch {
	case old.File.Size == 0:
		return docstore.Invalidf("%s was announced without a file: announce it again with one", old.auditObject())
	case soak < 0 || soak > 7*day:
		return docstore.Invalidf("the trial period on the first hosts is at most 7 days")
	}
	u := *old
	u.State = Trial
	u.HaltReason = ""
	u.Attempt = u.Attempt + 1
	u.Soak = soak
	u.TrialHosts = map[string][]uint16{}
	members, err := svc.members.All()
	if err != nil {
		return err
	}
	// The named hosts must all qualify. After them, fill up from all members in name order.
	for i, host := range slices.Concat(namedTrialHosts, slices.Sorted(maps.Keys(members))) {
		named := i < len(namedTrialHosts)
		if !named && len(u.TrialHosts) >= trialHostCount {
			break
		}
		if m := members[host]; m != nil && svc.canBeTrialHost(&u, m) {
			u.TrialHosts[host] = append([]uint16{}, svc.statusOf(m).Ports...)
		} else if named {
			return docstore.Invalidf(
				"%.64q cannot be among the first hosts: it must be online, lack the update and allow it", host)
		}
	}
	if len(u.TrialHosts) == 0 {
		return docstore.Invalidf("no online host lacks %s and allows the update", u.auditObject())
	}
	return svc.cfg.Docs.Commit(ctx, u.auditObject(), "push "+u.File.String(), svc.updates.Put(&u))
}

// canBeTrialHost reports whether a host is online, allows the update and needs it. It decides the need from the host's
// last stored inventory. The host's status may not reflect the update yet, because the host may not have checked in
// since the announcement.
func (svc *Service) canBeTrialHost(u *Update, m *Member) bool {
	s := svc.statusOf(m)
	if m.RevokeReason != "" || s.isSilent() || !slices.Contains(s.Condition.Allows, u.Kind) {
		return false
	}
	// The findings are the result of the host's scan of itself, which includes the inventory.
	findings, ok, _ := svc.findings.Get(svc.cfg.Site, m.ID)
	if !ok {
		return false
	}
	missing := u.missingOn(findings, s.Condition.Allows)
	return missing != nil && !missing.NeedsRestart
}

// Halt stops sending an update to hosts. Push restarts the roll-out.
func (svc *Service) Halt(ctx context.Context, id string) error {
	return docstore.Retry(func() error {
		u, err := svc.updates.Get(id)
		if err != nil {
			return err
		}
		return svc.setUpdateState(ctx, *u, Halted, "")
	})
}

// Withdraw removes an announced update. Hosts that have installed it keep it.
func (svc *Service) Withdraw(ctx context.Context, id string) error {
	u, err := svc.updates.Get(id)
	if err != nil {
		return err
	}
	return svc.cfg.Docs.Commit(ctx, u.auditObject(), "withdraw", svc.updates.Remove(u))
}

func (svc *Service) setUpdateState(ctx context.Context, u Update, state, reason string) error {
	u.State = state
	u.HaltReason = reason
	return svc.cfg.Docs.Commit(ctx, u.auditObject(), "make "+state, svc.updates.Put(&u))
}

// advanceRollouts releases updates whose trial has passed to all hosts, and halts updates that are failing.
func (svc *Service) advanceRollouts(ctx context.Context) error {
	updates, err := svc.updates.All()
	if len(updates) == 0 {
		return err
	}
	members, err := svc.members.All()
	if err != nil {
		return err
	}
	progress := svc.progressByUpdate(members, updates)
	for _, u := range updates {
		var failure *Failure
		var passed bool
		switch p := progress[u.ID]; {
		case u.State == Trial:
			passed, failure = svc.checkTrial(u, members)
		// Too many hosts have failed. The first of them is named as the reason.
		case u.State == ReleasedToAll && p.Failed >= max(minFailuresToHalt, (p.Done+p.Failed)/10):
			failure = &p.Failures[0]
		}
		if failure != nil {
			const severity = 3 // 1 is the highest
			// The status is empty, so the alert has no host address. "update-halted" is the alert's rule, u.Name is its
			// subject, and the last two arguments are its text in English and Chinese.
			svc.raise(failure.Host, &Status{}, "update-halted", u.Name, severity,
				u.auditObject()+" is halted: "+failure.Error, u.Name+" "+u.TargetVersion+" 的下发因该主机异常而停止")
			err = errors.Join(err, svc.setUpdateState(ctx, *u, Halted, failure.Host+": "+failure.Error))
		} else if passed {
			err = errors.Join(err, svc.setUpdateState(ctx, *u, ReleasedToAll, ""))
		}
	}
	return err
}

// checkTrial reports whether all trial hosts have installed the update and, after the soak time, still check in and
// serve the same ports. It returns a failure if the trial has failed.
func (svc *Service) checkTrial(u *Update, members map[string]*Member) (passed bool, failure *Failure) {
	passed = true
	for host, ports := range u.TrialHosts {
		m := members[host]
		if m == nil || m.RevokeReason != "" {
			return false, &Failure{host, "it was revoked"}
		}
		s := svc.statusOf(m)
		switch state := u.stateOn(s); {
		case state == failed:
			return false, &Failure{host, u.failure(s)}
		case s.isSilent():
			return false, &Failure{host, "it has fallen silent"}
		// Keep waiting until the host has installed the update and has checked in a full soak time later.
		case state != done || s.LastSeen.Sub(s.outcome(u.orderID()).At) < u.Soak:
			passed = false
		default:
			// The soak time is over. The host must still serve every port that it served before the update.
			if i := slices.IndexFunc(ports, func(p uint16) bool { return !slices.Contains(s.Ports, p) }); i >= 0 {
				return false, &Failure{host, fmt.Sprintf("it no longer serves port %d", ports[i])}
			}
		}
	}
	return passed, nil
}
