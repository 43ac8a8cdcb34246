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

// AnyNode is a wildcard name in NodeKeys, the map from the names of a site's nodes to their key fingerprints. It is
// stored for a node that has never heard from its site, and so knows no keys. peerauth.Authorizer then admits any node
// of the site, until the site's ledger lists node keys.
const AnyNode = "*"

// releaseProbeTimeout limits how long checkRelease waits for the inviting site's answer. It is short, because that site
// allows an enrolling peer only three seconds to present its invite.
const releaseProbeTimeout = 2 * time.Second

// checkRelease refuses to enrol at a site that runs the first release of the program.
//
// It tells the releases apart by opening a heartbeat stream. The first release does not know this kind of stream, and
// answers link.ErrKindUnknown. Later releases know the kind, and refuse it to an enrolling peer with
// link.ErrKindRefused.
//
// Any other error in opening the stream is returned. Any other error in reading the stream is ignored, and left for the
// enrolment itself to report.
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
