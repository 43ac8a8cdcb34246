package enrol

import (
	"cmp"
	"context"
	"errors"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
)

// AnyNode in a NodeKeys, like a name with a zero fingerprint, stands for a node whose key was not recorded: see peerauth.Authorizer.
const AnyNode = "*"

// releaseProbeTimeout bounds the look at the inviting site's release; a guest has three seconds to show its invitation.
const releaseProbeTimeout = 2 * time.Second

// checkRelease refuses to enrol at a site of the first release. That one does not know heartbeat streams; later ones refuse them to a guest.
// Any other failure is left to the enrolment itself.
func checkRelease(ctx context.Context, cfg *Config, transport *link.Transport, at link.Target) error {
	s, err := transport.OpenStream(ctx, at, link.KindHeartbeat)
	if err == nil {
		defer func() { _ = s.Close() }() // nothing was sent
		if err = s.SetReadDeadline(time.Now().Add(releaseProbeTimeout)); err == nil {
			_, err = s.Read(make([]byte, 1))
		}
	} else if !errors.Is(err, link.ErrKindUnknown) && !errors.Is(err, link.ErrKindRefused) {
		return err
	}
	if !errors.Is(err, link.ErrKindUnknown) {
		return nil
	}
	return wire.Refuse(wire.CodeVersion, "%s runs release %s (format 1), which is too old to work with this one, %s (format 2): upgrade %s first, then run the same command again",
		at.Site, register.FirstRelease, cmp.Or(cfg.Release, "a later release"), at.Site)
}
