package ferry

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"fengsui/cascade/ferry/feed"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Settings holds an operator's choices. A folder that is "" is not used.
type Settings struct {
	ToParent, FromParent     string // without FromParent the link is one-way
	FromChildren, ToChildren string // ToChildren gets a subfolder for each child

	Every    time.Duration // between two rounds of reading and writing; all other times are multiples of it
	Keep     time.Duration // written files are removed after this time; 0 leaves that to whoever moves them
	MaxBytes int64         // of the written files that lie in one folder
}

// These times are counted in rounds. With the usual round of 10 s they are 1 minute, 5 minutes and 1 hour.
const (
	shortWait  = 6
	mediumWait = 30
	longWait   = 360
)

// Note is a small state of which only the newest version matters, such as a site's health. A note is sent when it has
// changed, and again now and then.
type Note struct {
	Read  func(to identity.Site) ([]byte, error) // returns nil if there is nothing for that neighbour
	Apply func(ctx context.Context, from identity.Peer, data []byte) error
	// WithFormerKey accepts the note also from a child whose key has just been replaced.
	WithFormerKey bool
	// InEveryFile sends the note also while it is unchanged. If the newest file lacks it, Apply gets nil.
	InEveryFile bool
}

// Store keeps the state of the links. All nodes of a site should see it. A state that is out of date does no harm.
type Store interface {
	List(prefix string) (map[string][]byte, error)
	Put(key string, value []byte) error
	Delete(key string) error
}

// ErrFormerKey is returned by Config.Admit, with the peer, for a child that still signs with its previous key.
var ErrFormerKey = errors.New("it is signed with a key that has been replaced")

// Config configures a Ferry. All fields except Notes and CheckRelease are required.
type Config struct {
	Site     identity.Site
	Settings Settings
	Store    Store
	Logger   *slog.Logger

	Sources map[string]feed.Source // by the first part of their feeds' names, which ends at a slash
	Notes   map[string]Note

	Signer func() Signer
	// Parent returns the parent, and its key as far as this site's certificates tell it. The key may be nil.
	Parent func() (identity.Site, *gmcrypto.PublicKey)
	// SiteKey returns this site's present or former key with the given fingerprint, or nil.
	SiteKey func(gmcrypto.Fingerprint) *gmcrypto.PrivateKey
	// Admit verifies the certificate chain of a file, and authorizes its sender. It may return feed.ErrLater.
	Admit func(chain []*identity.Certificate) (identity.Peer, error)
	// CheckRelease returns an error if a neighbour's release is too old. Its notes are then taken, and its feeds wait.
	CheckRelease func(identity.Site) error
	// HasLeft reports whether a site is no longer a child that needs files.
	HasLeft func(identity.Site) bool

	// Verifier returns the hash of an invitation's secret, or nil if there is no such invitation.
	Verifier func(invitation []byte) []byte
	// Enrol returns the answer to an applicant's request. It returns feed.ErrLater until a person has decided.
	Enrol func(ctx context.Context, applicant identity.Peer, request []byte) ([]byte, error)
}

// Ferry runs the links of a site that are made of files.
type Ferry struct{ cfg Config }

// New returns a Ferry; nothing happens before Run.
func New(cfg Config) *Ferry { return &Ferry{cfg: cfg} }

// runner holds the state of one call of Run. Only that call's goroutine uses it.
type runner struct {
	Config
	links map[identity.Site]*link
	tally tally
	files map[string]*inboxFile // the files that were left in the inboxes, by path
	saved map[string][]byte     // what the store holds
}

// Run reads and writes files until ctx ends. It fails only if the stored state cannot be read.
func (f *Ferry) Run(ctx context.Context) error {
	r, err := f.start()
	if err != nil {
		return err
	}
	for {
		r.runRound(ctx)
		if !task.Sleep(ctx, r.Settings.Every) {
			return nil
		}
	}
}

func (f *Ferry) start() (*runner, error) {
	r := &runner{Config: f.cfg, files: map[string]*inboxFile{}, saved: map[string][]byte{}}
	var err error
	r.links, r.tally, err = loadState(f.cfg.Store)
	for site, l := range r.links {
		r.saved[prefixLink+site.String()] = nil
		l.beginSeries()
	}
	return r, err
}

// runRound takes in the files that have come, and then writes those that are due.
func (r *runner) runRound(ctx context.Context) {
	parent, _ := r.Parent()
	if r.Settings.ToParent != "" && parent != "" {
		r.linkTo(parent).ToParent = true
	}
	inboxErr := errors.Join(r.readInboxes(ctx), r.takeResendRequests())
	for _, site := range slices.Sorted(maps.Keys(r.links)) {
		l := r.links[site]
		if r.isObsolete(l, parent) {
			delete(r.links, site)
			continue
		}
		err := r.serveLink(ctx, l)
		if ctx.Err() == nil {
			r.reportFault(&l.Fault, err)
		}
	}
	if ctx.Err() == nil {
		r.reportFault(&r.tally.Fault, inboxErr)
	}
	if err := r.save(); err != nil {
		r.Logger.Warn("the state of the links of files was not saved", "error", err)
	}
}

// isObsolete reports whether a link has ended. A child that has only just changed from the network to files may still
// seem to be connected, so its link stays while files come.
func (r *runner) isObsolete(l *link, parent identity.Site) bool {
	if l.ToParent {
		return l.Site != parent || r.Settings.ToParent == ""
	}
	return r.Settings.FromChildren == "" || (time.Since(l.In.Arrived) > r.rounds(mediumWait) && r.HasLeft(l.Site))
}

// reportFault stores the text of err for the status, and logs it if it is new.
func (r *runner) reportFault(stored *string, err error) {
	text := ""
	if err != nil {
		text = clipText(err.Error())
	}
	if text != "" && text != *stored {
		r.Logger.Warn("a link of files has a fault", "error", err)
	}
	*stored = text
}

func (r *runner) linkTo(site identity.Site) *link {
	if r.links[site] == nil {
		r.links[site] = &link{Site: site}
		r.links[site].beginSeries()
	}
	return r.links[site]
}

func (r *runner) rounds(n int) time.Duration { return time.Duration(n) * r.Settings.Every }

func newID() string {
	var id [8]byte
	_, _ = rand.Read(id[:]) // never fails
	return hex.EncodeToString(id[:])
}
