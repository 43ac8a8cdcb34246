package cloud

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/capture/event"
	"fengsui/capture/zone"
	"fengsui/federation/task"
	"fengsui/node/feature/cloud/provider"
)

// Detector is the detector name of alerts from clouds, and the dataset of their logs.
const Detector = "cloud"

const (
	syncInterval         = 5 * time.Minute
	pollInterval         = 15 * time.Second
	maxConcurrentTenants = 8
	failuresBeforeAlert  = 3
	maxCatchUpWindow     = 6 * time.Hour // longest time range that one sync reads after an outage
	findingAlertsMax     = 500           // per tenant and sync; all findings are also stored as logs
	// The maximum delays with which clouds list audit events and findings.
	auditLag    = 30 * time.Minute
	findingsLag = day
)

// Reading is the status of the last sync with a tenant's cloud. A tenant is a customer's account in one region of a
// cloud platform. A sync has three parts, which read the tenant's assets, audit events and security findings. The API
// documentation calls a sync a "reading".
type Reading struct {
	TenantVersion uint32    `json:"of" doc:"the version of the tenant"`
	At            time.Time `json:"at,omitzero"`
	// AuditEvents and Findings count the items read in all syncs so far. Stored data and JSON call audit events "acts".
	AuditEvents int `json:"acts" doc:"taken so far"`
	Findings    int `json:"findings"`
	// Errors holds the error of each part that failed: "assets", "logs" or "findings".
	Errors map[string]string `json:"errors,omitempty" doc:"of assets, logs or findings"`
	// Failures counts the consecutive syncs that had an error.
	Failures int `json:"failures,omitempty" doc:"readings in a row that had any"`
}

// syncAll syncs the clouds that are due. Without tenants, it asks for no further pass.
func (svc *Service) syncAll(ctx context.Context) (next time.Duration, err error) {
	tenants, err := svc.tenants.All()
	if len(tenants) == 0 {
		return 0, err
	}
	var group errgroup.Group
	group.SetLimit(maxConcurrentTenants)
	for _, t := range tenants {
		group.Go(func() error {
			return task.Catch(func() error { return svc.syncTenant(ctx, t, svc.cfg.Docs.Clock.Now()) })
		})
	}
	return pollInterval, errors.Join(err, group.Wait())
}

// tenantSyncer performs one sync with a tenant's cloud.
type tenantSyncer struct {
	*Service
	tenantResources
	tenant *Tenant
	cloud  provider.Cloud
	now    time.Time
	status Reading
}

// syncTenant syncs a tenant's cloud if that is due. A failure in one part does not stop the other parts.
func (svc *Service) syncTenant(ctx context.Context, t *Tenant, now time.Time) (err error) {
	syncer := tenantSyncer{Service: svc, tenant: t, now: now}
	syncer.status, _, err = svc.syncStatuses.Get(svc.cfg.Site, t.ID)
	upToDate := syncer.status.TenantVersion == t.Version && now.Sub(syncer.status.At) < syncInterval
	if err != nil || upToDate {
		return err
	}
	syncer.tenantResources, _, err = svc.resources.Get(svc.cfg.Site, t.ID)
	if err != nil {
		return err
	}
	partErrors := map[string]string{}
	// A tenant without a provider has no API to read. Users describe its VPCs instead.
	if t.Provider != "" {
		syncer.cloud, err = provider.Open(t.Access)
		if err != nil {
			return err
		}
		// All three parts run while this map is built.
		for part, err := range map[string]error{
			"assets":   syncer.syncAssets(ctx),
			"logs":     syncer.syncAuditLogs(ctx),
			"findings": syncer.syncFindings(ctx),
		} {
			if err != nil {
				partErrors[part] = strings.ReplaceAll(err.Error(), "\n", "; ")
			}
		}
	}
	// Store nothing if the tenant was removed during the sync.
	if current, _ := svc.tenants.Get(t.ID); current == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	syncer.status.TenantVersion = t.Version
	syncer.status.At = now
	syncer.status.Errors = partErrors
	syncer.status.Failures++
	if len(partErrors) == 0 {
		syncer.status.Failures = 0
	} else if syncer.status.Failures == failuresBeforeAlert {
		reason := cmp.Or(partErrors["assets"], partErrors["logs"], partErrors["findings"])
		syncer.raise(&alert.Alert{
			Rule:  "unread",
			Msg:   "A cloud cannot be read: " + reason,
			Class: "Log source silent",
			Grade: alert.Medium,
		}, "云平台读不到了："+t.Name, "", zone.None)
	}
	return errors.Join(svc.summaries.Put(t.ID, syncer.summarizeTenant()), svc.syncStatuses.Put(t.ID, syncer.status))
}

// syncAssets stores the tenant's VPCs and instances, and passes the running instances to the asset inventory.
func (s *tenantSyncer) syncAssets(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	var resources tenantResources
	resources.Networks, err = s.cloud.Networks(ctx)
	if err != nil {
		return err
	}
	if len(resources.Networks) > vpcsMax ||
		slices.ContainsFunc(resources.Networks, func(n provider.Network) bool { return !vpcID.MatchString(n.ID) }) {
		return fmt.Errorf("the cloud names more than %d VPCs, or one without a proper ID", vpcsMax)
	}
	resources.Instances, err = s.cloud.Instances(ctx)
	if err != nil {
		return err
	}
	if !reflect.DeepEqual(resources, s.tenantResources) {
		if err := s.resources.Put(s.tenant.ID, resources); err != nil {
			return err
		}
		err = s.updateZones()
		s.tenantResources = resources
	}
	// A sighting tells the asset inventory that an address is in use. Its Mark is an identifier that is unique to the
	// machine.
	//
	// The inventory has one machine per address, but VPCs may overlap. It therefore gets only the addresses that belong
	// to a single VPC, which s.owns checks.
	var sightings []asset.Sighting
	for _, in := range resources.Instances {
		for _, a := range slices.Concat(in.Private, in.Public) {
			if vpc := s.tenant.ID + "/" + in.VPC; in.Running && s.owns(vpc, a) {
				sightings = append(sightings, asset.Sighting{
					Addr:   a,
					Source: asset.Cloud,
					Mark:   "instance:" + in.ID,
					Names:  []string{in.Name},
					OS:     in.OS,
					Zone:   vpc,
				})
			}
		}
	}
	return errors.Join(err, s.cfg.AddSightings(sightings...))
}

// plausibleTime returns at, or the current time if the cloud's timestamp is in the future or more than 90 days old.
func (s *tenantSyncer) plausibleTime(at time.Time) time.Time {
	if at.After(s.now) || s.now.Sub(at) > 90*day {
		return s.now
	}
	return at
}

// recordEvents stores items as logs. fill sets an item's fields in the event and returns the item's time.
func recordEvents[T any](
	ctx context.Context, syncer *tenantSyncer, items []T, fill func(*event.Event, T) time.Time,
) error {
	var e event.Event
	const eventsPerBatch = 500
	for chunk := range slices.Chunk(items, eventsPerBatch) {
		var batch event.Batch
		for _, item := range chunk {
			e.Reset(Detector, syncer.now)
			e.Class = event.ClassLog
			e.Ingest = syncer.now.UnixNano()
			e.Str(event.CloudProvider, syncer.tenant.Provider)
			e.Str(event.CloudRegion, syncer.tenant.Region)
			e.Str(event.OrganizationName, syncer.tenant.Name)
			e.Str(event.Sender, syncer.tenant.ID)
			at := fill(&e, item)
			e.Time = syncer.plausibleTime(at).UnixNano()
			if !syncer.plausibleTime(at).Equal(at) {
				e.Str(event.TimeClaimed, at.Format(time.RFC3339))
			}
			batch.Add(&e)
		}
		if err := syncer.cfg.Record(ctx, &batch); err != nil {
			return err
		}
	}
	return nil
}

// syncAuditLogs stores the cloud's new audit events as logs, and raises an alert for each that stops the audit trail.
func (s *tenantSyncer) syncAuditLogs(ctx context.Context) error {
	// A feed reads one list of the cloud's API in overlapping time windows, and passes the new items to its handle
	// function. Regional and global audit events are separate lists, which are handled alike.
	regional := feed[provider.AuditEvent]{
		name:   "acts",
		lag:    auditLag,
		list:   s.cloud.AuditEvents,
		id:     func(a provider.AuditEvent) string { return fmt.Sprint(a.ID, a.At, a.Name) },
		timeOf: func(a provider.AuditEvent) time.Time { return a.At },
	}
	regional.handle = func(events []provider.AuditEvent) error {
		if err := recordEvents(ctx, s, events, fillAuditEvent); err != nil {
			return err
		}
		s.status.AuditEvents += len(events)
		for _, a := range events {
			if !a.Failed && a.StopsTrail {
				s.raise(&alert.Alert{
					Time:  s.plausibleTime(a.At),
					Rule:  "audit-stopped",
					Msg:   "The cloud's audit trail was stopped: " + a.Name,
					Class: "Cloud management",
					Grade: alert.High,
					Src:   netip.AddrPortFrom(a.From, 0),
				}, "云审计被关闭："+a.Name, "", zone.Management)
			}
		}
		return nil
	}
	global := regional
	global.name = "global acts"
	global.list = s.cloud.GlobalAuditEvents
	return errors.Join(regional.poll(ctx, s), global.poll(ctx, s))
}

// loginActions are the names of audit events that are login attempts.
var loginActions = strings.Fields(`consolesignin consolelogin login loginfailed scanqrcodelogin scanqrcodeloginfailed oidcloginsuccess oidcloginfailed
	iamuserssologinsuccess iamuserssologinfailed`)

func fillAuditEvent(e *event.Event, a provider.AuditEvent) time.Time {
	category := "configuration"
	outcome := "success"
	if slices.Contains(loginActions, strings.ToLower(a.Name)) {
		category = "authentication"
	}
	if a.Failed {
		outcome = "failure"
	}
	e.Str(event.EventCategory, category)
	e.Str(event.EventAction, a.Name)
	e.Str(event.EventOutcome, outcome)
	e.Str(event.EventProvider, a.Service)
	e.Str(event.TraceID, a.ID)
	e.Str(event.UserName, a.User)
	e.Addr(event.SourceIP, a.From)
	e.Str(event.ZoneClass, zone.Management.String())
	e.Str(event.Message, strings.TrimSpace(a.Service+" "+a.Name+" "+a.Resource))
	return a.At
}

// syncFindings stores the cloud's new security findings as logs, and raises alerts for up to findingAlertsMax of them.
func (s *tenantSyncer) syncFindings(ctx context.Context) error {
	// timeOf stays nil, because the timestamp by which a cloud filters its findings is unknown.
	findings := feed[provider.Finding]{
		name: "findings",
		lag:  findingsLag,
		list: s.cloud.Findings,
		id:   func(f provider.Finding) string { return fmt.Sprint(f.ID, f.Kind, f.Host) },
	}
	findings.handle = func(all []provider.Finding) error {
		if err := recordEvents(ctx, s, all, fillFindingEvent); err != nil {
			return err
		}
		s.status.Findings += len(all)
		level := func(f provider.Finding) alert.Level { return cmp.Or(f.Level, alert.Medium) }
		// Findings that were already handled in the cloud's console (Settled) raise no alert. The others are sorted
		// with the most severe first, because a lower level is more severe.
		open := slices.DeleteFunc(all, func(f provider.Finding) bool { return f.Settled })
		slices.SortStableFunc(open, func(a, b provider.Finding) int { return cmp.Compare(level(a), level(b)) })
		for _, f := range open[:min(len(open), findingAlertsMax)] {
			// Host is the address of the affected machine.
			vpc, trafficKind := s.locate(f)
			s.raise(&alert.Alert{
				Time:      s.plausibleTime(f.At),
				Rule:      f.Kind,
				Msg:       cmp.Or(f.Title, f.Kind),
				Class:     "Cloud security finding",
				Grade:     level(f),
				Indicator: f.Instance,
				Src:       netip.AddrPortFrom(f.Source, 0),
				Dst:       netip.AddrPortFrom(f.Host, 0),
			}, f.Title, vpc, trafficKind)
		}
		if more := len(open) - findingAlertsMax; more > 0 {
			s.raise(&alert.Alert{
				Rule:  "too-many",
				Msg:   fmt.Sprint(more, " further findings are logs only"),
				Grade: alert.Medium,
			}, fmt.Sprint("另有 ", more, " 条云安全告警只记为日志"), "", zone.None)
		}
		return nil
	}
	return findings.poll(ctx, s)
}

func fillFindingEvent(e *event.Event, f provider.Finding) time.Time {
	e.Str(event.EventCategory, "intrusion_detection")
	e.Str(event.EventCode, f.Kind)
	e.Str(event.TraceID, f.ID)
	e.Str(event.HostName, f.Instance)
	e.Addr(event.SourceIP, f.Source)
	e.Addr(event.DestinationIP, f.Host)
	e.Str(event.Message, f.Title)
	return f.At
}

// locate returns the VPC of a finding, if known, and the kind of traffic, which follows from the finding's source
// address.
func (r *tenantResources) locate(f provider.Finding) (vpc string, trafficKind zone.Kind) {
	for _, in := range r.Instances {
		// A match by instance ID overrides a match by address.
		firstAddressMatch := vpc == "" && slices.Contains(in.Private, f.Host)
		if in.ID == f.Instance || firstAddressMatch {
			vpc = in.VPC
		}
	}
	within := func(n provider.Network) bool {
		return n.ID == vpc && slices.ContainsFunc(n.Prefixes, func(p netip.Prefix) bool { return p.Contains(f.Source) })
	}
	switch {
	case !f.Source.IsValid() || slices.ContainsFunc(r.Networks, within):
		return vpc, zone.InVPC
	case f.Source.IsPrivate():
		return vpc, zone.InterVPC
	}
	return vpc, zone.Boundary
}

// raise adds the tenant and the network zone labels to an alert, as a sensor would, and raises it. titleZH is the
// alert's Chinese title. An empty vpc means that the alert concerns the whole tenant.
func (s *tenantSyncer) raise(a *alert.Alert, titleZH, vpc string, trafficKind zone.Kind) {
	a.Detector = Detector
	a.Entity = "cloud:" + s.tenant.ID
	a.Severity = int(a.Grade) // Grade is the alert's level; Severity is its counterpart on Suricata's scale
	a.Metadata = map[string][]string{"title_zh": {titleZH}}
	path := zone.Path{Dst: &zone.Zone{Name: s.tenant.ID + "/" + vpc}, Class: trafficKind}
	if trafficKind == zone.InVPC {
		path.Src = path.Dst
	}
	path.Label(a.Metadata)
	s.cfg.Raise(a)
}
