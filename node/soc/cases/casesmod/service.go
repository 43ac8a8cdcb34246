package casesmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	"fengsui/node/auth/user"

	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/archive"
	"fengsui/node/soc/cases/casefile"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/ingest"
	"fengsui/node/storage/restores"
)

// archiveIndexFile is the index of archived cases. It needs no backup, because it can be rebuilt from the journal, the
// site's log of records, in which those cases are stored.
const archiveIndexFile = "cases.db"

// openCases creates the case engine, and connects it to the ledger (the site's replicated state), the archive and the
// other modules.
func (m *Module) openCases() error {
	// plans tracks the emergency plan and the calendar that are in force at this site.
	plans, err := activeplan.Open(m.Config.Plan)
	if err != nil {
		return err
	}
	caseArchive := archive.New(filepath.Join(m.Config.Data, archiveIndexFile), caseJournal{m}, m.Cred.Sealer)
	// The archive calls OnDamaged to set a corrupt index aside. If quarantining fails, the archive deletes the file.
	caseArchive.OnDamaged = func() { _ = m.Inventory.Quarantine(archiveIndexFile) }
	m.Engine = cases.New(cases.Config{
		Log: m.tree.LastingLog,
		// Vault is the engine's name for the archive of cases.
		Vault:       caseArchive,
		Clock:       m.Clock,
		Plans:       plans,
		Lineage:     &m.Lineage,
		Tree:        m.caseTree,
		Jobs:        m.Jobs,
		WaitApplied: m.WaitApplied,
		// Alerts looks up one alert group, and Groups searches for them.
		Alerts:    m.hopOf,
		Directory: m.dispatch.Service,
		// Notify sends notices, and Messenger reports their delivery status.
		Notify:           m.dispatch.Service.Notify,
		Messenger:        m.dispatch.Service,
		NoticeRecipients: m.dispatch.Service.Notified,
		Groups:           m.groups,
		SiteName:         m.tree.FindSiteName,
		// Installed is the time when the site was set up, and Restored looks up its last restore.
		Installed:     m.Cred.SiteCertificate().NotBefore(),
		Restored:      restores.Open(m.Documents()).Last,
		Sign:          m.signDocument,
		Verify:        m.verifyDocument,
		SignReceipt:   func(receipt []byte) ([]byte, error) { return casefile.SignReceipt(receipt, m.Signer()) },
		AuditApproval: m.Recorder.RecordApproval,
		Mask:          m.masking.MaskText,
		ClockOffset: func() time.Duration {
			// This is the difference between this site's clock and its parent's.
			offset, _ := m.tree.Up.Offset() // the most recent measurement
			return offset
		},
	})
	m.Counter("fengsui_case_events_refused_total",
		"Events and sessions of other sites that could not be read or were not theirs to say.",
		func() uint64 { return m.Engine.Log.Refused() + m.Engine.IgnoredEvents() })
	return nil
}

// caseCaller returns the caller's identity, units (organizations) and roles. A caller without a session is the operator
// on the local socket. A caller who is not Staff sees only the cases of their own units.
func (m *Module) caseCaller(ctx context.Context) (cases.Caller, error) {
	c := api.CallerOf(ctx)
	if c == nil || c.Session == nil {
		return cases.Caller{
			Person: cases.Person{Name: cases.Operator},
			Staff:  true,
			HasColleague: func(role string) (bool, error) {
				// The operator has no account. At a site with one officer, the operator is that officer.
				n, err := m.countApprovers(0, role)
				return n > 1, err
			},
		}, nil
	}
	a := c.Session.Account
	units, roles, err := m.dispatch.Service.UnitsAndRoles(&a)
	return cases.Caller{
		Person: cases.Person{Name: a.Name, FullName: a.FullName},
		Staff:  a.HasRight(user.RightAlerts),
		// A caller that uses an API token cannot sign.
		CanSign:     c.Session.TokenName == "",
		Units:       units,
		Roles:       roles,
		OwnsAddress: func(addr netip.Addr) (bool, error) { return m.dispatch.Service.OwnsAddress(&a, addr) },
		HasColleague: func(role string) (bool, error) {
			n, err := m.countApprovers(a.Number, role)
			return n > 0, err
		},
	}, err
}

// countApprovers counts the active accounts, except one, that belong to staff or to a holder of the role.
func (m *Module) countApprovers(except uint32, role string) (n int, err error) {
	accounts, err := m.Users.OtherActiveAccounts(except)
	if err != nil {
		return 0, err
	}
	for i := range accounts {
		a := &accounts[i]
		_, roles, err := m.dispatch.Service.UnitsAndRoles(a)
		if err != nil {
			return 0, err
		}
		if a.HasRight(user.RightCases) && (a.HasRight(user.RightAlerts) || slices.Contains(roles, role)) {
			n++
		}
	}
	return n, nil
}

// caseTree returns the sites that cases are exchanged with. Sites is this site and all below it, and Neighbours is its
// parent and children. Third-party platforms keep no cases, and are listed separately.
func (m *Module) caseTree() (t cases.Tree, err error) {
	subtree, err := m.tree.Subtree()
	if err != nil {
		return t, err
	}
	t.Neighbours, err = m.tree.ListNeighbours()
	if err != nil {
		return t, err
	}
	platforms, err := m.tree.Hooks.Platforms.Platforms()
	thirdParty := map[identity.Site]bool{}
	for _, p := range platforms {
		thirdParty[p.Site] = true
		t.Platforms = append(t.Platforms, p.Site)
	}
	for _, s := range subtree.GetSites() {
		if site := identity.Site(s.GetSite()); !thirdParty[site] {
			t.Sites = append(t.Sites, site)
		}
	}
	return t, err
}

// hopOf returns an alert group as a hop (one step of an attack), and the site that the group comes from.
func (m *Module) hopOf(ctx context.Context, group string) (cases.Hop, identity.Site, error) {
	g, _, err := m.triage.Service.Group(ctx, triage.ID(group))
	if errors.Is(err, triage.ErrUnknown) || errors.Is(err, triage.ErrInvalid) {
		err = fmt.Errorf("%w: %w", cases.ErrInvalid, err)
	}
	if err != nil {
		return cases.Hop{}, "", err
	}
	if err := m.triage.Service.NoteOrders(&g); err != nil {
		return cases.Hop{}, "", err
	}
	verdict, err := m.findVerdict(&g)
	if err != nil {
		return cases.Hop{}, "", err
	}
	attacker, victim, err := m.IdentifyHosts(&g)
	hop := asHop(g).WithHosts(attacker, victim).WithVerdict(verdict)
	if m.measureFacts != nil {
		hop.Evidence.Measure = func() map[string]string { return m.measureFacts(g.Entity, g.First) }
	}
	return hop, g.Origin, err
}

// groupsMax is the maximum number of alert groups that one call of groups considers. The newest groups are taken.
const groupsMax = 10_000

// groups returns the alert groups that match q, as hops. If q.UnclaimedFor is set, it returns only this site's groups
// that have been open for that long.
func (m *Module) groups(ctx context.Context, q cases.GroupQuery) (hops []cases.Hop, err error) {
	f := triage.Filter{From: q.From, To: q.To, Limit: groupsMax}
	for _, severity := range q.Severities {
		f.Levels = append(f.Levels, strconv.Itoa(severity))
	}
	if q.UnclaimedFor > 0 || q.Undecided {
		// The suffix "!" selects this site without its subtree.
		f.Scope = triage.Scope(m.Site + "!")
		f.States = []string{string(triage.StateOpen)}
	}
	if q.Undecided {
		f.States = append(f.States, string(triage.StateTaken), string(triage.StateHanded))
	}
	// The empty Person means that the list is not made for any particular user.
	found, err := m.triage.Service.List(ctx, triage.Person{}, f)
	for _, g := range found.Groups {
		// If q.UnclaimedFor is set, the group must be at least that old. The node must also have been running for that
		// long, because nobody could triage the groups while it was down.
		if q.UnclaimedFor == 0 || (time.Since(g.First) >= q.UnclaimedFor && time.Since(m.opened) >= q.UnclaimedFor) {
			hops = append(hops, asHop(g))
		}
	}
	return hops, err
}

// entityKinds matches the labels in an alert's entity, such as "host:pc1, user:root". Reports show only the names.
var entityKinds = lazyregexp.New(`(^|, )\w+:`)

// asHop converts an alert group to one step of an attack. The hop's OwnAddress is the address of the site's own host
// that is involved, if the alerts identify it.
func asHop(g triage.Group) cases.Hop {
	// Parties returns the attacker and the victim, or the source and the target if neither is known.
	from, to := g.Parties()
	// g.Asset names the site's own machine, which may be the attacker. A hop names the machine that is attacked.
	if g.Victim != "" {
		g.Asset = g.VictimAsset
	}
	description, _ := g.FormatCreditedTitle()
	return cases.Hop{
		At:                g.First,
		Source:            from,
		Target:            cmp.Or(to, entityKinds.ReplaceAllString(g.Entity, "$1")),
		Asset:             g.Asset,
		Description:       description,
		Count:             g.Count,
		Level:             g.Level,
		Group:             string(g.ID),
		Outcome:           string(g.Outcome),
		OwnAddress:        g.OwnHost(),
		SourceCompromised: g.AttackerInside && g.VictimInside && g.Proof.Attacker != evidence.None,
		Evidence:          evidenceOf(&g),
	}
}

// evidenceOf returns what a group shows about the site's own host, and the orders that are in force for the group.
func evidenceOf(g *triage.Group) cases.HopEvidence {
	kind := g.Proof.Kind
	strength := g.Proof.Victim
	if g.Attacker != "" && g.OwnHost() == g.Attacker {
		// The kind describes the harm to the victim, which is not the site's host here. A worm infects both.
		strength = g.Proof.Attacker
		if kind != evidence.Worm {
			kind = evidence.Attacking
		}
	} else if g.Victim == "" {
		strength = g.Proves
	}
	return cases.HopEvidence{
		Threat:     evidence.NameThreat(kind, g.Msg, g.Family),
		Strength:   strength,
		Stage:      g.Stage,
		Techniques: g.Techniques,
		Internal:   g.AttackerInside && g.VictimInside || !g.Known() && g.SourceInside && g.TargetInside,
		Blocked:    g.BlockedAddress,
		Isolated:   !g.IsolatedUntil.IsZero(),
	}
}

// caseJournal stores archived cases in the journal, in a class of records (ClassTicket) that is retained for years.
type caseJournal struct{ m *Module }

const archivedCase = "archived-case"

func (j caseJournal) Append(ctx context.Context, records [][]byte) error {
	var job ingest.Job
	for _, body := range records {
		r := journal.Record{
			ID:    j.m.Intake.NewID(),
			At:    time.Now().UnixNano(),
			Type:  archivedCase,
			Parts: []journal.Part{{Tag: journal.TagEvent, Data: body}},
		}
		if err := j.m.Intake.Put(ctx, ingest.Record{Class: wire.ClassTicket, Record: r}, &job); err != nil {
			return err
		}
	}
	return job.Wait(ctx)
}

func (j caseJournal) Read(ctx context.Context, from uint64, each func(uint64, []byte) bool) (uint64, error) {
	// Own reads the records that this site itself produced.
	return j.m.records.Reader.Own(ctx, wire.ClassTicket, archivedCase, from, each)
}
