package appaudit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/business"
	"fengsui/analyze/engine"
	"fengsui/analyze/sigma"
	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/node/site/policy"
	"fengsui/node/storage/lwwstore"
)

const (
	// DaysMax is how many days of usage statistics are kept.
	DaysMax = 31
	// SaveInterval is how often a node calls [Service.Save].
	SaveInterval = 5 * time.Minute
	// baselineAAD is the additional authenticated data with which the file of baselines is encrypted.
	baselineAAD = "business actors"
)

// Config connects a Service to its node.
type Config struct {
	business.Site // callbacks that give the detector local information, such as the working days
	Node          string
	Observations  *lwwstore.Store // the replicated key-value store that holds the usage statistics
	File          string          // path of the file with the learnt baselines
	Sealer        *gmcrypto.Sealer
	// InstallDetector installs the detector. It is called with nil to remove it when no business system is defined.
	InstallDetector func(engine.Detector)
	Logger          *slog.Logger
	OnDamaged       func() // optional; called if File cannot be read
}

// Service audits the use of business systems (an organization's applications). Each system is defined by a description,
// which gives its name, its servers and so on. Descriptions arrive as policies, and the Service holds the active ones.
// It is safe for concurrent use.
type Service struct {
	// Memory holds the learnt baselines and the usage that has been counted but not yet stored.
	Memory business.Memory

	cfg               Config
	byAccount, byRole *lwwstore.Collection[business.Day] // keyed by date/system/node
	systems           atomic.Pointer[[]*business.System]
	startOnce         sync.Once

	flushMu sync.Mutex
	// unstored holds the totals that the observation store has not accepted yet, by key. It has at most one for each
	// system and day.
	unstored map[string]business.Day
}

// New returns a Service without descriptions.
func New(cfg Config) *Service {
	// There is one key per day, system and node. The limit allows for three nodes.
	const maxKeys = 3 * (DaysMax + 1) * business.SystemsMax
	const ttl = DaysMax * 24 * time.Hour
	return &Service{
		cfg:      cfg,
		unstored: map[string]business.Day{},
		byAccount: lwwstore.NewCollection[business.Day](cfg.Observations, lwwstore.Options{
			Name:             "business-accounts",
			MaxKeysPerOrigin: maxKeys,
			TTL:              ttl,
		}),
		// The statistics by role contain no account names, so only they are replicated to the parent site.
		byRole: lwwstore.NewCollection[business.Day](cfg.Observations, lwwstore.Options{
			Name:             "business-roles",
			ReplicateUp:      true,
			MaxKeysPerOrigin: maxKeys,
			TTL:              ttl,
		}),
	}
}

// appendSystems appends the systems described in a policy to list.
func appendSystems(list []*business.System, name string, body []byte) ([]*business.System, error) {
	// A policy's body may bundle several files.
	for _, f := range sigma.Unbundle(name, body) {
		more, err := business.Read(f.Name, f.Text)
		if err != nil {
			return nil, err
		}
		for _, s := range more {
			if business.Named(list, s.Name) != nil {
				return nil, fmt.Errorf("%s: another file or document describes %q: give this one another name", f.Name,
					s.Name)
			}
		}
		list = append(list, more...)
		if len(list) > business.SystemsMax {
			return nil, fmt.Errorf("%s: there are more than %d systems in all", f.Name, business.SystemsMax)
		}
	}
	return list, nil
}

// Build implements policy.Builder. Its first result is a function that activates the described systems and returns
// their number. Its second result gives the reason for each document that it refuses. If two policies describe a system
// of the same name, the policy of the higher site wins.
func (svc *Service) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	var list []*business.System
	refused := map[policy.Key]string{}
	// A document's string form begins with the site code of its issuer. A site's code sorts before those of the sites
	// below it, so the policies of higher sites come first.
	sorted := slices.SortedFunc(slices.Values(docs), func(x, y policy.Document) int {
		return cmp.Compare(x.String(), y.String())
	})
	for _, d := range sorted {
		if longer, err := appendSystems(list, d.Name, d.Body); err != nil {
			refused[d.Key] = err.Error()
		} else {
			list = longer
		}
	}
	return func(context.Context) (int, error) {
		svc.applySystems(list)
		return len(list), nil
	}, refused
}

// applySystems installs a detector for the given systems, or removes the detector if there are none. The first time
// that there are systems, it also loads the saved baselines.
func (svc *Service) applySystems(list []*business.System) {
	if len(list) == 0 {
		if svc.systems.Swap(nil) != nil {
			svc.cfg.InstallDetector(nil)
		}
		return
	}
	svc.startOnce.Do(func() {
		if err := svc.restore(); err != nil && !errors.Is(err, os.ErrNotExist) {
			svc.cfg.Logger.Warn("the baselines of business systems must be relearned", "file", svc.cfg.File,
				"error", err)
			if svc.cfg.OnDamaged != nil {
				svc.cfg.OnDamaged()
			}
		}
	})
	svc.systems.Store(&list)
	svc.cfg.InstallDetector(business.NewDetector(list, svc.cfg.Site, &svc.Memory))
}

func (svc *Service) restore() error {
	text, err := os.ReadFile(svc.cfg.File)
	if err == nil {
		text, err = svc.cfg.Sealer.Open(nil, text, []byte(baselineAAD))
	}
	if err != nil {
		return err
	}
	return svc.Memory.Restore(text)
}

// Systems returns the active descriptions.
func (svc *Service) Systems() []*business.System {
	if systems := svc.systems.Load(); systems != nil {
		return *systems
	}
	return nil
}

// SystemAt returns the name of the first system that has a server at an address, or "" if there is none.
func (svc *Service) SystemAt(a netip.Addr) string {
	for _, s := range svc.Systems() {
		if s.Serves(a) {
			return s.Name
		}
	}
	return ""
}

// Save stores the usage statistics and the learnt baselines.
func (svc *Service) Save() error {
	if err := errors.Join(svc.saveBaselines(), svc.flushUsage(time.Now())); err != nil {
		return fmt.Errorf("record business system usage: %w", err)
	}
	return nil
}

// saveBaselines writes the baselines to their encrypted file. If there are none, it leaves the file as it is.
func (svc *Service) saveBaselines() error {
	text, err := svc.Memory.Save()
	if text == nil {
		return err
	}
	return durable.WriteFile(svc.cfg.File, svc.cfg.Sealer.Seal(nil, text, []byte(baselineAAD)), 0o600)
}

// flushUsage adds the usage counted since the last call to this node's daily statistics in the observation store. If the
// store refuses them, the next call tries again.
func (svc *Service) flushUsage(now time.Time) error {
	svc.flushMu.Lock()
	defer svc.flushMu.Unlock()
	for _, counted := range svc.Memory.TakeDays() {
		key := counted.Date + "/" + counted.System + "/" + svc.cfg.Node
		day, isUnstored := svc.unstored[key]
		if !isUnstored {
			var err error
			day, _, err = svc.byAccount.Get(svc.cfg.Observations.Site(), key)
			if err != nil {
				return err
			}
		}
		day.Merge(counted)
		svc.unstored[key] = day
	}
	oldestShown := dateDaysAgo(now, DaysMax)
	maps.DeleteFunc(svc.unstored, func(_ string, day business.Day) bool { return day.Date < oldestShown })
	if len(svc.unstored) == 0 {
		return nil
	}
	roles := map[string]business.Day{}
	for key, day := range svc.unstored {
		roles[key] = day.ByRole()
	}
	if err := errors.Join(svc.byAccount.PutAll(svc.unstored), svc.byRole.PutAll(roles)); err != nil {
		return err
	}
	clear(svc.unstored)
	return nil
}

// dateDaysAgo returns the date, in Beijing time, of the day that is daysAgo days before now.
func dateDaysAgo(now time.Time, daysAgo int) string {
	return business.Beijing(now).AddDate(0, 0, -daysAgo).Format(time.DateOnly)
}
