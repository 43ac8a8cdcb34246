// Package upstream joins a site to another vendor's platform above it. It is the client of the interface that package
// thirdparty serves, so the platform above can also be a Fengsui site. docs/en/platforms.md is the contract.
//
// The site's leader runs one task for each part of the interface, so that a failing part holds back no other. All state
// is replicated within the site, and a new leader continues where the last one stopped:
//
//   - The link, the queue of alerts and the accepted policies are documents. A batch of alerts is committed before it
//     is sent, so that it is repeated unchanged after a crash, and the platform counts it once.
//   - The marks of uploaded records and the tasks' failures are observations. A lost mark only repeats an upload.
//
// A Service is safe for concurrent use.
package upstream

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/platformdata"
	"fengsui/node/infra/background"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
	"fengsui/node/site/policy"
	"fengsui/node/site/thirdparty"
	"fengsui/node/soc/exchange"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	registerPath = "/register"
	documentID   = "current" // each collection holds one document
	auditObject  = "upstream platform"

	maxProductLength = 48
	maxTokenLength   = 1024
	markTTL          = 365 * 24 * time.Hour
)

// The values of permissions, besides the kinds of records and of policies.
const (
	kindAlert      = "alert"
	acceptWarnings = "warnings"
	acceptRecords  = "records"
)

// AlertFeed is the part of an [alertfeed.Follower] that the upload of alerts needs.
type AlertFeed interface {
	EndPosition() (records.Position, error)
	Read(ctx context.Context, span records.Span, visit func(*alertfeed.Alert)) (records.Portion, error)
	SetCheckpoint(records.Position)
}

// Config configures a Service. All fields are required.
type Config struct {
	Site         identity.Site
	Product      string // the program's name and version
	Docs         *docstore.Store
	Observations *lwwstore.Store
	Logger       *slog.Logger
	Jobs         *background.Runner
	Mask         platformdata.MaskFunc

	Alerts AlertFeed
	// Items lists the site's records of one kind. since is when the site joined.
	Items func(ctx context.Context, kind string, since time.Time) ([]platformdata.Item, error)
	// Query answers a query of the platform, and audits it.
	Query func(context.Context, api.QueryRequest) (api.QueryResult, error)

	// IssuePolicy and WithdrawPolicy act on this site's own policies. They report a refusal as an *api.Problem.
	IssuePolicy    func(ctx context.Context, kind, name, text string) error
	WithdrawPolicy func(ctx context.Context, kind, name string) error
	// PolicyState returns the state of one of this site's own policies at this site.
	PolicyState func(ctx context.Context, kind, name string) (api.PolicySite, error)
	// OpenWarning opens the draft of a warning, once for each ID.
	OpenWarning func(context.Context, exchange.WarningReport) error
	// ReplaceRecords stores the whole set of records that the platform passes down.
	ReplaceRecords func([]platformdata.PlatformRecord) error
}

// PlatformPermissions says what the operator allows. Whatever is not listed does not happen.
type PlatformPermissions struct {
	Upload []string `json:"upload,omitempty" maxItems:"32" doc:"alert, and kinds of records"`
	Accept []string `json:"accept,omitempty" maxItems:"32" doc:"ruleset, sigma, indicators, blocklist, warnings, records"`
	Answer []string `json:"answer,omitempty" maxItems:"32" doc:"the stores alerts, events and logs"`
}

// AllPermissions returns every value that a permission can have.
func AllPermissions() PlatformPermissions {
	return PlatformPermissions{
		Upload: append([]string{kindAlert}, platformdata.Kinds()...),
		Accept: []string{
			policy.KindRuleset, policy.KindSigma, policy.KindIndicators, policy.KindBlocklist,
			acceptWarnings, acceptRecords,
		},
		Answer: []string{"alerts", "events", "logs"},
	}
}

func (p PlatformPermissions) check() error {
	all := AllPermissions()
	for _, list := range []struct {
		name         string
		given, known []string
	}{{"upload", p.Upload, all.Upload}, {"accept", p.Accept, all.Accept}, {"answer", p.Answer, all.Answer}} {
		for _, value := range list.given {
			if !slices.Contains(list.known, value) {
				return docstore.Invalidf("%s: %.40q is not one of the choices %s", list.name, value,
					strings.Join(list.known, ", "))
			}
		}
	}
	return nil
}

// describe returns the permissions for the audit trail.
func (p PlatformPermissions) describe() string {
	return "upload=" + strings.Join(p.Upload, ",") + " accept=" + strings.Join(p.Accept, ",") +
		" answer=" + strings.Join(p.Answer, ",")
}

// link is the site's registration with the platform. Registration is random, and new each time the site joins.
type link struct {
	docstore.Head
	PlatformPermissions
	Registration string    `json:"registration"`
	URL          string    `json:"url"`
	Roots        string    `json:"roots,omitempty"`
	Token        string    `json:"token"`
	Code         string    `json:"code"`
	Joined       time.Time `json:"joined"`
}

// Service manages the link to the platform above.
type Service struct {
	cfg      Config
	links    *docstore.Collection[*link]
	queues   *docstore.Collection[*alertQueue]
	policies *docstore.Collection[*policyList]
	marks    *lwwstore.Collection[mark]    // by the key of a record
	failures *lwwstore.Collection[failure] // by task

	uploadingSessions atomic.Int32 // that are running the upload of alerts
	missedAlerts      atomic.Uint64
}

// New returns a Service. It exchanges nothing unless Run is running.
func New(cfg Config) *Service {
	return &Service{
		cfg:      cfg,
		links:    docstore.Open[*link](cfg.Docs, "upstream-links", 1),
		queues:   docstore.Open[*alertQueue](cfg.Docs, "upstream-alerts", 1),
		policies: docstore.Open[*policyList](cfg.Docs, "upstream-policies", 1),
		marks: lwwstore.NewCollection[mark](cfg.Observations,
			lwwstore.Options{Name: "upstream-marks", TTL: markTTL}),
		failures: lwwstore.NewCollection[failure](cfg.Observations,
			lwwstore.Options{Name: "upstream-failures", TTL: markTTL}),
	}
}

// readDocument returns a copy of a collection's only document. If there is none yet, it is empty and has the version 0.
func readDocument[T any, P interface {
	*T
	docstore.Document
}](collection *docstore.Collection[P]) (P, error) {
	all, err := collection.All()
	doc := P(new(T))
	if stored, ok := all[documentID]; ok {
		*doc = *stored
	}
	doc.Heading().ID = documentID
	return doc, err
}

func (l *link) exists() bool { return l.Version != 0 }

// readLink is like readDocument, but fails if the site has joined no platform.
func (s *Service) readLink() (*link, error) {
	l, err := readDocument(s.links)
	if err == nil && !l.exists() {
		err = api.Problemf(api.CodeNotFound, "see: fengsui help platform join",
			"this site has joined no platform above")
	}
	return l, err
}

// JoinPlatformRequest is a request to register with a platform.
type JoinPlatformRequest struct {
	PlatformPermissions
	URL        string `json:"url" maxLength:"300"`
	Invitation string `json:"invitation" minLength:"1" maxLength:"128"`
	Roots      string `json:"roots,omitempty" maxLength:"65536" doc:"PEM; an SM2 root selects TLCP; absent: the system's"`
}

// Join registers the site with a platform, in the place of any earlier one. It can be repeated after a failure. Alerts
// that still wait are kept, and all records are uploaded again.
func (s *Service) Join(ctx context.Context, r JoinPlatformRequest) error {
	if err := r.check(); err != nil {
		return err
	}
	c, err := newClient(r.URL, r.Roots, r.Invitation)
	if err != nil {
		return err
	}
	defer c.close()
	known, err := s.register(ctx, c)
	if err != nil {
		return api.Problemf(api.CodeRefused, "check the address, the root and the invitation, and repeat the command",
			"register with the platform: %v", err)
	}
	return docstore.Retry(func() error {
		l, err := readDocument(s.links)
		if err != nil {
			return err
		}
		queue, err := s.prepareQueue(l)
		if err != nil {
			return err
		}
		if len(queue.Pending) == 0 {
			queue.Delivered = *known.Batches
		}
		joined := &link{
			Head:                l.Head,
			PlatformPermissions: r.PlatformPermissions,
			Registration:        rand.Text(),
			URL:                 r.URL,
			Roots:               r.Roots,
			Token:               c.secret,
			Code:                wire.Clip(known.Site),
			Joined:              time.Now().UTC(),
		}
		return s.cfg.Docs.Commit(ctx, auditObject, "joined the platform at "+r.URL+" "+r.describe(),
			s.links.Put(joined), s.queues.Put(queue))
	})
}

// register trades the client's invitation for a token.
func (s *Service) register(ctx context.Context, c *client) (registration, error) {
	// The nonce is derived with the site's key, so that a repeated command gets the same token.
	nonce := s.cfg.Docs.Sealer.BlindIndex("upstream nonce", []byte(c.secret))
	request := thirdparty.Registration{
		Invitation: c.secret,
		Nonce:      hex.EncodeToString(nonce),
		Product:    s.cfg.Product[:min(len(s.cfg.Product), maxProductLength)],
	}
	var response struct{ Token string }
	if err := c.post(ctx, registerPath, request, &response); err != nil {
		return registration{}, err
	}
	if response.Token == "" || len(response.Token) > maxTokenLength {
		return registration{}, missingMember(registerPath, "token")
	}
	c.secret = response.Token
	return c.readRegistration(ctx)
}

// prepareQueue returns the queue of alerts for a change of the link l. Unless l uploads alerts, the queue moves to the
// end of the ledger, so that alerts from a time without permission never go up.
func (s *Service) prepareQueue(l *link) (*alertQueue, error) {
	queue, err := readDocument(s.queues)
	if err == nil && !slices.Contains(l.Upload, kindAlert) {
		var end records.Position
		end, err = s.cfg.Alerts.EndPosition()
		queue.Position = end.String()
	}
	return queue, err
}

// Allow replaces the permissions. Policies of a kind that is no longer accepted are withdrawn.
func (s *Service) Allow(ctx context.Context, p PlatformPermissions) error {
	if err := p.check(); err != nil {
		return err
	}
	return docstore.Retry(func() error {
		l, err := s.readLink()
		if err != nil {
			return err
		}
		changes := []docstore.Change{s.links.Put(l)}
		if !slices.Contains(l.Upload, kindAlert) {
			queue, err := s.prepareQueue(l)
			if err != nil {
				return err
			}
			changes = append(changes, s.queues.Put(queue))
		}
		l.PlatformPermissions = p
		return s.cfg.Docs.Commit(ctx, auditObject, "allowed the platform "+p.describe(), changes...)
	})
}

// Leave forgets the token and the alerts that wait. The platform's policies are then withdrawn.
func (s *Service) Leave(ctx context.Context) error {
	return docstore.Retry(func() error {
		l, linkErr := s.readLink()
		queue, queueErr := readDocument(s.queues)
		if err := errors.Join(linkErr, queueErr); err != nil {
			return err
		}
		// The queue is emptied and not removed, so that its version never repeats.
		return s.cfg.Docs.Commit(ctx, auditObject, "left the platform",
			s.links.Remove(l), s.queues.Put(&alertQueue{Head: queue.Head}))
	})
}
