//go:build linux

package tree_test

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/analyze/alert"
	"fengsui/cascade/acts"
	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/cascade/query"
	"fengsui/cascade/register"
	"fengsui/cascade/upload"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/federation/link"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/enrol"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/site/mesh"
	"fengsui/node/storage/schema"
)

var quiet = slog.New(slog.DiscardHandler)

// child is a county without Raft, sensor and API. Its keys, certificates, link, tables and cascade clients are the real
// ones.
type child struct {
	site   identity.Site
	listen string // an address of its own on loopback: the parent limits the handshakes of each address
	codec  *journal.Codec
	ledger *fsmtest.Ledger

	siteKey, nodeKey *gmcrypto.PrivateKey
	chain            []*identity.Certificate // of the node
	trust            *identity.Trust
	sealer           *gmcrypto.Sealer

	process journal.Process
	batches uint64
	lane    journal.Stream
	alerts  []string // the ids of all that it has produced
	newest  atomic.Pointer[wire.Row]

	heartbeat  *register.Heartbeat
	policies   *issue.Client
	disconnect func() error // nil while it is offline
}

func childTables() []fsm.Spec {
	return []fsm.Spec{
		{Name: schema.TableRegister, Kinds: register.Kinds(), Table: register.NewTable()},
		{Name: schema.TableJournal, Kinds: journal.Kinds(), Table: journal.NewTable()},
		{Name: schema.TableIssue, Kinds: issue.Kinds(), Table: issue.NewTable()},
		{Name: schema.TableActs, Kinds: acts.Kinds(), Table: acts.NewTable()},
		{Name: schema.TableCases, Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()},
	}
}

// newChild returns the i-th county of the province: 440101 to 440199, 440201 and so on.
func newChild(i int, codec *journal.Codec, l *fsmtest.Ledger) *child {
	return &child{
		site:    identity.Site(fmt.Sprintf("44%02d%02d", i/99+1, i%99+1)),
		listen:  fmt.Sprintf("127.1.%d.%d:0", i/99+1, i%99+1),
		codec:   codec,
		ledger:  l,
		process: journal.NewProcess(time.Now()),
	}
}

// enrol has the child invited, and asks over a guest's link as `node init` does.
func (c *child) enrol(ctx context.Context, p *parent) error {
	invite, err := p.Invite(ctx, api.InviteRequest{Purpose: "site", Site: c.site.String(), Approve: true})
	if err != nil {
		return err
	}
	token, err := register.ParseToken(invite.Token)
	if err != nil {
		return err
	}
	var errs [3]error
	c.siteKey, errs[0] = gmcrypto.GenerateKey()
	c.nodeKey, errs[1] = gmcrypto.GenerateKey()
	c.sealer, errs[2] = gmcrypto.NewSealer([]byte(rand.Text()[:16]))
	if err := errors.Join(errs[:]...); err != nil {
		return err
	}
	request, err := identity.NewRequest(c.siteKey, c.site, "")
	if err != nil {
		return err
	}
	from := time.Now().Add(-time.Minute)
	guest, err := identity.NewEnrolmentCertificate(c.nodeKey, c.site, "n1", from)
	if err != nil {
		return err
	}
	transport, err := c.transport([]*identity.Certificate{guest}, register.VerifyParent(token, time.Now))
	if err != nil {
		return err
	}
	defer transport.Close()
	enrolled, err := register.Enrol(ctx, register.EnrolConfig{
		Token: token, Request: request, ChannelKey: c.nodeKey.Public(), Name: "县" + c.site.String(),
		Open: func(ctx context.Context) (net.Conn, error) {
			return transport.OpenStream(ctx, link.Target{Addr: p.addr, Site: parentSite}, link.KindEnrol)
		},
	})
	if err != nil {
		return err
	}
	own, err := identity.IssueNode(c.siteKey, enrolled.Chain[0], "n1", c.nodeKey.Public(), from, 24*time.Hour)
	c.chain, c.trust = append([]*identity.Certificate{own}, enrolled.Chain...), identity.NewTrust(enrolled.Chain[1])
	return err
}

func (c *child) transport(
	chain []*identity.Certificate, verify func([]*identity.Certificate) (identity.Peer, error),
) (*link.Transport, error) {
	return link.Open(link.Config{
		Listen: c.listen,
		Key:    c.nodeKey,
		Chain:  func() []*identity.Certificate { return chain },
		Verify: verify,
		Logger: quiet,
	})
}

// Sign implements journal.Signer.
func (c *child) Sign(label gmcrypto.Label, msg []byte) ([]byte, error) {
	return c.siteKey.Sign(label, msg)
}

// Chain implements journal.Signer.
func (c *child) Chain() (list [][]byte) {
	for _, cert := range c.chain[1:] {
		list = append(list, cert.Raw())
	}
	return list
}

// Search implements query.Searcher: the newest alert matches.
func (c *child) Search(_ context.Context, _ *wire.Query, found func(*wire.Row) bool) (uint64, *wire.Aggregates, error) {
	found(c.newest.Load())
	return 1, nil, nil
}

func (c *child) summary() (*wire.Summary, error) {
	key := c.siteKey.Public().Fingerprint()
	return &wire.Summary{Site: c.site.String(), Sites: []*wire.SiteState{{
		Site:      c.site.String(),
		Name:      "县" + c.site.String(),
		Parent:    parentSite,
		Version:   "test",
		Key:       key[:],
		Certified: c.chain[1].NotBefore().Unix(),
		Nodes:     []*wire.NodeState{{Node: "n1", Address: c.listen, Alive: true, Leader: true}},
		Health:    register.EncodeHealth(&wire.SiteHealth{Captures: 1, Inputs: 2, Rules: 40_000, Enforcement: "on"}),
	}}}, nil
}

// connect prepares a new link with all sessions that a county holds. They begin when start is closed.
func (c *child) connect(addr string, start <-chan struct{}) error {
	transport, err := c.transport(c.chain, mesh.Verifier(c.trust))
	if err != nil {
		return err
	}
	loops, err := c.loops(transport, addr)
	if err != nil {
		return errors.Join(err, transport.Close())
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	errs := make([]error, len(loops))
	for i, run := range loops {
		running.Go(func() {
			select {
			case <-start:
				errs[i] = run(ctx)
			case <-ctx.Done():
			}
		})
	}
	c.disconnect = func() error {
		c.disconnect = nil
		cancel()
		err := transport.Close()
		running.Wait()
		return errors.Join(err, errors.Join(errs...))
	}
	return nil
}

func (c *child) loops(transport *link.Transport, addr string) ([]func(context.Context) error, error) {
	line, err := uplink.New(uplink.Config{
		Transport: transport,
		Logger:    quiet,
		Parent:    func() uplink.Parent { return uplink.Parent{Site: parentSite, Addrs: []string{addr}} },
	})
	if err != nil {
		return nil, err
	}
	open := func(kind link.Kind) func(context.Context) (net.Conn, error) {
		return func(ctx context.Context) (net.Conn, error) { return line.Open(ctx, kind) }
	}
	var errs [6]error
	var (
		up     *upload.Client
		hub    *query.Hub
		asked  *query.Client
		charts *register.Server
	)
	c.heartbeat, errs[0] = register.NewHeartbeat(register.HeartbeatConfig{
		Open:    open(link.KindHeartbeat),
		Summary: c.summary,
		Logger:  quiet,
	})
	c.policies, errs[1] = issue.NewClient(issue.ClientConfig{
		Site:   c.site,
		Ledger: c.ledger.Table(schema.TableIssue),
		Sealer: c.sealer,
		Trust:  c.trust,
		Open:   open(link.KindIssue),
		Logger: quiet,
	})
	up, errs[2] = upload.NewClient(upload.ClientConfig{
		Origin: c.site,
		Ledger: c.ledger.Table(schema.TableJournal),
		Sealer: c.sealer,
		Codec:  c.codec,
		Signer: c,
		Trust:  c.trust,
		Open:   open(link.KindUpload),
		Logger: quiet,
	})
	hub, errs[3] = query.NewHub(query.HubConfig{
		Site:     c.site,
		Searcher: c,
		Known:    func() ([]query.Place, error) { return nil, nil },
		Logger:   quiet,
	})
	asked, errs[4] = query.NewClient(query.ClientConfig{
		Site:   c.site,
		Hub:    hub,
		Open:   open(link.KindQuery),
		Logger: quiet,
	})
	unused := enrol.Authority{} // nobody enrols at a child
	charts, errs[5] = register.NewServer(register.ServerConfig{
		Site:    c.site,
		Node:    "n1",
		Ledger:  c.ledger.Table(schema.TableRegister),
		Issuer:  unused,
		Secrets: unused,
		Trust:   c.trust,
		Logger:  quiet,
		Root:    c.chain[2].Fingerprint,
		Nodes:   func() []*wire.NodeAddress { return nil },
	})
	if err := errors.Join(errs[:]...); err != nil {
		return nil, err
	}
	replicate := func(table string, kind link.Kind) func(context.Context) error {
		log := &acts.Log{
			Site:    c.site,
			Ledger:  c.ledger.Table(table),
			Sealer:  c.sealer,
			Lasting: kind == link.KindCases,
			Logger:  quiet,
		}
		return func(ctx context.Context) error { return log.Uplink(ctx, parentSite, open(kind)) }
	}
	return []func(context.Context) error{
		transport.Run, line.Run, c.heartbeat.Run, c.policies.Run, up.Run, asked.Run,
		func(ctx context.Context) error { return charts.WatchTopology(ctx, open(link.KindTopology)) },
		replicate(schema.TableActs, link.KindActs), replicate(schema.TableCases, link.KindCases),
	}, nil
}

// produce commits one batch of alerts to the child's own ledger.
func (c *child) produce(ctx context.Context, count int) error {
	var records []journal.Record
	var class wire.Class
	for range count {
		now := time.Now()
		a := &alert.Alert{
			Time:     now,
			First:    now,
			Last:     now,
			Count:    1,
			Detector: "signature",
			SID:      2_000_001,
			Msg:      "SQL injection in a URL",
			Severity: 3,
			Proto:    "TCP",
			Action:   "allowed",
			Src:      netip.MustParseAddrPort("198.51.100.7:40000"),
			Dst:      netip.MustParseAddrPort("10.106.0.80:80"),
		}
		rand.Read(a.ID[:])
		of, r, err := alertrecord.Encode(a, c.site, "n1", now)
		if err != nil {
			return err
		}
		class, records, c.alerts = of, append(records, r), append(c.alerts, hex.EncodeToString(a.ID[:]))
		row := &wire.Row{Origin: c.site.String(), Id: a.ID[:], Type: r.Type, At: r.At}
		for _, part := range r.Parts {
			row.Payload = append(row.Payload, part.Data...)
		}
		c.newest.Store(row)
	}
	batch, err := c.codec.Form(records)
	if err != nil {
		return err
	}
	c.batches++
	formed := journal.Formed{
		Origin:  c.site,
		Class:   class,
		Process: c.process,
		Number:  c.batches,
		Outline: batch.Outline,
		Sealed:  batch.Seal(c.sealer, class),
	}
	value, err := c.ledger.Table(schema.TableJournal).Propose(ctx, ledger.Command{
		Kind: journal.KindAppend,
		Body: formed.Encode(),
	})
	if err != nil {
		return err
	}
	answer, err := journal.DecodeAnswer(value)
	c.lane = journal.Stream{Origin: c.site, Epoch: answer.Epoch, Class: class}
	return err
}

// delivered is nil when the parent answers heartbeats and has acknowledged every alert.
func (c *child) delivered() error {
	if beat := c.heartbeat.State(); !beat.Connected {
		return errors.Join(errors.New("no heartbeat is answered"), beat.Err)
	}
	return c.ledger.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		lane, err := journal.StreamOf(b, c.lane)
		if err == nil && lane.Delivered() != uint64(len(c.alerts)) {
			return fmt.Errorf("%d of %d alerts are delivered", lane.Delivered(), len(c.alerts))
		}
		return err
	})
}

// receive waits until the child has verified and committed a version of a policy.
func (c *child) receive(ctx context.Context, key issue.Key, version uint64) (*wire.StoredDocument, error) {
	store := issue.Store{Ledger: c.ledger.Table(schema.TableIssue), Sealer: c.sealer}
	for {
		changed := store.Ledger.WatchTopic(issue.TopicDocuments)
		dossier, err := store.DocumentInfo(key)
		if err != nil {
			return nil, err
		}
		if held := dossier.Version(version); held != nil {
			return held, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// apply receives a version of a policy, reports it as applied, and returns its body.
func (c *child) apply(ctx context.Context, key issue.Key, version uint64) ([]byte, error) {
	store := issue.Store{Ledger: c.ledger.Table(schema.TableIssue), Sealer: c.sealer}
	reporter, err := issue.NewReporter(issue.ReporterConfig{
		Site:   c.site,
		Node:   "n1",
		Ledger: store.Ledger,
		Sealer: c.sealer,
	})
	if err != nil {
		return nil, err
	}
	held, err := c.receive(ctx, key, version)
	if err != nil {
		return nil, err
	}
	body, err := store.Body(held)
	return body, errors.Join(err, reporter.Report(ctx, issue.Report{
		Key:     key,
		Version: version,
		InForce: version,
		State:   wire.StateApplied,
		At:      time.Now(),
	}))
}
