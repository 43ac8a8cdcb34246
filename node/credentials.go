package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/damagemod"
)

func (n *Node) loadCredentials() error {
	pass, err := n.Config.Passphrase()
	if err != nil {
		return err
	}
	// Load the node's keys. A damaged key file is first restored from its spare copy.
	n.Cred, err = damagemod.Credentials(n.Inventory, n.Config, pass)
	if err != nil {
		return err
	}
	m := n.Cred.Member
	if m.Site != n.Site || m.Node != n.Config.Node {
		return fmt.Errorf("the data directory %s belongs to %s/%s, the configuration says %s/%s", n.Config.Data,
			m.Site, m.Node, n.Site, n.Config.Node)
	}
	// The keys belong to this node, so the inventory of the data directory may now make spare copies of its files.
	n.Inventory.MarkTrusted()
	n.renewCertificateIfDue(time.Now())
	return n.checkClock()
}

// renewCertificateIfDue renews the node's certificate when that is due. On failure the current one stays, and the next
// check tries again.
func (n *Node) renewCertificateIfDue(now time.Time) {
	if !n.Cred.RenewalDue(now) {
		return
	}
	if err := n.Cred.Renew(now); err != nil {
		n.Log.Error("the node's certificate could not be renewed", "error", err, "clock", beijing.Stamp(now))
		return
	}
	n.Log.Info("the node's certificate was renewed", "until", n.Cred.Certificate().NotAfter())
}

// checkClock detects a clock that is earlier than the validity of the node's certificates. Otherwise every handshake
// would fail without naming the cause.
func (n *Node) checkClock() error {
	now := time.Now()
	_, err := n.Cred.Trust.Verify(n.Cred.Chain(), now)
	// A site below the top may start with an expired certificate, so that it can ask its parent for a renewal.
	if errors.Is(err, identity.ErrExpired) && !n.Cred.IsTop() {
		n.Log.Warn("the site's certificate has lapsed: the parent is asked to renew it, and does nothing else for this site until then",
			"clock", beijing.Stamp(now))
		return nil
	}
	if err != nil {
		if hint := enrol.ClockHint(err, now); hint != "" {
			return fmt.Errorf("the node's own certificate is not valid: %w: %s", err, hint)
		}
		return fmt.Errorf("the node's own certificate is not valid: %w", err)
	}
	return nil
}

// renewLoop keeps the node's certificate valid. It checks often, because the clock may be changed in either direction
// at any time.
func (n *Node) renewLoop(ctx context.Context) error {
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			n.renewCertificateIfDue(time.Now())
		}
	}
}

// certificateExpiryWarning is how long before its expiry an unrenewed certificate degrades the node's health.
const certificateExpiryWarning = 20 * 24 * time.Hour

func (n *Node) checkCertificate(context.Context) (telemetry.State, string) {
	left := time.Until(n.Cred.Certificate().NotAfter())
	switch {
	case left < 0:
		return telemetry.Failing, "the node's certificate has ended: is the clock right?"
	case left < certificateExpiryWarning:
		return telemetry.Degraded, fmt.Sprintf("the node's certificate ends in %d days and was not renewed",
			int(left.Hours()/24))
	}
	return telemetry.OK, ""
}
