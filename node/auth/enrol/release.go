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

// AnyNode in NodeKeys, like a name with a zero fingerprint, represents a node whose key was not recorded. See
// peerauth.Authorizer.
const AnyNode = "*"

// releaseProbeTimeout limits the probe of the inviting site's release. An enrolling peer has three seconds to present
// its invite.
const releaseProbeTimeout = 2 * time.Second

// checkRelease refuses to enrol at a site that runs the first release. That release does not know heartbeat streams,
// whereas later ones refuse them to an enrolling peer. Any other failure is left for the enrolment itself to report.
func checkRelease(ctx context.Context, cfg *Config, transport *link.Transport, target link.Target) error {
	stream, err := transport.OpenStream(ctx, target, link.KindHeartbeat)
	if err == nil {
		defer func() { _ = stream.Close() }() // nothing was sent
		// The peer's rejection of the stream kind may arrive only with the first read.
		if err = stream.SetReadDeadline(time.Now().Add(releaseProbeTimeout)); err == nil {
			_, err = stream.Read(make([]byte, 1))
		}
	} else if !errors.Is(err, link.ErrKindUnknown) && !errors.Is(err, link.ErrKindRefused) {
		return err
	}
	if !errors.Is(err, link.ErrKindUnknown) {
		return nil
	}
	return wire.Refuse(wire.CodeVersion,
		"%s runs release %s (format 1), which is too old to work with this one, %s (format 2): upgrade %s first, then run the same command again",
		target.Site, register.FirstRelease, cmp.Or(cfg.Release, "a later release"), target.Site)
}
