package builtin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/catalog"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/federation/durable"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

const (
	// newSiteMarkerFile exists in a data directory from `node init` until the site's own policy is in the ledger.
	newSiteMarkerFile = "new-site"

	retryInterval = 250 * time.Millisecond
	installWait   = 20 * time.Second // how long Switch waits; long, because the whole rule set is recompiled
)

// MarkNewSite writes a marker file into a data directory. If the node of that directory founds a site, the marker makes
// it switch built-in detection on at its first start.
func MarkNewSite(dataDir string) error {
	return durable.WriteFile(filepath.Join(dataDir, newSiteMarkerFile),
		[]byte("Built-in detection is switched on at the first start.\n"), 0o600)
}

func isMarkedNew(dataDir string) bool {
	_, err := os.Stat(filepath.Join(dataDir, newSiteMarkerFile))
	return err == nil
}

// IsNewSite reports whether this node has founded a site whose defaults are not in the ledger yet.
func (s *Service) IsNewSite() bool { return s.cfg.Founder && isMarkedNew(s.cfg.Data) }

// needsDefaults reports whether a site without a choice of its own is to have everything switched on.
func (s *Service) needsDefaults() bool { return s.IsNewSite() || s.cfg.IsOldSite }

// Run issues the initial policy if this node has founded a new site, or belongs to an old one that has none. It retries
// until the ledger accepts the policy. It then removes the marker file and waits for ctx to end.
func (s *Service) Run(ctx context.Context) error {
	for s.needsDefaults() {
		_, err := s.issueSwitches(ctx, NameSite, nil)
		if err == nil {
			// SetUpNewSite stores the site's other defaults, such as the alerts that it accepts from security devices.
			err = s.cfg.SetUpNewSite(ctx)
		}
		if err == nil {
			break
		}
		s.cfg.Logger.Debug("the policy of built-in detection waits for the ledger", "error", err)
		if !task.Sleep(ctx, retryInterval) {
			return nil
		}
	}
	if err := os.Remove(filepath.Join(s.cfg.Data, newSiteMarkerFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove the mark of a new site: %w", err)
	}
	<-ctx.Done()
	return nil
}

// SwitchValidator checks requests for Service.Switch, so that nobody is asked to approve one that must fail.
type SwitchValidator struct{}

// Validate implements api.BodyValidator.
func (SwitchValidator) Validate(body []byte) error {
	var req api.BuiltinSwitch
	if err := json.Unmarshal(body, &req); err != nil {
		return badRequest(err)
	}
	if len(req.Select) == 0 {
		return badRequest(errors.New("select at least one detection"))
	}
	_, err := parseSelectors(req.On, req.Select)
	return err
}

// Switch turns the selected built-in detections on or off. It appends switches (lines of the form "on SELECTOR" or "off
// SELECTOR") to one of two policies: NameSite applies only to this site, and NameSubtree also to the sites below. It
// then waits until this node runs the new version, and returns the selected detections.
func (s *Service) Switch(ctx context.Context, req api.BuiltinSwitch) (api.Builtin, error) {
	chosen, err := parseSelectors(req.On, req.Select)
	if err != nil {
		return api.Builtin{}, err
	}
	name := NameSite
	if req.Subtree {
		name = NameSubtree
	}
	version, err := s.issueSwitches(ctx, name, chosen)
	if err != nil {
		return api.Builtin{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, installWait)
	defer cancel()
	for {
		docs, changed := s.inForce()
		installed := slices.ContainsFunc(docs, func(d activePolicy) bool {
			return d.Key == s.key(name) && d.version >= version
		})
		if installed {
			return s.list(chosen), nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return api.Builtin{}, api.Problemf(api.CodeTimeout, "see: fengsui policy status builtin "+name,
				"version %d is issued, but this node does not run it yet", version)
		}
	}
}

// issueSwitches issues a new version of the named policy with the added switches, and returns the version number. The
// first version of a new site's own policy starts with everything on, and is issued even if added is empty. In any
// other case an empty added changes nothing, and the current version is returned.
func (s *Service) issueSwitches(ctx context.Context, name string, added builtin.Switches) (uint64, error) {
	policies := s.cfg.Policies()
	history, err := policies.Store.DocumentInfo(issue.Key{Issuer: s.cfg.Site, Kind: policy.KindBuiltin, Name: name})
	if err != nil {
		return 0, err
	}
	var switches builtin.Switches
	newest := history.Newest()
	switch {
	case newest == nil && name == NameSite && s.needsDefaults():
		switches = allOn()
	case len(added) == 0:
		return newest.GetVersion(), nil
	case newest != nil:
		// Start from the switches of the newest version.
		body, err := policies.Store.Body(history.Version(newest.GetVersion()))
		if err != nil {
			return 0, err
		}
		text, err := policy.Text(body)
		if err == nil {
			switches, err = builtin.ParseSwitches(text)
		}
		if err != nil {
			return 0, api.Problemf(api.CodeConflict, "roll it back: fengsui policy rollback builtin "+name,
				"the policy builtin %s cannot be read: %v", name, err)
		}
	}
	for _, addedSwitch := range added {
		// With appends the switch. It needs the detections to find and drop earlier switches that are fully overridden.
		switches = switches.With(addedSwitch, catalog.Detections())
	}
	if len(switches) > builtin.SwitchesMax {
		return 0, api.Problemf(api.CodeBadRequest, "switch whole categories",
			"the policy would have more than %d switches", builtin.SwitchesMax)
	}
	draft := issue.Draft{
		Kind: policy.KindBuiltin,
		Name: name,
		Body: []byte(switches.String()),
		// Replaces and First make the issue fail if another version has been issued in the meantime.
		Replaces: newest.GetVersion(),
		First:    newest == nil,
	}
	if name == NameSite {
		// Restrict the policy to this site, without the sites below.
		draft.Terms = &wire.Terms{Sites: []string{s.cfg.Site.String()}}
	}
	doc, err := policies.Publisher.Issue(ctx, draft)
	return doc.GetVersion(), policies.Committed(ctx, err)
}
