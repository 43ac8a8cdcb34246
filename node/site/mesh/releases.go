package mesh

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"fengsui/cascade/register"
	"fengsui/federation/cluster"
	"fengsui/federation/gossip"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/node/site/membership"
	"fengsui/node/storage/schema"
)

// A node of a release below ability.Minimum would apply commands in another way, so it gets and sends no data. It still
// gossips, so that its upgrade is noticed, and may ask to join, so that it learns the reason.

func isTooOld(meta gossip.Meta) bool { return levelOf(meta).Lacks(ability.DeliverRecords) }

// trackOldNodes keeps m.oldNodes current until ctx ends, and closes the streams that such nodes have opened.
func (m *Mesh) trackOldNodes(ctx context.Context) {
	var known map[string]string
	for {
		changed := m.Gossip.Watch()
		versions := map[string]string{}
		for _, member := range m.Gossip.Members() {
			if isTooOld(member.Meta) {
				versions[member.Name] = member.Meta.Version
			}
		}
		if !maps.Equal(versions, known) {
			known = versions
			m.oldNodes.Store(&versions)
			m.Link.Readmit()
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}

func (m *Mesh) refuseNode(node, version string) error {
	return ability.Refuse(node, version, m.Config.Node, m.Version)
}

// checkNodeRelease returns an error if a node of this site is too old for streams of the kind.
func (m *Mesh) checkNodeRelease(node string, kind link.Kind) error {
	versions := m.oldNodes.Load()
	if versions == nil || kind == link.KindLink || kind == link.KindGossip || kind == link.KindMember {
		return nil
	}
	if version, isOld := (*versions)[node]; isOld {
		return m.refuseNode(node, version)
	}
	return nil
}

// checkChildRelease returns an error if an admitted peer belongs to a child that is too old for streams of the kind. Such
// a child still reports itself, and keeps its certificate current.
func (m *Mesh) checkChildRelease(p identity.Peer, kind link.Kind) error {
	if p.Role != identity.RoleNode || p.Site == m.Site {
		return nil
	}
	switch kind {
	case link.KindLink, link.KindEnrol, link.KindAgent, link.KindHeartbeat, link.KindHealth, link.KindRenew, link.KindTopology:
		return nil
	}
	version, err := register.ReadOldVersion(m.Ledger.Table(schema.TableRegister), p.Site)
	if version != "" {
		return ability.Refuse(p.Site.String(), version, m.Site.String(), m.Version)
	}
	return err
}

// CheckNodeReleases returns an error that names the first node of the site that is too old.
func (m *Mesh) CheckNodeReleases() error {
	for _, s := range m.Servers() {
		if err := m.checkNodeRelease(s.Node, link.KindRaft); err != nil {
			return err
		}
	}
	return nil
}

// CheckNewcomerRelease refuses a node that is too old to join. It waits until a new node has been heard, because a vote
// for a node that is then refused could cost the site its quorum.
func (m *Mesh) CheckNewcomerRelease(ctx context.Context, node string) error {
	for {
		changed := m.Gossip.Watch()
		meta := m.MetaOf(node)
		isHeard := meta != gossip.Meta{}
		isMember := slices.ContainsFunc(m.Servers(), func(s cluster.Server) bool { return s.Node == node })
		if isHeard && isTooOld(meta) {
			return fmt.Errorf("%w: %w", membership.ErrRefused, m.refuseNode(node, meta.Version))
		}
		if isHeard || isMember {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s has not told its release yet: %w", node, context.Cause(ctx))
		case <-changed:
		}
	}
}
