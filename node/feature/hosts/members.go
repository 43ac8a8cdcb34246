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

	"fengsui/gmcrypto"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/storage/docstore"
)

// The life of a host's key.
const (
	renewAfter = 60 * day
	lapseAfter = 90 * day  // from here on it is good for renewal only
	deadAfter  = 455 * day // and a year later for nothing
)

// Member is a host that the site has taken in. Its ID is its name.
type Member struct {
	docstore.Head
	Group     string               `json:"group,omitempty"`
	Enrolled  time.Time            `json:"enrolled"`
	Key       gmcrypto.Fingerprint `json:"key"`
	KeySince  time.Time            `json:"key_since"`
	NextKey   gmcrypto.Fingerprint `json:"next_key,omitzero"` // takes the place of Key when it is first used
	Revoked   string               `json:"revoked,omitempty"` // why
	Isolation *Isolation           `json:"isolation,omitempty"`
	Hold      hold                 `json:"hold,omitempty"`
	Reviewed  int                  `json:"reviewed,omitempty"` // of Status.Changes
}

// Invitation lets hosts enrol. Its ID is the digest of its secret, which is kept nowhere.
type Invitation struct {
	docstore.Head
	Group string    `json:"group,omitempty"`
	Left  int       `json:"left" doc:"hosts that may still use it"`
	Until time.Time `json:"until"`
	Token string    `json:"token,omitempty" doc:"shown once"`
}

func invitationID(secret string) string { return fmt.Sprintf("%.16x", gmcrypto.SM3([]byte(secret))) }

// Invite makes a token for so many hosts.
func (f *Service) Invite(ctx context.Context, group string, hosts int, valid time.Duration) (*Invitation, error) {
	if hosts < 1 || hosts > hostsMax || valid <= 0 || valid > 30*day {
		return nil, docstore.Invalidf("an invitation is for 1 to %d hosts and at most 30 days", hostsMax)
	}
	token := protocol.Token{Site: f.cfg.Site, Root: f.cfg.Authority.Root().Fingerprint(), Nodes: f.cfg.Nodes(), Secret: rand.Text()}
	in := &Invitation{Head: docstore.Head{ID: invitationID(token.Secret)}, Group: group, Left: hosts, Until: time.Now().Add(valid)}
	err := docstore.Retry(func() error {
		all, err := f.invitations.All()
		if err != nil {
			return err
		}
		var changes []docstore.Change
		for _, old := range all {
			if old.Left <= 0 || f.cfg.Docs.Clock.Age(old.Until) > 0 {
				changes = append(changes, f.invitations.Remove(old))
			}
		}
		return f.cfg.Docs.Commit(ctx, "invitation "+in.ID, fmt.Sprintf("invite %d hosts", hosts), append(changes, f.invitations.Put(in))...)
	})
	in.Token = token.Text()
	return in, err
}

func (in *Invitation) spent() bool { return in.Left <= 0 || time.Now().After(in.Until) }

// Invitations lists those that can still be used.
func (f *Service) Invitations() ([]*Invitation, error) {
	all, err := f.invitations.All()
	list := slices.DeleteFunc(slices.AppendSeq([]*Invitation{}, maps.Values(all)), (*Invitation).spent)
	slices.SortFunc(list, func(a, b *Invitation) int { return a.Until.Compare(b.Until) })
	return list, err
}

// Uninvite takes an invitation back. Hosts that have used it stay.
func (f *Service) Uninvite(ctx context.Context, id string) error {
	return docstore.Retry(func() error {
		in, err := f.invitations.Get(id)
		if err != nil {
			return err
		}
		return f.cfg.Docs.Commit(ctx, "invitation "+id, "take back", f.invitations.Remove(in))
	})
}

// plain tells a text of letters, digits and, after the first, some signs.
func plain(s, signs string) bool {
	const alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	return s != "" && len(s) <= 64 && strings.Contains(alphanumeric, s[:1]) && strings.Trim(s, alphanumeric+signs) == ""
}

// enrol takes a host in. Asked again with the same key, it has nothing to do.
func (f *Service) enrol(ctx context.Context, hello protocol.Hello, key gmcrypto.Fingerprint) error {
	if _, err := netip.ParseAddr(hello.Host); err == nil || !plain(hello.Host, ".-_") || hello.Host != strings.ToLower(hello.Host) {
		return refusal("a host's name is up to 64 small letters, digits, dots, dashes and underscores, and no address: choose one with --name")
	}
	f.enrolling.Lock()
	defer f.enrolling.Unlock()
	return docstore.Retry(func() error {
		known, err := f.members.Get(hello.Host)
		if err == nil && known.Key == key && known.Revoked == "" && f.cfg.Docs.Clock.Age(known.KeySince) < deadAfter {
			return nil
		}
		in, err := f.invitations.Get(invitationID(hello.Invitation))
		switch {
		case errors.Is(err, docstore.ErrUnknown) || err == nil && in.spent():
			return refusal("the token is unknown, used up or too old: ask the site for another")
		case err != nil:
			return err
		case known != nil:
			return refusal("the site has a host of that name: choose another with --name, or have the site remove the old one")
		}
		used, now := *in, time.Now()
		used.Left--
		m := &Member{Head: docstore.Head{ID: hello.Host}, Group: in.Group, Enrolled: now, Key: key, KeySince: now}
		return f.cfg.Docs.Commit(ctx, "host "+m.ID, "enrol by invitation "+in.ID, f.invitations.Put(&used), f.members.Put(m))
	})
}

// recognise returns the member whose key that is.
func (f *Service) recognise(ctx context.Context, host string, key gmcrypto.Fingerprint) (*Member, error) {
	m, err := f.members.Get(host)
	switch {
	case errors.Is(err, docstore.ErrUnknown) || err == nil && key != m.Key && key != m.NextKey:
		return nil, refusal("no host of that name has that key")
	case err != nil:
		return nil, err
	case m.Revoked != "":
		return nil, refusal("the site has revoked this host")
	case f.cfg.Docs.Clock.Age(m.KeySince) > deadAfter:
		return nil, refusal("the key has lapsed more than a year ago: have the site remove the host, and enrol it again")
	case key == m.Key:
		return m, nil
	}
	renewed := *m
	renewed.Key, renewed.NextKey, renewed.KeySince = key, gmcrypto.Fingerprint{}, time.Now()
	return &renewed, f.cfg.Docs.Commit(ctx, "host "+host, "renew its key", f.members.Put(&renewed))
}

// find takes a name, or the address that exactly one host has and comes from.
func (f *Service) find(host string) (*Member, error) {
	addr, notAddress := netip.ParseAddr(host)
	if notAddress != nil {
		return f.members.Get(host)
	}
	all, err := f.members.All()
	if err != nil {
		return nil, err
	}
	var there []*Member
	for _, m := range all {
		if s := f.statusOf(m); m.Revoked == "" && !s.silent() && s.Address == addr.Unmap().String() {
			there = append(there, m)
		}
	}
	if len(there) != 1 {
		return nil, fmt.Errorf("%w: %d hosts report from %s; give a name", docstore.ErrUnknown, len(there), addr)
	}
	return there[0], nil
}

// change edits a copy of a member and commits it.
func (f *Service) change(ctx context.Context, host, what string, edit func(*Member) error) error {
	return docstore.Retry(func() error {
		old, err := f.find(host)
		if err != nil {
			return err
		}
		m := *old
		if err := edit(&m); err != nil {
			return err
		}
		return f.cfg.Docs.Commit(ctx, "host "+m.ID, what, f.members.Put(&m))
	})
}

// Revoke shuts a host out. What it has reported stays, and so does its name.
func (f *Service) Revoke(ctx context.Context, host, reason string) error {
	if strings.TrimSpace(reason) == "" {
		return docstore.Invalidf("say why the host is revoked")
	}
	return f.change(ctx, host, "revoke", func(m *Member) error {
		m.Revoked = reason
		return nil
	})
}

// Remove forgets a revoked host, and frees its name.
func (f *Service) Remove(ctx context.Context, host string) error {
	m, err := f.members.Get(host)
	if err != nil {
		return err
	}
	if m.Revoked == "" {
		return docstore.Invalidf("%s is not revoked: revoke it first", host)
	}
	if err := f.cfg.Docs.Commit(ctx, "host "+host, "remove", f.members.Remove(m)); err != nil {
		return err
	}
	f.mu.Lock()
	delete(f.unsaved, host)
	delete(f.visitors, host)
	f.mu.Unlock()
	return errors.Join(f.statuses.Delete(host), f.findings.Delete(host), f.changes.Delete(host))
}

// Review says that somebody has looked at the first so many changes of a host's files: they no longer weigh on its score.
func (f *Service) Review(ctx context.Context, host string, changes int) error {
	return f.change(ctx, host, "accept changes of files", func(m *Member) error {
		m.Reviewed = max(m.Reviewed, min(changes, f.statusOf(m).Changes))
		return nil
	})
}
