package cases

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/plan"
)

// Limits on an OpenRequest, the request for a new case.
const (
	titleMax  = 200                  // characters
	periodMax = 366 * 24 * time.Hour // length of a period case, such as an exercise or a time of heightened protection
)

// Open opens a case under the emergency plan in force. A case is an incident, a ticket (a task for a unit), a warning
// or a period. A caller who is not on the site's staff belongs to a unit, an organisation that the site looks after.
// Such a caller may only report an incident of that unit.
func (e *Engine) Open(ctx context.Context, who Caller, in OpenRequest) (View, error) {
	if !who.Staff {
		report, err := e.unitReport(who, in)
		if err != nil {
			return View{}, err
		}
		in = report
	}
	if err := checkVerdict(&in); err != nil {
		return View{}, err
	}
	hops, site, err := e.hopsOfGroups(ctx, cmp.Or(in.Site, e.Log.Site), in.Groups)
	if err != nil {
		return View{}, err
	}
	if len(hops) > 0 && in.Kind == KindIncident {
		proposal := e.proposeIncident(site, hops, in.Address)
		in.Title = cmp.Or(in.Title, proposal.Title.ZH)
		in.Class = cmp.Or(in.Class, proposal.Class.EN)
		in.Address = proposal.Address
	}
	// The first hop supplies the remaining defaults of the request.
	if len(hops) > 0 {
		first := hops[0]
		in.Title = cmp.Or(in.Title, first.Description)
		in.Source = cmp.Or(in.Source, "alert")
		in.Occurred = cmp.Or(in.Occurred, timeutil.Earlier(first.At, time.Now()))
		// The broadcast kinds, warnings and periods, are announced to the sites below and concern no single address.
		if !in.Kind.isBroadcast() {
			in.Address = cmp.Or(in.Address, first.OwnAddress)
			in.Severity = cmp.Or(in.Severity, first.Level)
			in.Site, err = e.FindHandlingSite(cmp.Or(in.Site, site))
			if err != nil {
				return View{}, err
			}
		}
	}
	edition := e.Plans.InForce()
	header, err := e.buildHeader(edition, in)
	if err != nil {
		return View{}, err
	}
	var number string
	// write commits the change that the callback returns, and calls it again after a conflict. opened is the action
	// that the audit trail shows.
	if err := e.write(ctx, opened, func() (*change, error) {
		// Refuse a unit that already has too many incidents awaiting verification.
		if err := e.checkUnverifiedQuota(ctx, who); err != nil {
			return nil, err
		}
		var claim acts.Draft
		number, claim, err = e.nextNumber(ctx, header.Opened)
		if err != nil {
			return nil, err
		}
		// This follows the claim, which conflicts with any case that another node opens meanwhile.
		if err := e.checkDuplicate(ctx, header, in.CampaignHosts); err != nil {
			return nil, err
		}
		ch := &change{caseState: e.newCaseState(number, header, edition, nil), extraLogEntries: []acts.Draft{claim}}
		return ch, ch.addOpeningEvents(who, in, hops)
	}); err != nil {
		return View{}, err
	}
	return e.View(ctx, who, number)
}

// checkDuplicate allows an intrusion across sites one open incident here, and one open ticket at each site.
func (e *Engine) checkDuplicate(ctx context.Context, h *caseHeader, hosts []CampaignHost) error {
	if len(hosts) == 0 {
		return nil
	}
	isDuplicate := false
	err := e.Each(ctx, systemCaller, Filter{Kind: h.Kind, State: "open"}, func(r *Row) bool {
		isDuplicate = r.Site == h.Site && r.Incident == h.Incident && (h.Incident != "" || slices.ContainsFunc(hosts, r.HasCampaignHost))
		return !isDuplicate
	})
	if isDuplicate {
		return ErrDuplicate
	}
	return err
}

// FindHandlingSite returns the site that handles a case about alerts from origin. It is the lowest site that keeps cases
// and has origin in its subtree. That is not origin itself if origin is a third-party platform or a site that has left.
func (e *Engine) FindHandlingSite(origin identity.Site) (identity.Site, error) {
	if !e.Lineage.Above(e.Log.Site, origin) {
		return origin, nil
	}
	tree, err := e.Tree()
	lowest := e.Log.Site
	for _, site := range tree.Sites {
		if e.Lineage.Contains(site, origin) && e.Lineage.Contains(lowest, site) {
			lowest = site
		}
	}
	return lowest, err
}

// numberClaim returns the key under which a site claims a case number. If two nodes claim the same number, the ledger
// refuses the second.
func numberClaim(site identity.Site, number string) acts.Case {
	return acts.Case{Topic: topicNumber, Home: site, Key: number}
}

// nextNumber returns the next free case number, and the record that claims it. The caller must commit the claim
// together with the case.
func (e *Engine) nextNumber(ctx context.Context, openedAt time.Time) (number string, claim acts.Draft, err error) {
	numbersAbove, err := e.numberFloor(openedAt)
	if err != nil {
		return "", claim, err
	}
	series := fmt.Sprintf("%s-%d-", e.Log.Site, openedAt.Year())
	err = e.withIndex(ctx, func(i *index) {
		number = fmt.Sprintf("%s%04d", series, max(i.highestNumber[series], numbersAbove)+1)
	})
	return number, acts.Draft{Case: numberClaim(e.Log.Site, number)}, err
}

// splitNumber splits a case number such as 440106-2026-0042 into its series, 440106-2026-, and its sequence number.
func splitNumber(number string) (series string, n int) {
	i := strings.LastIndexByte(number, '-') + 1
	n, _ = strconv.Atoi(number[i:]) // 0 for a register (a list of records stored like a case), whose key has no number
	return number[:i], n
}

// findUnit looks up a unit by ID or name. If there is none, it returns false and a Unit that uses name for both.
func findUnit(units []Unit, name string) (Unit, bool) {
	if i := slices.IndexFunc(units, func(u Unit) bool { return oneOf(name, u.ID, u.Name) }); i >= 0 {
		return units[i], true
	}
	return Unit{ID: name, Name: name}, false
}

// buildHeader validates the request and returns the header of the case: the attributes that are fixed when the case is
// opened, with defaults filled in. edition is the version of the emergency plan that applies.
func (e *Engine) buildHeader(edition *activeplan.Edition, in OpenRequest) (*caseHeader, error) {
	if in.Kind == KindWarning && len(edition.Warning.Colours) == 0 {
		return nil, invalidf("the emergency plan has no warnings; the section warning of the default plan shows how to add them")
	}
	// e.Mask, here and below, hides personal data in text that leaves the site.
	h := &caseHeader{
		Kind:    in.Kind,
		Site:    cmp.Or(in.Site, e.Log.Site),
		Plan:    edition.Digest,
		Opened:  time.Now().In(edition.Zone),
		Title:   fmt.Sprintf("%.*s", titleMax, e.Mask(strings.TrimSpace(in.Title))),
		Address: in.Address,
		// Source is how the matter was found. "hand" means that a person entered it.
		Source:     cmp.Or(in.Source, "hand"),
		Targets:    in.Targets,
		Indicators: in.Indicators,
		Drill:      in.Drill,
		Incident:   in.Incident,
	}
	// If the case is opened for a site below, its default source is "above", which is how that site sees it.
	if in.Source == "" && h.Site != e.Log.Site {
		h.Source = "above"
	}
	if err := e.checkSites(h); err != nil {
		return nil, err
	}
	for _, text := range in.Tasks {
		h.Tasks = append(h.Tasks, e.Mask(text))
	}
	h.Asset = e.Directory.Asset(h.Site, h.Address)
	units := e.Directory.Units(h.Site)
	var unitIsListed bool
	h.Unit, unitIsListed = findUnit(units, cmp.Or(in.Unit, h.Asset.Unit))
	if h.Incident != "" {
		h.Unit = e.describeSiteAsUnit(h.Site)
		h.Until = in.Until
		unitIsListed = true
	}
	// Facts are the answers to what the plan asks about a case. They are normalized together with the incident's class
	// and a warning's colour. The class is then stored among the facts, and the colour separately.
	attrs := map[string]string{"class": in.Class, "colour": in.Colour}
	maps.Copy(attrs, in.Facts)
	facts, err := normalizeAttrs(edition.Plan, attrs, h.Opened)
	if err != nil {
		return nil, err
	}
	h.Colour = facts["colour"]
	h.Facts = assetFacts(edition.Plan, h.Asset)
	for key, v := range facts {
		if _, ok := edition.Fact(key); ok || key == "class" {
			h.Facts[key] = v
		} else if key != "colour" {
			return nil, invalidf("the plan asks no %.60q", key)
		}
	}
	switch h.Kind {
	case KindIncident:
		// An incident has no further requirements.
	case KindTicket:
		const severityMedium = 3
		h.Severity = cmp.Or(in.Severity, severityMedium)
		// An empty directory accepts any unit.
		if err := checkTicketUnit(h, unitIsListed || len(units) == 0); err != nil {
			return nil, err
		}
	case KindWarning:
		if h.Colour == "" {
			return nil, invalidf("a warning wants its colour")
		}
	case KindPeriod:
		// The mode is the kind of period. StoredName converts a Chinese term or an alias to its stored English name.
		h.Mode = cmp.Or(edition.StoredName("mode", in.Mode), "key_period")
		h.From = plan.Midnight(cmp.Or(in.From, h.Opened).In(edition.Zone))
		h.Until = plan.Midnight(in.Until.In(edition.Zone))
		if !isPlausibleTime(h.From) || h.Until.Before(h.From) || h.Until.Sub(h.From) > periodMax {
			return nil, invalidf("a period wants its last day, within a year of its first")
		}
		// In a special check, the recipients look for the problems that a notice names, fix them and report back.
		if h.Mode == modeSpecialCheck && strings.TrimSpace(in.Text) == "" {
			return nil, invalidf("a special check wants the notice that has caused it as its text")
		}
	default:
		return nil, invalidf("there is no kind of case %q", h.Kind)
	}
	if h.Title == "" {
		return nil, invalidf("a case wants a title")
	}
	if !in.Occurred.IsZero() && (!isPlausibleTime(in.Occurred) || in.Occurred.After(h.Opened.Add(clockSlack))) {
		return nil, invalidf("it cannot have happened at %s", in.Occurred.Format(time.RFC3339))
	}
	return h, nil
}

func (e *Engine) describeSiteAsUnit(site identity.Site) Unit {
	unit := Unit{ID: siteUnitPrefix + site.String(), Name: site.String()}
	if e.SiteName != nil {
		unit.Name = cmp.Or(e.SiteName(site), unit.Name)
	}
	return unit
}

// checkTicketUnit refuses a ticket that has no unit to go to.
func checkTicketUnit(h *caseHeader, isKnown bool) error {
	switch {
	case h.Unit.ID == "" && h.Address == "":
		return invalidf("a ticket needs a unit: choose one (--unit on the command line)")
	case h.Unit.ID == "":
		return invalidf("no unit of site %s owns the address %.64s: choose one (--unit on the command line)",
			h.Site, h.Address)
	case !isKnown:
		return invalidf("a ticket goes to a unit of the directory of %s, and %q is none", h.Site, h.Unit.ID)
	}
	return nil
}

// checkSites checks that the case's site and its targets are this site or sites below it. A warning may also target a
// third-party platform.
func (e *Engine) checkSites(h *caseHeader) error {
	if h.Site == e.Log.Site && len(h.Targets) == 0 {
		return nil
	}
	// The case must be either a warning or period of this site, or another kind of case for a site below.
	isOwnCase := h.Site == e.Log.Site
	if h.Kind.isBroadcast() != isOwnCase {
		return invalidf("warnings and periods are this site's own and name targets; other cases name their site")
	}
	tree, err := e.Tree()
	if err != nil {
		return err
	}
	for _, site := range append([]identity.Site{h.Site}, h.Targets...) {
		warnsPlatform := h.Kind == KindWarning && oneOf(site, tree.Platforms...)
		if !oneOf(site, tree.Sites...) && !warnsPlatform {
			return invalidf("%.20q is not %s or a site below it", site, e.Log.Site)
		}
	}
	return nil
}

// assetFacts returns the facts of the plan that follow from an asset's directory entry.
func assetFacts(p *plan.Plan, a Asset) map[string]string {
	facts := map[string]string{}
	// Each fact of the plan lists its possible values. applies holds the values that are true of the asset, and each
	// fact gets the first of its values that applies. "cii" stands for critical information infrastructure. a.Data
	// is the most sensitive kind of data that the asset holds, and is already written as a value of the plan.
	applies := map[string]bool{
		"cii":                  a.CII,
		"especially_important": a.Vital,
		"important":            a.Important,
		a.Data:                 a.Data != "",
	}
	for _, f := range p.Facts {
		if i := slices.IndexFunc(f.Values, func(w plan.Word) bool { return applies[w.EN] }); i >= 0 {
			facts[f.EN] = f.Values[i].EN
		}
	}
	// Other facts have a value "general" too, so it is not in applies.
	if _, asksImportance := p.Fact("importance"); asksImportance && a.Name != "" && !a.Important {
		if general, err := p.Answer("importance", "general"); err == nil {
			facts["importance"] = general
		}
	}
	return facts
}

// addOpeningEvents adds the first events of a case.
func (ch *change) addOpeningEvents(who Caller, in OpenRequest, hops []Hop) error {
	began := timeutil.Earlier(in.Occurred, ch.Opened)
	unit := ch.unitOf(who) // "" if the caller is on the site's staff
	if ch.Kind == KindIncident {
		ch.add(&event{What: occurred, At: began, Who: who.Person, Unit: unit})
	}
	ch.addHops(hops)
	if !ch.Kind.isBroadcast() {
		// An incident without alerts counts as discovered when its case is opened.
		if ch.Kind == KindIncident && len(hops) == 0 {
			began = ch.Opened
		}
		ch.add(&event{What: discovered, At: began, Who: who.Person, Unit: unit})
	}
	ch.add(&event{
		What:       opened,
		At:         ch.Opened,
		Who:        who.Person,
		Unit:       unit,
		eventTexts: eventTexts{Text: in.Text, Informant: in.Informant},

		CampaignHosts: in.CampaignHosts,
	})
	// For a ticket or warning, record that verification was requested, and the analyst's verdict if there is one.
	ch.addVerdict(who, in)
	if len(in.Fields) > 0 && (in.Incident == "" || len(ch.forms()) > 0) {
		// The fields belong to the case's first form. Without a form, every field is refused.
		f := &plan.Form{}
		if forms := ch.forms(); len(forms) > 0 {
			f = forms[0]
		}
		filled := maps.Clone(in.Fields)
		if in.Incident != "" {
			maps.DeleteFunc(filled, func(name, _ string) bool { return !slices.Contains(fieldNames(f), name) })
		}
		if err := ch.checkFormFields(f, filled); err != nil {
			return err
		}
		maps.DeleteFunc(filled, func(_, v string) bool { return v == "" })
		ch.add(ch.editEvent(who, f, Edit{Fields: filled}))
	}
	// The first message of a case is normally the notice to its recipients.
	firstMessage := Entry{What: noticeSent}
	if unit != "" { // for a unit, opening the case is its first report to the site's staff
		firstMessage = Entry{What: reported, Attrs: map[string]string{"via": inWriting}}
	}
	// Recompute the case's state from the new events, so that admit can check the first message against the plan.
	ch.replay()
	// Send the first message at once if the plan allows it, unless the request holds it back
	// (Unverified). Otherwise the case's view offers that action to the user, and lists the parts that are missing.
	if e, err := ch.admit(who, firstMessage); err == nil && !in.Unverified {
		ch.add(e)
	}
	return nil
}

// numberFloor returns the number above which cases opened at the given time are numbered. It is 0 unless the site was
// restored from a backup in that year.
//
// A restored site does not know which numbers it issued after its backup. It therefore continues from a floor that
// grows by fifty for each second between New Year and the restore. No site opens fifty cases a second, so a later
// restore starts above all numbers issued after an earlier one.
func (e *Engine) numberFloor(openedAt time.Time) (int, error) {
	if e.Restored == nil {
		return 0, nil
	}
	at, err := e.Restored()
	at = at.In(openedAt.Location())
	if err != nil || at.Year() != openedAt.Year() {
		return 0, err
	}
	const (
		floorAtNewYear = 1_000_000
		timePerNumber  = time.Second / 50
	)
	newYear := time.Date(at.Year(), 1, 1, 0, 0, 0, 0, at.Location())
	return floorAtNewYear + int(at.Sub(newYear)/timePerNumber), nil
}

// unitReport validates an incident that a user of a unit (an organization that the site monitors) reports. An
// OpenRequest is a request for a new case. unitReport refuses in if it sets a field that only the site's staff may set,
// and otherwise returns the OpenRequest to use.
func (e *Engine) unitReport(who Caller, in OpenRequest) (OpenRequest, error) {
	if in.Kind != KindIncident || len(who.Units) == 0 {
		return OpenRequest{}, staffOnly()
	}
	fields := e.staffOnlyFields(in)
	if len(fields) > 0 {
		r := refusal("单位上报事件时不能填写这些字段", "a unit's report cannot set these fields")
		r.Missing = fields
		return OpenRequest{}, r
	}
	unit := who.Units[0]
	if in.Unit != "" {
		named, _ := findUnit(e.Directory.Units(e.Log.Site), in.Unit)
		if !oneOf(named.ID, who.Units...) {
			return OpenRequest{}, refusal("只能上报本单位的事件", "a unit reports only its own incidents")
		}
		unit = named.ID
	}
	address, err := parseOwnAddress(who, in.Address)
	if err != nil {
		return OpenRequest{}, err
	}
	return OpenRequest{
		Kind: in.Kind, Title: in.Title, Text: in.Text, Occurred: in.Occurred, Informant: in.Informant,
		Unit: unit, Address: address, Source: "unit",
	}, nil
}

// staffOnlyFields returns the JSON names of the fields that are set although only staff may set them.
func (e *Engine) staffOnlyFields(in OpenRequest) []string {
	var names []string
	for _, field := range []struct {
		name  string
		isSet bool
	}{
		{"site", in.Site != "" && in.Site != e.Log.Site},
		{"source", !oneOf(in.Source, "", "unit", "hand")}, // "hand" means entered manually, and is the form's default
		{"groups", len(in.Groups) > 0},
		{"class", in.Class != ""},
		{"facts", len(in.Facts) > 0},
		{"severity", in.Severity != 0},
		{"colour", in.Colour != ""},
		{"targets", len(in.Targets) > 0},
		{"indicators", in.Indicators != ""},
		{"mode", in.Mode != ""},
		{"from", !in.From.IsZero()},
		{"until", !in.Until.IsZero()},
		{"tasks", len(in.Tasks) > 0},
		{"fields", len(in.Fields) > 0},
		{"drill", in.Drill},
		{"verified", in.Verified},
		{"unverified", in.Unverified},
	} {
		if field.isSet {
			names = append(names, field.name)
		}
	}
	return names
}

// parseOwnAddress returns the canonical form of an IP address that belongs to the caller's unit. An empty text stays
// empty. Another unit's address and an unknown address get the same error, so that the caller learns nothing about the
// asset directory.
func parseOwnAddress(who Caller, text string) (string, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return "", nil
	}
	addr, err := netip.ParseAddr(text)
	if err != nil || addr.Zone() != "" {
		return "", invalidf("%.64q is not an IP address", text)
	}
	owned := false
	if who.OwnsAddress != nil {
		owned, err = who.OwnsAddress(addr)
		if err != nil {
			return "", err
		}
	}
	if !owned {
		return "", refusal("该地址不属于本单位，请留空并写在情况说明中",
			"the address is not the unit's own: leave it out, and name it in the text")
	}
	return addr.Unmap().String(), nil
}
