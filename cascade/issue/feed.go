package issue

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"

	"fengsui/cascade/ferry/feed"
	"fengsui/cascade/ferry/memconn"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// DocumentFeeds offers the policies for a child to package ferry. Each policy is a feed whose positions are its
// versions. A part holds the newest version, which stands for all earlier ones.
type DocumentFeeds struct {
	Server *Server
	Trust  Verifier
}

// StateFeed offers the log of policy states to package ferry. A part is one report.
type StateFeed struct{ Server *Server }

// newPartSession returns a session with a child that reads from input and writes to the returned connection.
func (s *Server) newPartSession(child identity.Site, input []byte) (*serverSession, *memconn.Conn) {
	conn := memconn.New(input)
	return &serverSession{
		Server:          s,
		conn:            wire.NewSmallConn(conn),
		peer:            identity.Peer{Site: child},
		acks:            make(chan uint64, 1),
		childVersions:   map[Key]uint64{},
		unendorsedAfter: map[Key]uint64{},
	}, conn
}

func (f DocumentFeeds) listDocuments() ([]*wire.StoredDocument, error) {
	listing, err := f.Server.documentIndex.current(f.Server.cfg.Ledger)
	if err != nil {
		return nil, err
	}
	return listing.since(0), nil
}

// Feeds implements feed.Source.
func (f DocumentFeeds) Feeds(to identity.Site, wasSent func(string) bool) (list []feed.Feed, _ error) {
	if !f.Server.cfg.Tree.Above(f.Server.cfg.Site, to) {
		return nil, nil
	}
	documents, err := f.listDocuments()
	if err != nil {
		return nil, err
	}
	ss, _ := f.Server.newPartSession(to, nil)
	for _, d := range documents {
		name := KeyOf(d.GetHeader()).String()
		// A child that has an older version gets the new one, even if it is no longer a recipient.
		if !wasSent(name) {
			due, err := ss.dueDocuments([]*wire.StoredDocument{d})
			if err != nil {
				return nil, err
			}
			if len(due) == 0 {
				continue
			}
		}
		list = append(list, feed.Feed{Name: name, End: d.GetHeader().GetVersion()})
	}
	return list, nil
}

// Read implements feed.Source. The base version comes along, because the child may not have received it.
func (f DocumentFeeds) Read(_ context.Context, to identity.Site, name string, _, _ uint64) (feed.Part, error) {
	documents, err := f.listDocuments()
	if err != nil {
		return feed.Part{}, err
	}
	i := slices.IndexFunc(documents, func(d *wire.StoredDocument) bool { return KeyOf(d.GetHeader()).String() == name })
	if i < 0 {
		return feed.Part{}, fmt.Errorf("there is no policy %s", name)
	}
	ss, out := f.Server.newPartSession(to, nil)
	due, err := ss.dueDocuments(documents[i : i+1])
	if err != nil {
		return feed.Part{}, err
	}
	if len(due) == 0 {
		due = documents[i : i+1]
	}
	for _, d := range due {
		if err := ss.sendDocument(d); err != nil {
			return feed.Part{}, err
		}
	}
	return feed.Part{First: 1, Last: documents[i].GetHeader().GetVersion(), Data: out.Written()}, nil
}

// Apply implements feed.Source.
func (f DocumentFeeds) Apply(ctx context.Context, from identity.Peer, _ string, data []byte) error {
	cfg := f.Server.cfg
	if !cfg.Tree.Above(from.Site, cfg.Site) {
		return fmt.Errorf("%s is not above %s", from.Site, cfg.Site)
	}
	client := &Client{cfg: ClientConfig{
		Site: cfg.Site, Ledger: cfg.Ledger, Sealer: cfg.Sealer, Trust: f.Trust, Tree: cfg.Tree, Logger: cfg.Logger,
	}}
	s := &session{Client: client, conn: wire.NewSmallConn(memconn.New(data))}
	if err := s.read(ctx); !errors.Is(err, io.EOF) {
		return feed.Classify(err)
	}
	if len(s.results) == 0 {
		return io.ErrUnexpectedEOF
	}
	// Only the last version decides. As on a link, it can do without a base version that was refused.
	last := s.results[len(s.results)-1]
	if last.GetCode() != wire.CodeOK && last.GetCode() != wire.CodeStaleVersion {
		return &wire.Error{Code: last.GetCode(), Text: last.GetText()}
	}
	return nil
}

// Feeds implements feed.Source.
func (f StateFeed) Feeds(to identity.Site, _ func(string) bool) ([]feed.Feed, error) {
	cfg := f.Server.cfg
	if !cfg.Tree.Above(to, cfg.Site) {
		return nil, nil
	}
	_, logID, last, err := readHelloState(cfg.Ledger, cfg.Tree, cfg.Site)
	return []feed.Feed{{Log: hex.EncodeToString(logID[:]), End: last}}, err
}

// Read implements feed.Source.
func (f StateFeed) Read(_ context.Context, _ identity.Site, _ string, first, last uint64) (feed.Part, error) {
	cfg := f.Server.cfg
	report, through, err := readChanges(cfg.Ledger, cfg.Sealer, cfg.Tree, cfg.Site, first-1)
	if err != nil {
		return feed.Part{}, err
	}
	if through < first { // the changes that were there have been superseded or removed
		through = last
	}
	out := memconn.New(nil)
	if len(report.GetStates()) > 0 {
		err = wire.NewSmallConn(out).Write(&wire.IssueUp{Body: &wire.IssueUp_Report{Report: report}})
	}
	return feed.Part{First: first, Last: through, Data: out.Written()}, err
}

// Apply implements feed.Source.
func (f StateFeed) Apply(ctx context.Context, from identity.Peer, _ string, data []byte) error {
	ss, _ := f.Server.newPartSession(from.Site, data)
	var frame wire.IssueUp
	if err := ss.conn.Read(&frame); err != nil {
		return err
	}
	report := frame.GetReport()
	if report == nil || !ss.cfg.Tree.Above(ss.cfg.Site, from.Site) {
		return wire.Refuse(wire.CodeMalformed, "want a child's report of policy states")
	}
	// Earlier reports may be missing, so a later network session must not resume after this one.
	report.Through = 0
	return feed.Classify(ss.handleReport(ctx, report))
}
