package hosts

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/storage/docstore"
)

// These ages mark the stages in the lifetime of a host's key. A key is due for renewal at keyRenewalAge.
const (
	keyRenewalAge = 60 * day
	keyExpiryAge  = 90 * day  // an older key is valid only for renewal
	maxKeyAge     = 455 * day // a year after keyExpiryAge, the key is not accepted at all
)

// Member is an enrolled host. Its ID is its name.
type Member struct {
	docstore.Head
	Group        string               `json:"group,omitempty"`
	Enrolled     time.Time            `json:"enrolled"`
	Key          gmcrypto.Fingerprint `json:"key"`
	KeySince     time.Time            `json:"key_since"`
	NextKey      gmcrypto.Fingerprint `json:"next_key,omitzero"` // replaces Key when it is first used
	RevokeReason string               `json:"revoked,omitempty"` // the reason for revocation; "": not revoked
	// Isolation is a device's hold on the host, or a user's isolation as release 0.7.0 stores it. Hold says which.
	Isolation *Isolation   `json:"isolation,omitempty"`
	Hold      responseHold `json:"hold,omitempty"`
	// Reviewed is the number of the host's reported file changes that a user has accepted.
	Reviewed int `json:"reviewed,omitempty"`
}

// Invitation allows hosts to enrol. Its ID is the digest of its secret, which is not stored.
type Invitation struct {
	docstore.Head
	Group    string    `json:"group,omitempty"`
	UsesLeft int       `json:"left" doc:"hosts that may still use it"`
	Until    time.Time `json:"until"`
	Token    string    `json:"token,omitempty" doc:"shown once"`
	Warning  string    `json:"warning,omitempty" doc:"why the address in a new token seems wrong"`
}

// invitationID returns the first 16 bytes of the secret's digest, in hexadecimal.
func invitationID(secret string) string { return fmt.Sprintf("%.16x", gmcrypto.SM3([]byte(secret))) }

// Invite creates an enrolment token for the given number of hosts.
func (svc *Service) Invite(
	ctx context.Context, group string, hostCount int, validFor time.Duration,
) (*Invitation, error) {
	if hostCount < 1 || hostCount > hostsMax || validFor <= 0 || validFor > 30*day {
		return nil, docstore.Invalidf("an invitation is for 1 to %d hosts and at most 30 days", hostsMax)
	}
	token := protocol.Token{
		Site:   svc.cfg.Site,
		Root:   svc.cfg.Authority.Root().Fingerprint(),
		Nodes:  svc.cfg.Nodes(),
		Secret: rand.Text(),
	}
	invitation := &Invitation{
		Head:     docstore.Head{ID: invitationID(token.Secret)},
		Group:    group,
		UsesLeft: hostCount,
		Until:    time.Now().Add(validFor),
	}
	// Retry runs the function again if its commit conflicts with another write.
	err := docstore.Retry(func() error {
		all, err := svc.invitations.All()
		if err != nil {
			return err
		}
		// Remove used-up and expired invitations in the same commit.
		var changes []docstore.Change
		for _, old := range all {
			// Age returns a lower bound, so a positive age means that Until is certainly in the past.
			if old.UsesLeft <= 0 || svc.cfg.Docs.Clock.Age(old.Until) > 0 {
				changes = append(changes, svc.invitations.Remove(old))
			}
		}
		return svc.cfg.Docs.Commit(ctx, "invitation "+invitation.ID, fmt.Sprintf("invite %d hosts", hostCount),
			append(changes, svc.invitations.Put(invitation))...)
	})
	// The token is set only after the commit, so that the secret is returned but never stored.
	invitation.Token = token.Text()
	if svc.cfg.AddressWarning != nil {
		invitation.Warning = svc.cfg.AddressWarning(ctx)
	}
	return invitation, err
}

func (in *Invitation) isUsedUpOrExpired() bool { return in.UsesLeft <= 0 || time.Now().After(in.Until) }

// Invitations lists the invitations that can still be used.
func (svc *Service) Invitations() ([]*Invitation, error) {
	all, err := svc.invitations.All()
	list := slices.DeleteFunc(slices.AppendSeq([]*Invitation{}, maps.Values(all)), (*Invitation).isUsedUpOrExpired)
	slices.SortFunc(list, func(a, b *Invitation) int { return a.Until.Compare(b.Until) })
	return list, err
}

// RevokeInvitation deletes an invitation. Hosts that have used it stay enrolled.
func (svc *Service) RevokeInvitation(ctx context.Context, id string) error {
	return docstore.Retry(func() error {
		invitation, err := svc.invitations.Get(id)
		if err != nil {
			return err
		}
		return svc.cfg.Docs.Commit(ctx, "invitation "+id, "take back", svc.invitations.Remove(invitation))
	})
}

// isSimpleName reports whether s has 1 to 64 bytes, begins with an ASCII letter or digit, and contains only ASCII
// letters, digits and characters from punctuation.
func isSimpleName(s, punctuation string) bool {
	const alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	return s != "" && len(s) <= 64 && strings.Contains(alphanumeric, s[:1]) &&
		strings.Trim(s, alphanumeric+punctuation) == ""
}

// maxHostNameBytes leaves room for the collection in the key of a member.
const maxHostNameBytes = 96

// isHostName reports whether a name is in lower case, and each of its labels could be the name of a host in a log.
func isHostName(name string) bool {
	if _, err := netip.ParseAddr(name); err == nil || name != strings.ToLower(name) {
		return false
	}
	if isSimpleName(name, ".-_") {
		return true
	}
	isInvalid := func(label string) bool { return label == "" || hostmap.HostName(label) != label }
	isShort := len(name) <= maxHostNameBytes && utf8.RuneCountInString(name) <= 64
	return isShort && !slices.ContainsFunc(strings.Split(name, "."), isInvalid)
}

// enrol adds a host to the site. It is idempotent for the same key.
func (svc *Service) enrol(ctx context.Context, hello protocol.Hello, key gmcrypto.Fingerprint) error {
	if !isHostName(hello.Host) {
		return refusal("a host's name has up to 64 letters or 32 Chinese characters, without capitals, " +
			"and is no address or path: choose one with --name")
	}
	svc.enrolMu.Lock()
	defer svc.enrolMu.Unlock()
	return docstore.Retry(func() error {
		existing, err := svc.members.Get(hello.Host)
		alreadyEnrolled := err == nil && existing.Key == key && existing.RevokeReason == ""
		if alreadyEnrolled && svc.cfg.Docs.Clock.Age(existing.KeySince) < maxKeyAge {
			return nil
		}
		invitation, err := svc.invitations.Get(invitationID(hello.Invitation))
		unusable := err == nil && invitation.isUsedUpOrExpired()
		switch {
		case errors.Is(err, docstore.ErrUnknown) || unusable:
			return refusal("the token is unknown, used up or too old: ask the site for another")
		case err != nil:
			return err
		// The name is taken by a host that has another key, is revoked, or has a key that is too old.
		case existing != nil:
			return refusal(
				"the site has a host of that name: choose another with --name, or have the site remove the old one")
		}
		updated, now := *invitation, time.Now()
		updated.UsesLeft--
		m := &Member{
			Head:     docstore.Head{ID: hello.Host},
			Group:    invitation.Group,
			Enrolled: now,
			Key:      key,
			KeySince: now,
		}
		return svc.cfg.Docs.Commit(ctx, "host "+m.ID, "enrol by invitation "+invitation.ID,
			svc.invitations.Put(&updated),
			svc.members.Put(m))
	})
}

// authenticate returns the named member if key belongs to it. The first use of NextKey makes that the current key.
func (svc *Service) authenticate(ctx context.Context, host string, key gmcrypto.Fingerprint) (*Member, error) {
	m, err := svc.members.Get(host)
	keyMismatch := err == nil && key != m.Key && key != m.NextKey
	switch {
	case errors.Is(err, docstore.ErrUnknown) || keyMismatch:
		return nil, refusal("no host of that name has that key")
	case err != nil:
		return nil, err
	case m.RevokeReason != "":
		return nil, refusal("the site has revoked this host")
	case svc.cfg.Docs.Clock.Age(m.KeySince) > maxKeyAge:
		return nil, refusal(
			"the key has lapsed more than a year ago: have the site remove the host, and enrol it again")
	case key == m.Key:
		return m, nil
	}
	// The host has used NextKey for the first time.
	renewed := *m
	renewed.Key = key
	renewed.NextKey = gmcrypto.Fingerprint{}
	renewed.KeySince = time.Now()
	return &renewed, svc.cfg.Docs.Commit(ctx, "host "+host, "renew its key", svc.members.Put(&renewed))
}

// findMember finds a host by name or by IP address. An address must identify exactly one host that is not revoked and
// has reported recently. It is compared with Status.Address, which is set only if the host connects from that address
// and also lists the address as its own.
func (svc *Service) findMember(host string) (*Member, error) {
	addr, parseErr := netip.ParseAddr(host)
	if parseErr != nil {
		return svc.members.Get(host)
	}
	all, err := svc.members.All()
	if err != nil {
		return nil, err
	}
	isThere := func(at machine) bool { return at.Address == addr.Unmap().String() }
	var matches []*Member
	for _, m := range all {
		if s := svc.statusOf(m); m.RevokeReason == "" && !s.isSilent() && slices.ContainsFunc(s.listMachines(), isThere) {
			matches = append(matches, m)
		}
	}
	if len(matches) != 1 {
		return nil, fmt.Errorf("%w: %d hosts report from %s; give a name", docstore.ErrUnknown, len(matches), addr)
	}
	return matches[0], nil
}

// updateMember applies edit to a copy of a member and commits it.
func (svc *Service) updateMember(ctx context.Context, host, auditText string, edit func(*Member) error) error {
	return docstore.Retry(func() error {
		old, err := svc.findMember(host)
		if err != nil {
			return err
		}
		m := *old
		if err := edit(&m); err != nil {
			return err
		}
		return svc.cfg.Docs.Commit(ctx, "host "+m.ID, auditText, svc.members.Put(&m))
	})
}

// Revoke denies a host further access. Its reports are kept, and its name stays reserved.
func (svc *Service) Revoke(ctx context.Context, host, reason string) error {
	if strings.TrimSpace(reason) == "" {
		return docstore.Invalidf("say why the host is revoked")
	}
	return svc.updateMember(ctx, host, "revoke", func(m *Member) error {
		m.RevokeReason = reason
		return nil
	})
}

// Remove deletes a revoked host, and frees its name.
func (svc *Service) Remove(ctx context.Context, host string) error {
	m, err := svc.members.Get(host)
	if err != nil {
		return err
	}
	if m.RevokeReason == "" {
		return docstore.Invalidf("%s is not revoked: revoke it first", host)
	}
	if err := svc.cfg.Docs.Commit(ctx, "host "+host, "remove", svc.members.Remove(m)); err != nil {
		return err
	}
	svc.mu.Lock()
	delete(svc.unsavedStatuses, host)
	delete(svc.limiters, host)
	svc.mu.Unlock()
	return errors.Join(svc.statuses.Delete(host), svc.findings.Delete(host), svc.fileChanges.Delete(host))
}

// AcceptChanges marks the given number of a host's oldest file changes as reviewed, so that they no longer lower its
// security score.
func (svc *Service) AcceptChanges(ctx context.Context, host string, changes int) error {
	return svc.updateMember(ctx, host, "accept changes of files", func(m *Member) error {
		m.Reviewed = max(m.Reviewed, min(changes, svc.statusOf(m).Changes))
		return nil
	})
}
