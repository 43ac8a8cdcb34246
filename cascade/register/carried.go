package register

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"time"

	"fengsui/cascade/ferry/feed"
	"fengsui/cascade/ferry/memconn"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ctxsync"
)

// fileSessionPrefix begins the ID of a session whose heartbeats come in files. The ledger stores that ID with the link,
// so every node can tell the carrier.
const fileSessionPrefix = "by files"

// IsByFiles reports whether a link is, or last was, made of files.
func IsByFiles(l *wire.Link) bool { return bytes.HasPrefix(l.GetSession(), []byte(fileSessionPrefix)) }

// EncodeSummary returns the heartbeat that FileSessions.Report takes at the parent.
func EncodeSummary(summary *wire.Summary) ([]byte, error) {
	out := memconn.New(nil)
	beat := &wire.Heartbeat{Version: wire.Version, Number: 1, Summary: fitSummary(summary)}
	err := wire.NewSmallConn(out).Write(&wire.RegisterUp{Body: &wire.RegisterUp_Heartbeat{Heartbeat: beat}})
	return out.Written(), err
}

// FileSessions stands in for the heartbeat sessions of the children that send files, and answers requests to enrol that
// come in files. It is safe for concurrent use.
type FileSessions struct {
	server *Server

	mu       ctxsync.Mutex // held during commits
	sessions map[identity.Site]*session
	pending  map[identity.Site][]byte // the key with which an applicant waits for a person's decision
}

// NewFileSessions returns the sessions of this node, of which there are none yet.
func (s *Server) NewFileSessions() *FileSessions {
	return &FileSessions{server: s, sessions: map[identity.Site]*session{}, pending: map[identity.Site][]byte{}}
}

func (f *FileSessions) sessionLocked(child identity.Site) *session {
	if f.sessions[child] == nil {
		se := &session{Server: f.server, peer: identity.Peer{Site: child}}
		_, _ = rand.Read(se.id[:]) // never fails
		copy(se.id[:], fileSessionPrefix)
		se.trackSession(child, se.id, true /* open */)
		f.sessions[child] = se
	}
	return f.sessions[child]
}

// Report handles the heartbeat of a child that the caller has authorized.
func (f *FileSessions) Report(ctx context.Context, child identity.Peer, heartbeat []byte) error {
	conn := wire.NewSmallConn(memconn.New(heartbeat))
	var up wire.RegisterUp
	if err := conn.Read(&up); err != nil {
		return err
	}
	if up.GetHeartbeat() == nil {
		return errWrongStream("heartbeats")
	}
	if _, err := wire.CheckVersion(up.GetHeartbeat().GetVersion()); err != nil {
		return err
	}
	if f.server.cfg.Tree.Document().RoleOf(f.server.cfg.Site, child.Site) == "" {
		return wire.Refuse(wire.CodeForbidden, "%s is not below %s", child, f.server.cfg.Site)
	}
	if err := f.mu.Lock(ctx); err != nil {
		return feed.Classify(err)
	}
	defer f.mu.Unlock()
	se := f.sessionLocked(child.Site)
	se.linked = true // only Keep takes the link from another session
	return feed.Classify(se.handleHeartbeat(ctx, conn, up.GetHeartbeat()))
}

// Keep keeps the given children online, and commits their waiting summaries. It ends all other sessions, whose links
// Server.Run then marks as offline. It leaves the link of a child that is connected over the network alone.
func (f *FileSessions) Keep(ctx context.Context, online map[identity.Site]bool) (errs error) {
	// A caller whose context has ended still wants the sessions closed.
	if err := f.mu.Lock(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	defer f.mu.Unlock()
	for child, se := range f.sessions {
		if !online[child] {
			errs = errors.Join(errs, se.commitSummary(ctx))
			se.trackSession(child, se.id, false /* open */)
			delete(f.sessions, child)
		}
	}
	for child := range online {
		member, err := readMember(f.server.cfg.Ledger, wire.PurposeSite, child, "")
		l := member.GetLink()
		if err != nil || member.GetState() != wire.EnrolApproved || (l.GetOnline() && !IsByFiles(l)) {
			errs = errors.Join(errs, err)
			continue
		}
		se := f.sessionLocked(child)
		if !l.GetOnline() || !bytes.Equal(l.GetSession(), se.id[:]) {
			errs = errors.Join(errs, se.commitLink(ctx, true /* online */))
		}
		errs = errors.Join(errs, se.commitSummary(ctx))
	}
	return errs
}

// Enrol serves a request to enrol, and returns the reply. A refusal has both a reply and an error. While the request
// waits for a person, the error wraps feed.ErrLater.
func (f *FileSessions) Enrol(ctx context.Context, applicant identity.Peer, request []byte) ([]byte, error) {
	if err := f.mu.Lock(ctx); err != nil {
		return nil, feed.Classify(err)
	}
	defer f.mu.Unlock()
	waits := feed.Classify(wire.Refuse(wire.CodeBusy, "%s asks to enrol: fengsui site approve %s", applicant.Site,
		applicant.Site))
	member, err := readMember(f.server.cfg.Ledger, wire.PurposeSite, applicant.Site, "")
	if err != nil {
		return nil, feed.Classify(err)
	}
	// Each time a request is served, it is committed again.
	if member.GetState() == wire.EnrolPending && bytes.Equal(f.pending[applicant.Site], fingerprint(applicant.Key)) {
		return nil, waits
	}
	delete(f.pending, applicant.Site)

	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	conn := memconn.New(request)
	refusal := feed.Classify(f.server.ServeEnrol(ctx, conn, applicant, func() {}))
	if errors.Is(refusal, feed.ErrLater) {
		return nil, refusal
	}
	var reply wire.RegisterDown
	if err := wire.NewSmallConn(memconn.New(conn.Written())).Read(&reply); err != nil {
		return nil, err
	}
	if reply.GetEnrol().GetState() == wire.EnrolPending {
		f.pending[applicant.Site] = fingerprint(applicant.Key)
		return nil, waits
	}
	return conn.Written(), refusal
}
