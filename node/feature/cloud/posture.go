package cloud

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/capture/zone"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/cloud/provider"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore"
)

const (
	postureHours    = 24
	instancesShown  = 200
	topAddressCount = 5
)

// tenantSummary is the data about a tenant that is replicated to the sites above. A tenant is a customer's account on a
// cloud platform, and has virtual private clouds (VPCs).
type tenantSummary struct {
	Name       string       `json:"name"`
	Platform   string       `json:"platform"`
	SyncFailed bool         `json:"unread,omitempty"`
	VPCs       []vpcSummary `json:"vpcs"`
}

// vpcSummary is a VPC with its number of machines (Instances), and the number of those with a public address (Public).
type vpcSummary struct {
	VPC
	Instances int `json:"instances"`
	Public    int `json:"public"`
}

func (s *tenantSyncer) summarizeTenant() tenantSummary {
	summary := tenantSummary{Name: s.tenant.Name, Platform: s.tenant.Platform, SyncFailed: s.status.Failures > 0}
	// mergeVPCs combines the VPCs that users entered with those that the cloud reported.
	for _, v := range s.mergeVPCs(s.tenant) {
		vpc := vpcSummary{VPC: v}
		for _, instance := range s.Instances {
			if instance.VPC == v.ID {
				vpc.Instances++
				if len(instance.Public) > 0 {
					vpc.Public++
				}
			}
		}
		summary.VPCs = append(summary.VPCs, vpc)
	}
	// A tenant with a Provider is read through its cloud's API, so its instances are already counted.
	if s.tenant.Provider != "" {
		return summary
	}
	for _, m := range s.cfg.KnownMachines() { // without an API, the tenant's machines are those seen in traffic
		// A zone is a named part of the network. The zone of a VPC has the name "tenant/vpc".
		tenant, vpc, _ := strings.Cut(m.Zone, "/")
		if tenant != s.tenant.ID {
			continue
		}
		if i := slices.IndexFunc(summary.VPCs, func(c vpcSummary) bool { return c.ID == vpc }); i >= 0 {
			summary.VPCs[i].Instances++
			if m.Exposed() {
				summary.VPCs[i].Public++
			}
		}
	}
	return summary
}

// Filter selects the subject of a Posture. Empty fields do not filter.
type Filter struct {
	// Scope is a site code, and selects that site with all sites below it. If "!" follows the code, it selects only
	// that site.
	Scope triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	// Within selects one platform, tenant or VPC by its Stats.Key.
	Within string `query:"within" maxLength:"256" doc:"the key of a platform, a tenant or a VPC"`
	// View restricts the result to one kind of traffic. Posture.Views still covers all four kinds.
	View string `query:"view" enum:"boundary,in-vpc,inter-vpc,management" doc:"narrows everything but the four views themselves"`
}

// Stats is one row of a [Posture]. It holds the last 24 hours' statistics of a view, a platform, a tenant or a VPC. A
// view is a kind of traffic: boundary, in-vpc, inter-vpc or management.
//
// Traffic counts for the rows of both its source and its destination. If one row contains both, such as a tenant with
// two VPCs, the traffic counts only once for that row.
type Stats struct {
	Key  string `json:"key"`
	Name string `json:"name,omitempty"`
	// Note names a tenant's platform, or a VPC's tenant and networks.
	Note string `json:"note,omitempty" doc:"what it belongs to"`
	// SyncFailed means that the last attempt to read the cloud's API failed.
	SyncFailed bool `json:"unread,omitempty" doc:"its cloud could not be read the last time"`
	// Instances counts machines, and Public those with a public address. The boundary view counts only public machines,
	// and the inter-vpc view only the machines of VPCs with such traffic or alerts.
	Instances int `json:"instances" doc:"of the boundary: those with a public address; between VPCs: those of the VPCs that take part"`
	Public    int `json:"public"`
	// Alerts counts the alerts by severity, from critical to low.
	Alerts [4]int `json:"alerts" doc:"critical first"`
	Volume
}

// Probe is a node that has seen traffic of the clouds. Node has the form site/node.
type Probe struct {
	Node string    `json:"node" doc:"site/node"`
	Last time.Time `json:"last"`
	Volume
}

// Posture is the security overview of the clouds. It summarizes their traffic and alerts over the last 24 hours.
type Posture struct {
	Views []*Stats `json:"views"`
	// Platforms, Tenants and VPCs are sorted by their alert counts, the most severe first.
	Platforms []*Stats `json:"platforms" doc:"the worst first, as tenants and VPCs"`
	Tenants   []*Stats `json:"tenants"`
	VPCs      []*Stats `json:"vpcs"`
	// Hours holds the alert counts of each hour.
	Hours []triage.Bar `json:"hours"`
	// Sources and Targets are the addresses with the most alerts. If there are very many, the counts are lower bounds.
	Sources   []directory.Group   `json:"sources" doc:"of most alerts; among very many, the counts are lower bounds"`
	Targets   []directory.Group   `json:"targets"`
	Latest    []Threat            `json:"latest"` // the newest alerts, reduced to the fields that a tenant may see
	Instances []provider.Instance `json:"instances" doc:"the first 200 of this site's own tenants"`
	// Sensors has one Probe for each node that saw the traffic. It is empty in the posture shown to a tenant.
	Sensors []*Probe `json:"probes" doc:"not for tenants"`
	// Incomplete means that some traffic or alerts are not counted, or not counted yet.
	Incomplete bool `json:"rough,omitempty" doc:"not everything is counted, or not yet"`
	// ZoneError, if set, says why traffic cannot be attributed to VPCs correctly.
	ZoneError string `json:"trouble,omitempty" doc:"why VPCs are not told apart as they should be"`
}

// Posture summarizes all tenants.
func (svc *Service) Posture(ctx context.Context, f Filter) (Posture, error) {
	p, err := svc.posture(ctx, f, func(identity.Site, *Tenant) bool { return true })
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if svc.zoneErr != nil {
		p.ZoneError = svc.zoneErr.Error()
	}
	return p, err
}

// PostureOf summarizes the tenants that belong to the given organisational units of this site, and reveals nothing
// about other tenants.
func (svc *Service) PostureOf(ctx context.Context, f Filter, units []string) (Posture, error) {
	p, err := svc.posture(ctx, f, func(site identity.Site, t *Tenant) bool {
		return site == svc.cfg.Site && t.Unit != "" && slices.Contains(units, t.Unit)
	})
	p.Sensors = []*Probe{}
	return p, err
}

// postureBuilder builds a Posture.
type postureBuilder struct {
	Posture
	Filter
	service *Service
	since   time.Time
	// tenantSites maps a tenant ID to all sites that have a tenant with that ID, even if the filter excludes them.
	tenantSites map[string][]identity.Site
	// rowsByZone maps "site/tenant/vpc" to three rows: those of the platform, the tenant and the VPC. The key
	// "site/tenant/" has only the first two.
	rowsByZone map[string][]*Stats
	interVPC   map[*Stats]bool // VPCs with traffic or alerts to or from other VPCs
}

// posture builds the posture of the tenants that f selects and include accepts. include receives the tenant's site, and
// this site's own tenant with the same ID. That tenant is nil if this site has none with the ID.
func (svc *Service) posture(ctx context.Context, f Filter, include func(identity.Site, *Tenant) bool) (Posture, error) {
	builder := &postureBuilder{
		Posture: Posture{
			Platforms: []*Stats{},
			Tenants:   []*Stats{},
			VPCs:      []*Stats{},
			Latest:    []Threat{},
			Instances: []provider.Instance{},
			Sensors:   []*Probe{},
		},
		Filter: f, service: svc, since: time.Now().UTC().Truncate(time.Hour).Add(-(postureHours - 1) * time.Hour),
		tenantSites: map[string][]identity.Site{}, rowsByZone: map[string][]*Stats{}, interVPC: map[*Stats]bool{},
	}
	for _, k := range []zone.Kind{zone.Boundary, zone.InVPC, zone.InterVPC, zone.Management} {
		builder.Views = append(builder.Views, &Stats{Key: k.String()})
	}
	for i := range time.Duration(postureHours) {
		builder.Hours = append(builder.Hours, triage.Bar{At: builder.since.Add(i * time.Hour)})
	}
	ownTenants, err := svc.tenants.All()
	scopeSite, siteOnly := f.Scope.Site()
	scopeSite = cmp.Or(scopeSite, svc.cfg.Site)
	// The empty arguments select all sites and all keys.
	err = errors.Join(err, svc.summaries.Each("", "", func(it lwwstore.Item[tenantSummary]) bool {
		builder.tenantSites[it.Key] = append(builder.tenantSites[it.Key], it.Origin)
		removed := it.Origin == svc.cfg.Site && ownTenants[it.Key] == nil
		if removed {
			return true
		}
		inScope := it.Origin == scopeSite || (!siteOnly && svc.cfg.Tree.Contains(scopeSite, it.Origin))
		if inScope && include(it.Origin, ownTenants[it.Key]) {
			builder.addTenant(it.Origin.String()+"/"+it.Key, it.Value)
		}
		return true
	}))
	err = errors.Join(
		err,
		builder.addInstances(slices.Sorted(maps.Keys(ownTenants))),
		svc.traffic.Each("", "", builder.addTraffic),
		builder.addAlerts(ctx),
	)
	if err != nil {
		return Posture{}, err
	}
	// The inter-vpc view counts the machines of the VPCs that take part in such traffic.
	for vpc := range builder.interVPC {
		builder.viewStats(zone.InterVPC.String()).addInstanceCounts(vpc.Instances, vpc.Public)
	}
	for _, list := range [][]*Stats{builder.Platforms, builder.Tenants, builder.VPCs} {
		slices.SortFunc(list, func(a, b *Stats) int {
			return cmp.Or(slices.Compare(b.Alerts[:], a.Alerts[:]), cmp.Compare(a.Key, b.Key))
		})
	}
	return builder.Posture, nil
}

func (s *Stats) addInstanceCounts(instances, public int) {
	s.Instances += instances
	s.Public += public
}

func findByKey(list []*Stats, key string) *Stats {
	if i := slices.IndexFunc(list, func(stats *Stats) bool { return stats.Key == key }); i >= 0 {
		return list[i]
	}
	return nil
}

func (b *postureBuilder) viewStats(name string) *Stats { return findByKey(b.Views, name) }

// addTenant creates the rows of a tenant, its platform and its VPCs, as far as the filter selects them. key is
// site/tenant.
func (b *postureBuilder) addTenant(key string, summary tenantSummary) {
	wholeTenant := b.Within == "" || b.Within == summary.Platform || b.Within == key
	if !wholeTenant && !strings.HasPrefix(b.Within, key+"/") {
		return
	}
	platform := findByKey(b.Platforms, summary.Platform)
	tenant := &Stats{Key: key, Name: summary.Name, Note: summary.Platform, SyncFailed: summary.SyncFailed}
	if platform == nil {
		platform = &Stats{Key: summary.Platform, Name: summary.Platform}
		b.Platforms = append(b.Platforms, platform)
	}
	b.Tenants = append(b.Tenants, tenant)
	platform.SyncFailed = platform.SyncFailed || summary.SyncFailed
	if wholeTenant {
		// A zone name without a VPC stands for the tenant as a whole.
		b.rowsByZone[key+"/"] = []*Stats{platform, tenant}
	}
	// A tenant has at most vpcsMax VPCs that users entered, and as many that its cloud reported.
	for _, v := range summary.VPCs[:min(len(summary.VPCs), 2*vpcsMax)] {
		vpc := &Stats{
			Key:        key + "/" + v.ID,
			Name:       cmp.Or(v.Name, v.ID),
			Note:       strings.Join(append([]string{summary.Name}, v.Networks...), " "),
			SyncFailed: summary.SyncFailed,
		}
		if !wholeTenant && b.Within != vpc.Key {
			continue
		}
		b.VPCs = append(b.VPCs, vpc)
		b.rowsByZone[vpc.Key] = []*Stats{platform, tenant, vpc}
		kind := zone.InVPC
		if v.Management {
			kind = zone.Management
		}
		for _, row := range []*Stats{platform, tenant, vpc, b.viewStats(kind.String())} {
			row.addInstanceCounts(v.Instances, v.Public)
		}
		// The boundary view counts only public machines, so both of its counts are the same.
		b.viewStats(zone.Boundary.String()).addInstanceCounts(v.Public, v.Public)
	}
}

// addInstances lists the instances in the selected VPCs of this site's tenants, up to instancesShown. The boundary view
// lists only those with a public address.
func (b *postureBuilder) addInstances(tenants []string) error {
	for _, id := range tenants {
		key := b.service.cfg.Site.String() + "/" + id
		if len(b.Instances) == instancesShown || findByKey(b.Tenants, key) == nil {
			continue
		}
		resources, _, err := b.service.resources.Get(b.service.cfg.Site, id)
		if err != nil {
			return err
		}
		for _, instance := range resources.Instances {
			vpcSelected := b.rowsByZone[key+"/"+instance.VPC] != nil
			inView := b.View != zone.Boundary.String() || len(instance.Public) > 0
			if vpcSelected && inView && len(b.Instances) < instancesShown {
				b.Instances = append(b.Instances, instance)
			}
		}
	}
	return nil
}

// rowsOf returns the rows of a network zone. name is the zone's name as the site origin reported it. It has the form
// "tenant/vpc" for a VPC, and other zones have no rows.
//
// Several sites may use the same tenant ID. The tenant is the origin's own if it has one, and otherwise that of the
// nearest site above. For an unknown VPC, rowsOf returns the rows of the whole tenant.
func (b *postureBuilder) rowsOf(origin identity.Site, name string) []*Stats {
	tenant, _, isTenantZone := strings.Cut(name, "/")
	var tenantSite identity.Site
	for _, site := range b.tenantSites[tenant] {
		tree := b.service.cfg.Tree
		if !isTenantZone || !tree.Contains(site, origin) {
			continue
		}
		if nearer := tenantSite == "" || tree.Above(tenantSite, site); nearer {
			tenantSite = site
		}
	}
	if rows := b.rowsByZone[tenantSite.String()+"/"+name]; rows != nil {
		return rows
	}
	return b.rowsByZone[tenantSite.String()+"/"+tenant+"/"]
}

// countPair calls count once for each row that the pair of source and destination zones touches, and reports whether
// the filter selects the pair. The row of the pair's view is counted even if the filter selects another view.
func (b *postureBuilder) countPair(origin identity.Site, pair zonePair, count func(*Stats)) bool {
	view := b.viewStats(pair.TrafficKind)
	from := b.rowsOf(origin, pair.From)
	to := b.rowsOf(origin, pair.To)
	if view == nil || len(from)+len(to) == 0 {
		return false
	}
	count(view)
	for _, rows := range [][]*Stats{from, to} {
		// A known VPC has three rows: its platform, its tenant and itself.
		if pair.TrafficKind == zone.InterVPC.String() && len(rows) == 3 {
			b.interVPC[rows[2]] = true
		}
	}
	if b.View != "" && b.View != pair.TrafficKind {
		return false
	}
	for i, row := range slices.Concat(from, to) {
		// A row that contains both ends is counted once.
		if i < len(from) || !slices.Contains(from, row) {
			count(row)
		}
	}
	return true
}

// addTraffic adds one node's traffic of one hour to the rows and to the list of probes. It always returns true, to
// continue the iteration.
func (b *postureBuilder) addTraffic(it lwwstore.Item[hourlyTraffic]) bool {
	if it.Value.Last.Before(b.since) {
		return true
	}
	probe := &Probe{Node: it.Origin.String() + "/" + it.Value.Node, Last: it.Value.Last}
	for _, pair := range it.Value.Pairs {
		if b.countPair(it.Origin, pair.zonePair, func(stats *Stats) { stats.add(pair.Volume) }) {
			probe.add(pair.Volume)
		}
	}
	if probe.Flows == 0 {
		return true
	}
	// The items of one node are consecutive, so merge this hour into the node's existing entry.
	if last := len(b.Sensors) - 1; last >= 0 && b.Sensors[last].Node == probe.Node {
		probe.add(b.Sensors[last].Volume)
		b.Sensors = b.Sensors[:last]
	}
	b.Sensors = append(b.Sensors, probe)
	b.Incomplete = b.Incomplete || it.Value.Truncated
	return true
}

func addAlertCounts(to *[4]int, more [4]int) {
	for i, n := range more {
		to[i] += n
	}
}

// addAlerts adds the alerts to the rows, the hourly counts and the lists of top addresses. The service caches the
// alerts in buckets, one for each hour, origin site and pair of zones.
func (b *postureBuilder) addAlerts(ctx context.Context) error {
	threats := &b.service.threats
	threats.mu.Lock()
	defer threats.mu.Unlock()
	threats.dropBefore(b.since)
	if len(b.Tenants) > 0 {
		// Bring the buckets up to date with the alerts in the ledger.
		complete, err := b.service.cfg.Alerts(ctx, b.since, threats.count)
		if err != nil {
			return err
		}
		// lastOverflow is when an alert was last dropped because the buckets were full.
		b.Incomplete = b.Incomplete || !complete || threats.lastOverflow.After(b.since)
	}
	sources := map[string]int{}
	targets := map[string]int{}
	for k, bucket := range threats.buckets {
		firstHour := b.since.Unix() / secondsPerHour
		// Alerts that are dated in the future count for the last hour.
		hour := min(k.hour-firstHour, postureHours-1)
		if hour < 0 {
			continue
		}
		selected := b.countPair(k.origin, k.zonePair, func(stats *Stats) {
			addAlertCounts(&stats.Alerts, bucket.levels)
		})
		if !selected {
			continue
		}
		addAlertCounts(&b.Hours[hour].Levels, bucket.levels)
		b.Latest = keepNewestThreats(append(b.Latest, bucket.latest...))
		for address, n := range bucket.sources {
			sources[address] += n
		}
		for address, n := range bucket.targets {
			targets[address] += n
		}
	}
	b.Sources = directory.Largest(sources)[:min(len(sources), topAddressCount)]
	b.Targets = directory.Largest(targets)[:min(len(targets), topAddressCount)]
	return nil
}
