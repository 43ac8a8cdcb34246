package sitetable

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/enrol"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/storage/docstore"
)

// DefaultValidity is how long the invitations of a table last.
const DefaultValidity = 7 * 24 * time.Hour

// Request is a table to be imported.
type Request struct {
	Content []byte        `json:"content" doc:"CSV or XLSX"`
	Columns table.Mapping `json:"columns,omitempty" maxProperties:"128" doc:"heading to field; an empty field leaves it out"`
	TTL     time.Duration `json:"ttl_ns,omitempty" doc:"of new invitations; absent: 7 days; at most 30"`
	Prune   bool          `json:"prune,omitempty" doc:"take the sites that the table lacks off the list"`
	DryRun  bool          `json:"trial,omitempty" doc:"only say what would become of it"`
}

// Caller is the person who imports a table. Where duties are separated, two people each import it for their part.
type Caller struct {
	Name                string
	MayInvite, MayIssue bool
}

// Result says what has become of a table.
type Result struct {
	Sites   []ImportedSite `json:"sites"`
	Faults  []Fault        `json:"faults" doc:"the rows that were left out"`
	Absent  []string       `json:"absent,omitempty" doc:"the codes of listed sites that the table lacks"`
	Pruned  bool           `json:"pruned,omitempty" doc:"those are taken off the list"`
	Notes   []string       `json:"notes,omitempty"`
	Refusal string         `json:"refusal,omitempty" doc:"of a trial: why the whole table would be refused"`
	Table   *table.Summary `json:"table,omitempty"`
}

// ImportedSite is a row that was accepted.
type ImportedSite struct {
	Site            string    `json:"site"`
	Name            string    `json:"name"`
	Parent          string    `json:"parent"`
	Action          string    `json:"action" enum:"invited,kept,joined,listed" doc:"kept: its invitation is still open"`
	ChangesSettings bool      `json:"changes_settings,omitempty"`
	Expires         time.Time `json:"expires,omitzero"`
	Invitation      string    `json:"invitation,omitempty" doc:"secret; for fengsui setup --invite at this site alone"`
	Note            string    `json:"note,omitempty"`
}

// Fault is a row that was left out.
type Fault struct {
	Sheet  string `json:"sheet,omitempty"`
	Row    int    `json:"row"`
	Site   string `json:"site,omitempty"`
	Reason string `json:"reason"`
}

// rowError is a fault of one row. Any other error ends the import.
type rowError struct{ error }

// importer is one run of Import.
type importer struct {
	*Service
	request   Request
	caller    Caller
	snap      *snapshot
	directory directory
	result    Result
}

// Import invites the sites of a table that have not joined, and issues the ranges and settings that have changed.
// Repeating it changes nothing, and gives the same invitations.
func (s *Service) Import(ctx context.Context, request Request, caller Caller) (Result, error) {
	if len(request.Content) > MaxFileBytes {
		return Result{}, api.Problemf(api.CodeBadRequest, "", "a table of sites has at most %d MiB", MaxFileBytes>>20)
	}
	rows, summary, err := readRows(request.Content, request.Columns)
	result := Result{Sites: []ImportedSite{}, Faults: []Fault{}, Table: summary}
	switch {
	case err != nil && request.DryRun && summary != nil: // the console needs the columns, to let its user map them
		result.Refusal = err.Error()
		return result, nil
	case err != nil:
		return Result{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if err := s.changes.Lock(ctx); err != nil {
		return Result{}, err
	}
	defer s.changes.Unlock()
	snap, err := s.takeSnapshot(ctx)
	if err != nil {
		return Result{}, err
	}
	im := &importer{Service: s, request: request, caller: caller, snap: snap, result: result}
	im.buildDirectory(rows)
	if err := im.importRows(ctx, rows); err != nil {
		return Result{}, err
	}
	err = im.handleAbsent(ctx, rows)
	return im.result, err
}

func (im *importer) buildDirectory(rows []*row) {
	im.directory = directory{self: im.cfg.Site, sites: map[identity.Site]knownSite{}}
	for _, r := range rows {
		if stored := im.snap.entries[r.site.String()]; stored != nil && !r.hasAddresses {
			r.addresses = stored.Addresses
		}
		if im.cfg.Tree.Contains(im.cfg.Site, r.site) {
			im.directory.add(r.site, knownSite{name: r.name, addresses: r.addresses})
		}
	}
	for code, e := range im.snap.entries {
		if _, isInTable := im.directory.sites[identity.Site(code)]; !isInTable && !im.request.Prune {
			im.directory.add(identity.Site(code), knownSite{name: e.Name, addresses: e.Addresses})
		}
	}
	self := knownSite{name: im.snap.tree[im.cfg.Site].Name, addresses: im.cfg.Register.ListAddresses()}
	im.directory.add(im.cfg.Site, self)
	im.directory.addTree(im.snap.tree)
}

func (im *importer) addNote(note string) {
	if !slices.Contains(im.result.Notes, note) {
		im.result.Notes = append(im.result.Notes, note)
	}
}

func (im *importer) importRows(ctx context.Context, rows []*row) error {
	conflicts := describeRangeConflicts(im.cfg.Tree, rows)
	for _, r := range rows {
		if r.fault == nil && r.site == im.cfg.Site {
			im.addNote(fmt.Sprintf("%s is this site: only the address in its row is used", r.site))
			continue
		}
		if r.fault == nil {
			site, err := im.importRow(ctx, r)
			if err == nil {
				site.Note = cmp.Or(site.Note, conflicts[r.site])
				im.result.Sites = append(im.result.Sites, site)
				continue
			}
			if _, isRowError := errors.AsType[rowError](err); !isRowError {
				return err
			}
			r.fault = err
		}
		im.result.Faults = append(im.result.Faults,
			Fault{Sheet: r.sheet, Row: r.number, Site: r.site.String(), Reason: r.fault.Error()})
	}
	return nil
}

func (im *importer) importRow(ctx context.Context, r *row) (ImportedSite, error) {
	site := ImportedSite{Site: r.site.String(), Name: r.name, Action: "listed"}
	if !im.cfg.Tree.Above(im.cfg.Site, r.site) {
		return site, rowError{fmt.Errorf("%s is not below %s", r.site, im.cfg.Site)}
	}
	oldPolicy, err := im.cfg.Policies.Read(r.site)
	if err != nil {
		return site, err
	}
	newPolicy := composePolicy(r, oldPolicy)
	asks, err := composeAsks(r, newPolicy)
	if err != nil {
		return site, rowError{err}
	}
	stored := im.snap.entries[site.Site]
	e := &entry{Head: docstore.Head{ID: site.Site}}
	if stored != nil {
		*e = *stored
	} else if im.entries.Len() >= MaxSites {
		return site, rowError{fmt.Errorf("%d sites are listed already: import with --prune", MaxSites)}
	}
	e.Name = r.name
	e.Addresses = r.addresses
	if member, isMember := im.snap.tree[r.site]; isMember {
		err = im.keepMember(ctx, r, member, e, &site)
	} else {
		err = im.invite(ctx, r, asks, e, &site)
	}
	if err != nil {
		return site, err
	}
	site.Parent = e.Parent.String()
	if !im.request.DryRun && im.caller.MayInvite && !reflect.DeepEqual(e, stored) {
		if err := im.cfg.Docs.Commit(ctx, e.ID, "listed in the table of sites", im.entries.Put(e)); err != nil {
			return site, err
		}
	}
	if newPolicy != oldPolicy {
		site.ChangesSettings, err = im.replacePolicy(ctx, r.site, newPolicy)
	}
	return site, err
}

func (im *importer) replacePolicy(ctx context.Context, site identity.Site, text string) (isReplaced bool, err error) {
	if !im.caller.MayIssue {
		im.addNote("ranges and settings were not issued: have a security administrator import the table too")
		return false, nil
	}
	if im.request.DryRun {
		return true, nil
	}
	return true, im.cfg.Policies.Replace(ctx, site, text)
}

// composePolicy returns the policy of settings for a row. The lines of a column that the table lacks stay as they are.
func composePolicy(r *row, old string) string {
	var home, others string
	for line := range strings.Lines(old) {
		if strings.HasPrefix(line, "home ") {
			home += line
		} else {
			others += line
		}
	}
	if r.hasRanges {
		home = ""
	}
	if len(r.ranges) > 0 {
		home = "home " + strings.Join(r.ranges, " ") + "\n"
	}
	if r.hasSettings {
		others = ""
	}
	for _, line := range r.settings {
		others += line + "\n"
	}
	return home + others
}

// composeAsks returns an invitation without a token, which asks for what the row names and its policy needs.
func composeAsks(r *row, policyText string) (enrol.Invitation, error) {
	if policyText == "" {
		scopes := slices.Compact(slices.Sorted(slices.Values(r.scopes)))
		return enrol.Invitation{Access: string(cmp.Or(r.access, remotemgmt.AccessRead)), Scopes: scopes}, nil
	}
	if r.access != "" && r.access != remotemgmt.AccessChange {
		return enrol.Invitation{}, fmt.Errorf("ranges and settings need the access change, but the row asks for %s",
			r.access)
	}
	policy, err := remotemgmt.Parse([]byte(policyText))
	scopes := slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.scopes, policy.ListScopes()))))
	return enrol.Invitation{Access: string(remotemgmt.AccessChange), Scopes: scopes}, err
}

// keepMember handles the row of a site that is in the tree.
func (im *importer) keepMember(
	ctx context.Context, r *row, member api.TopologySite, e *entry, site *ImportedSite,
) error {
	if member.ThirdParty {
		return rowError{fmt.Errorf("%s is the code of a third-party platform", r.site)}
	}
	site.Action = "joined"
	if member.Name != "" && member.Name != r.name {
		site.Name = member.Name
		site.Note = fmt.Sprintf("it stays named %s: only the key name in its own configuration changes that",
			member.Name)
	}
	e.Parent = cmp.Or(im.cfg.Tree.Document().Place(r.site).Parent, identity.Site(member.Parent))
	if parent, _ := im.directory.findParent(r); r.parent != "" && parent != e.Parent {
		site.Note = fmt.Sprintf("it stays below %s: only fengsui topology move changes that", e.Parent)
	}
	if im.request.DryRun || !im.caller.MayInvite {
		return nil
	}
	// It may have joined with another invitation, and this one must not outlast it.
	_, err := im.withdrawInvitation(ctx, im.snap, e)
	return err
}

// invite handles the row of a site that is not in the tree. An open invitation stays valid unless its parent changes.
func (im *importer) invite(
	ctx context.Context, r *row, asks enrol.Invitation, e *entry, site *ImportedSite,
) (err error) {
	e.Parent, err = im.directory.findParent(r)
	parent := im.directory.sites[e.Parent]
	switch {
	case err != nil:
		return rowError{err}
	case parent.isProbe:
		return rowError{fmt.Errorf("its parent %s can have no sites below it", e.Parent)}
	case len(parent.addresses) == 0:
		return rowError{fmt.Errorf("its parent %s has no address: write one into the parent's row, "+
			"or import the table again when the parent has joined", e.Parent)}
	case !im.caller.MayInvite:
		im.addNote("nobody was invited: have a system administrator import the table too")
		return nil
	}
	state, _, err := im.traceInvitation(im.snap, e)
	if err != nil {
		return err
	}
	site.Action = "invited"
	if state.isOpen() && e.Invitation.Parent == e.Parent {
		site.Action = "kept"
	}
	if im.request.DryRun {
		return nil
	}
	if site.Action == "invited" {
		if err := im.replaceInvitation(ctx, e); err != nil {
			return err
		}
	}
	root := im.cfg.Root()
	asks.Token = &wire.Token{
		Parent:          e.Parent.String(),
		Addresses:       parent.addresses[:min(len(parent.addresses), maxAddresses)],
		RootFingerprint: root[:],
		InviteId:        e.Invitation.ID,
		Secret:          e.Invitation.Secret,
		Purpose:         wire.PurposeSite,
		Site:            e.ID,
		Name:            e.Name,
		Expires:         e.Invitation.Expires.Unix(),
	}
	site.Expires = e.Invitation.Expires
	site.Invitation, err = asks.Format()
	return err
}

// replaceInvitation withdraws an entry's invitation, and gives it a new one. If the entry is then not stored, nobody
// has learnt the new secret.
func (im *importer) replaceInvitation(ctx context.Context, e *entry) error {
	old := *e
	e.Invitation = invitation{
		ID:      drawSecret(),
		Secret:  drawSecret(),
		Parent:  e.Parent,
		Expires: im.cfg.Now().Add(im.request.TTL).Truncate(time.Second).UTC(),
		By:      im.caller.Name,
	}
	var err error
	if e.Parent == im.cfg.Site {
		err = im.cfg.Register.AddInvite(ctx, offerOf(e).toInvite(identity.Site(e.ID)))
	} else {
		err = im.sendOffer(ctx, e)
	}
	if reason := describeRefusal(err); reason != "" {
		return rowError{errors.New(reason)}
	}
	if err != nil {
		return api.LedgerProblem(err)
	}
	_, err = im.withdrawInvitation(ctx, im.snap, &old)
	return err
}

func drawSecret() []byte {
	secret := make([]byte, wire.IDBytes)
	_, _ = rand.Read(secret) // it never fails
	return secret
}

// handleAbsent names the listed sites that the table lacks and, if asked to, takes them off the list. It never revokes.
func (im *importer) handleAbsent(ctx context.Context, rows []*row) error {
	inTable := map[string]bool{}
	for _, r := range rows {
		inTable[r.site.String()] = true
	}
	for _, code := range slices.Sorted(maps.Keys(im.snap.entries)) {
		if !inTable[code] {
			im.result.Absent = append(im.result.Absent, code)
		}
	}
	if !im.request.Prune || len(im.result.Absent) == 0 {
		return nil
	}
	// A row or a sheet that could not be read may hold the very site that seems to be gone.
	if len(im.result.Faults) > 0 || !im.result.Table.Whole() {
		im.addNote("no site was taken off the list, because a part of the table was left out")
		return nil
	}
	im.result.Pruned = im.caller.MayInvite
	for _, code := range im.result.Absent {
		if err := im.prune(ctx, *im.snap.entries[code]); err != nil {
			return err
		}
	}
	return nil
}

func (im *importer) prune(ctx context.Context, e entry) error {
	policyText, err := im.cfg.Policies.Read(identity.Site(e.ID))
	isPolicyGone := policyText == ""
	if err == nil && !isPolicyGone {
		isPolicyGone, err = im.replacePolicy(ctx, identity.Site(e.ID), "")
	}
	// The entry stays until its policy is gone, or nothing would lead to that policy any more.
	im.result.Pruned = im.result.Pruned && isPolicyGone
	if err != nil || im.request.DryRun || !im.caller.MayInvite {
		return err
	}
	wasOpen, err := im.withdrawInvitation(ctx, im.snap, &e)
	switch {
	case err != nil:
		return err
	case isPolicyGone:
		return im.cfg.Docs.Commit(ctx, e.ID, "taken off the table of sites", im.entries.Remove(&e))
	case wasOpen:
		return im.cfg.Docs.Commit(ctx, e.ID, "invitation withdrawn", im.entries.Put(&e))
	}
	return nil
}
