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

// AnyNode is a wildcard name in NodeKeys. Like a name with a zero fingerprint, it stands for a node whose key was not
// recorded. See peerauth.Authorizer.
const AnyNode = "*"

// releaseProbeTimeout limits the probe of the inviting site's release. An enrolling peer has three seconds to present
// its invite.
const releaseProbeTimeout = 2 * time.Second

// checkRelease refuses to enrol at a site that runs the first release of the program. It tells the releases apart by
// opening a heartbeat stream: the first release answers link.ErrKindUnknown, whereas later ones know the kind and
// refuse it to an enrolling peer with link.ErrKindRefused. Any other error in opening the stream is returned. An error
// in reading it is left for the enrolment itself to report.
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
