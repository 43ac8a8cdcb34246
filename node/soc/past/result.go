package past

import (
	"cmp"
	"slices"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
)

// Gap says why a site's result is missing or incomplete. Its values are a storage format.
type Gap string

// The gaps.
const (
	Lost        Gap = "lost"         // the site has searched all that it holds, but lacks events or digests of the time
	Older       Gap = "older"        // the site holds older events, for which it has not been asked yet
	Pending     Gap = "pending"      // the site is offline or slow, or has not yet stored all its events
	NotSearched Gap = "not_searched" // the site refuses or cannot be asked, or the value cannot be searched
)

// IsOpen reports whether asking the site again may find more.
func (g Gap) IsOpen() bool { return g != "" && g != Lost }

func (g Gap) rank() int { return slices.Index([]Gap{"", Lost, Older, NotSearched, Pending}, g) }

// Omission is a period in which a search could not see everything. Its JSON is a storage format.
type Omission struct {
	api.StoreGap
	Digest string `json:"digest,omitempty" doc:"nothing is lost, but files of the period lack this digest, such as sha1"`
}

// Coverage says how far one site was searched for some keys.
type Coverage struct {
	Gap       Gap // empty if everything was searched
	Omissions []Omission
	// Status and Reason are those of the first answer that was not complete.
	Status, Reason string
	Err            error // set if a query failed as a whole
	// IsReached and HasRefused say whether the site has run any of the queries, and has refused any.
	IsReached, HasRefused bool
	// IsMasked means that the site has masked some values in its answers.
	IsMasked bool
}

// Result is the outcome of a search.
type Result struct {
	// Hosts has those that have reached each key.
	Hosts map[fact.Key]map[identity.Site]*HostSet
	// Windows counts the months that were read.
	Windows int

	inbound   map[fact.Key]map[identity.Site]*HostSet
	answers   []*answer
	days      map[siteStore][]string
	concealed map[identity.Site]uint64
	// digestKinds has every key that was searched, with the kinds of the values that it stands for.
	digestKinds map[fact.Key][]string
	isCancelled bool
}

type siteStore struct {
	site  identity.Site
	store string
}

func newResult() *Result {
	return &Result{
		Hosts:       map[fact.Key]map[identity.Site]*HostSet{},
		inbound:     map[fact.Key]map[identity.Site]*HostSet{},
		days:        map[siteStore][]string{},
		concealed:   map[identity.Site]uint64{},
		digestKinds: map[fact.Key][]string{},
	}
}

// answer says how the sites have answered one query.
type answer struct {
	window
	store string
	// The query concerns the keys of some kinds, or one kind of digest, or else all keys.
	kinds  []fact.Kind
	digest string
	// onlySite is set if one site of the scope was asked alone.
	onlySite string
	// isUnsearched means that the events which the query has counted are not searched.
	isUnsearched bool

	sites map[string]api.SiteAnswer
	notes []api.QueryNote
	err   error
	// lacking has the period in which each site has not computed the digest.
	lacking map[identity.Site]Tally
}

// hasPunctualSite reports whether any site has run the query in time.
func (a *answer) hasPunctualSite() bool {
	for _, site := range a.sites {
		if !isLate(site) && (site.Status == "answered" || site.Status == "partial") {
			return true
		}
	}
	return false
}

func (a *answer) findGap(site api.SiteAnswer) Gap {
	switch {
	case site.Status == "refused":
		return NotSearched
	case !site.HasSearchedAllItHolds():
		return Pending
	case a.isUnsearched && site.Rows > 0:
		return Older
	case len(site.Gaps) > 0 || a.digest != "" && site.Rows > 0:
		return Lost
	}
	return ""
}

// Cover says how far a site was searched for the keys.
func (r *Result) Cover(site identity.Site, keys ...fact.Key) Coverage {
	var c Coverage
	kinds, digests := map[fact.Kind]bool{}, map[string]bool{}
	for _, key := range keys {
		kinds[key.Kind] = true
		for _, kind := range r.digestKinds[key] {
			digests[kind] = true
		}
		// An answer that was cut before the first match says nothing.
		if r.digestKinds[key] == nil || r.Hosts[key][site].isCutAndEmpty() || r.inbound[key][site].isCutAndEmpty() {
			c.addGap(NotSearched)
		}
	}
	if r.isCancelled {
		c.addGap(Pending)
	}
	var relevant []*answer
	for _, a := range r.answers {
		hasKind := a.kinds == nil || slices.ContainsFunc(a.kinds, func(kind fact.Kind) bool { return kinds[kind] })
		if hasKind && (a.digest == "" || digests[a.digest]) && (a.onlySite == "" || a.onlySite == site.String()) {
			c.addAnswer(site, a)
			relevant = append(relevant, a)
		}
	}
	c.Omissions = listLosses(site, relevant)
	for _, store := range stores {
		c.Omissions = append(c.Omissions, listLackingDigests(site, store, relevant)...)
	}
	return c
}

func (c *Coverage) addGap(gap Gap) {
	if gap.rank() > c.Gap.rank() {
		c.Gap = gap
	}
}

func (c *Coverage) addAnswer(code identity.Site, a *answer) {
	// A site that an answer leaves out has not answered.
	site, isListed := a.sites[code.String()]
	if !isListed {
		site.Status = "late"
	}
	c.addGap(a.findGap(site))
	c.Err = cmp.Or(c.Err, a.err)
	if c.Status == "" && site.Status != "answered" {
		c.Status, c.Reason = site.Status, site.Reason
	}
	c.IsReached = c.IsReached || site.Status == "answered" || site.Status == "partial"
	c.HasRefused = c.HasRefused || site.Status == "refused"
	c.IsMasked = c.IsMasked || site.Rows > 0 && slices.ContainsFunc(a.notes, func(n api.QueryNote) bool {
		return n.Code == "masked_values" && cmp.Or(n.Site, site.Site) == site.Site
	})
}

// listLosses returns the gaps of a site's stores. The first answer about the older windows spans them all.
func listLosses(site identity.Site, answers []*answer) (losses []Omission) {
	newest, older := map[string][]api.StoreGap{}, map[string][]api.StoreGap{}
	for _, a := range answers {
		switch gaps := a.sites[site.String()].Gaps; {
		case len(gaps) == 0:
		case !a.isOlder:
			newest[a.store] = gaps
		case older[a.store] == nil:
			older[a.store] = gaps
		}
	}
	for _, store := range stores {
		// A gap that reaches into the newest window is in both answers.
		gaps := slices.DeleteFunc(slices.Clone(older[store]), func(gap api.StoreGap) bool {
			return slices.ContainsFunc(newest[store], func(other api.StoreGap) bool { return other.From.Equal(gap.From) })
		})
		for _, gap := range append(gaps, newest[store]...) {
			losses = append(losses, Omission{StoreGap: gap})
		}
	}
	return losses
}

// CountConcealed returns the number of a site's events that may match in a hunt, but whose values are masked.
func (r *Result) CountConcealed(site identity.Site) uint64 { return r.concealed[site] }
