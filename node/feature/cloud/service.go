package cloud

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/capture/zone"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/feature/cloud/provider"
	"fengsui/node/infra/background"
	"fengsui/node/soc/directory"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	tenantsMax = 500
	vpcsMax    = 100 // per tenant
	day        = 24 * time.Hour
)

// Tenant is a customer's account in one region of a cloud platform.
type Tenant struct {
	docstore.Head
	Name     string `json:"name" maxLength:"64" doc:"of the customer"`
	Platform string `json:"platform" maxLength:"64" doc:"what the cloud is called"`
	// Unit is the organisational unit in the directory whose members may see this tenant.
	Unit string `json:"unit,omitempty" maxLength:"64" doc:"of the directory: its people see this tenant"`
	// VPCs holds the details that users enter because the cloud's API does not report them.
	VPCs []VPC `json:"vpcs,omitempty" doc:"what the cloud's API does not tell"`
	provider.Access
}

// VPC is a virtual private cloud.
type VPC struct {
	ID       string   `json:"id" maxLength:"39"`
	Name     string   `json:"name,omitempty" maxLength:"128"`
	Networks []string `json:"networks,omitempty" format:"networks" maxItems:"32"`
	VNI      uint32   `json:"vni,omitempty" doc:"of its VXLAN or GENEVE tunnels"`
	// Management marks the VPC from which the cloud is administered.
	Management bool `json:"management,omitempty" doc:"the cloud is run from it"`
}

// Config configures a Service.
type Config struct {
	Site identity.Site
	Node string
	Tree *topology.Lineage
	Docs *docstore.Store
	// Observations is the replicated last-write-wins store for data that was observed and can be observed again.
	Observations *lwwstore.Store
	Directory    func() (*directory.View, error)
	Zones        *zone.Table // the configured zones; VPCs are added to them
	Jobs         *background.Runner
	Logger       *slog.Logger

	SetDetector func(engine.Detector) // installs a detector that sees all events; nil removes it
	// AddSightings reports machines that were seen in a cloud to the asset inventory.
	AddSightings  func(...asset.Sighting) error
	KnownMachines func() []*asset.Machine                   // the machines of this site
	Record        func(context.Context, *event.Batch) error // returns when the events are on disk
	Raise         func(*alert.Alert)
	// Alerts reads the next batch of alerts since the given time, and calls take for each. No alert is passed twice.
	// A Threat is the part of an alert that a tenant may see. The result whole is true once all alerts have been read.
	Alerts func(
		ctx context.Context, since time.Time, take func(t Threat, labels map[string][]string),
	) (whole bool, err error)
}

// Service monitors the clouds of a site and of the sites below it. It regularly syncs with each tenant's cloud, and a
// Reading is the status of the last such sync.
type Service struct {
	cfg          Config
	tenants      *docstore.Collection[*Tenant]
	syncStatuses *lwwstore.Collection[Reading]
	resources    *lwwstore.Collection[tenantResources]
	cursors      *lwwstore.Collection[feedCursor] // how far each feed of a cloud has been read
	summaries    *lwwstore.Collection[tenantSummary]
	traffic      *lwwstore.Collection[hourlyTraffic]
	trafficMeter meter
	threats      threatCounter

	resourcesChanged chan struct{} // made by the first Run

	mu sync.Mutex
	// owners maps each network to the VPC that has it.
	owners prefixOwners
	// countingTraffic is true while the detector that counts traffic between VPCs is installed.
	countingTraffic bool
	zoneErr         error // why the VPCs could not be added to the zones
}

// New returns a Service. It reads nothing until it is used.
func New(cfg Config) *Service {
	return &Service{
		cfg:          cfg,
		tenants:      docstore.Open[*Tenant](cfg.Docs, "cloud tenants", tenantsMax),
		trafficMeter: meter{volumes: map[zonePair]*Volume{}, wake: make(chan struct{}, 1)},
		threats:      threatCounter{buckets: map[alertBucketKey]*alertBucket{}},
		syncStatuses: lwwstore.NewCollection[Reading](cfg.Observations, lwwstore.Options{Name: "cloud readings"}),
		resources: lwwstore.NewCollection[tenantResources](cfg.Observations,
			lwwstore.Options{Name: "cloud holdings"}),
		cursors: lwwstore.NewCollection[feedCursor](cfg.Observations,
			lwwstore.Options{Name: "cloud trails", TTL: 90 * day}),
		summaries: lwwstore.NewCollection[tenantSummary](cfg.Observations, lwwstore.Options{
			Name:             "cloud tenants",
			ReplicateUp:      true,
			MaxKeysPerOrigin: tenantsMax,
			TTL:              30 * day,
		}),
		traffic: lwwstore.NewCollection[hourlyTraffic](cfg.Observations, lwwstore.Options{
			Name:             "cloud traffic",
			ReplicateUp:      true,
			MaxKeysPerOrigin: 1000,
			TTL:              2 * day,
		}),
	}
}

// A tenant ID and a VPC ID together form a zone name, which is limited to 64 bytes.
var (
	tenantID = lazyregexp.New(`^[a-z0-9][a-z0-9-]{0,23}$`)
	vpcID    = lazyregexp.New(`^[\w-]{1,39}$`)
)

// check validates the tenant. A tenant without a cloud provider must list its VPCs, and its access settings are
// cleared.
func (t *Tenant) check() error {
	switch {
	case !tenantID.MatchString(t.ID):
		return fmt.Errorf("%.32q is not a valid tenant ID: want up to 24 lower-case letters, digits and hyphens", t.ID)
	case strings.TrimSpace(t.Name) == "" || strings.TrimSpace(t.Platform) == "":
		return errors.New("name the customer and the cloud platform")
	case len(t.VPCs) > vpcsMax, t.Provider == "" && len(t.VPCs) == 0:
		return fmt.Errorf("give a provider to read from, or describe 1 to %d VPCs", vpcsMax)
	}
	for i, v := range t.VPCs {
		if !vpcID.MatchString(v.ID) ||
			slices.ContainsFunc(t.VPCs[:i], func(other VPC) bool { return other.ID == v.ID }) {
			return fmt.Errorf("%.40q is not a valid VPC ID, or is listed twice", v.ID)
		}
		for _, text := range v.Networks {
			if _, err := uservalue.ParsePrefix(text); err != nil {
				return err
			}
		}
	}
	if t.Provider == "" {
		t.Access = provider.Access{}
		return nil
	}
	// Open only validates the access settings. It makes no network call.
	_, err := provider.Open(t.Access)
	return err
}

// Save stores a new tenant or a new version of one. Its cloud is synced at once.
func (svc *Service) Save(ctx context.Context, t Tenant) error {
	view, errView := svc.cfg.Directory()
	all, err := svc.tenants.All()
	if err = errors.Join(errView, err); err != nil {
		return err
	}
	// If the secret is omitted, the stored secret is kept, but only if the endpoint and the key ID are unchanged.
	// Otherwise a user who does not know the secret could redirect signed requests to another server.
	if old := all[t.ID]; old != nil && old.Endpoint == t.Endpoint && old.KeyID == t.KeyID {
		t.Secret = cmp.Or(t.Secret, old.Secret)
	}
	if err := t.check(); err != nil {
		return docstore.Invalidf("%v", err)
	}
	if unit := view.Unit(t.Unit); unit != nil {
		t.Unit = unit.ID
	} else if t.Unit != "" {
		return docstore.Invalidf("the directory has no unit %q", t.Unit)
	}
	updatedTenants := map[string]*Tenant{}
	maps.Copy(updatedTenants, all)
	updatedTenants[t.ID] = &t
	zones, _, err := svc.buildZones(updatedTenants)
	if err != nil {
		return err
	}
	// Check that the VPCs of all tenants, including this one, form a valid table together with the configured zones.
	if _, err := zone.New(append(svc.cfg.Zones.BaseZones(), zones...)); err != nil {
		return docstore.Invalidf("%v", err)
	}
	return svc.cfg.Docs.Commit(ctx, "cloud tenant "+t.ID, "saved; unit: "+cmp.Or(t.Unit, "none"), svc.tenants.Put(&t))
}

// Remove deletes a tenant and its access key. Its logs and alerts are kept.
func (svc *Service) Remove(ctx context.Context, id string) error {
	t, err := svc.tenants.Get(id)
	if err == nil {
		err = svc.cfg.Docs.Commit(ctx, "cloud tenant "+id, "removed", svc.tenants.Remove(t))
	}
	if err != nil {
		return err
	}
	return errors.Join(svc.syncStatuses.Delete(id), svc.resources.Delete(id), svc.summaries.Delete(id))
}

// TenantStatus is a tenant without its secret. Reading is the status of the last sync, in which the tenant's resources
// and logs were read from its cloud.
type TenantStatus struct {
	Tenant  Tenant  `json:"tenant"`
	Reading Reading `json:"reading"`
}

// Tenants lists this site's tenants by ID.
func (svc *Service) Tenants() ([]TenantStatus, error) {
	all, err := svc.tenants.All()
	list := []TenantStatus{}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		status := TenantStatus{Tenant: *all[id]}
		status.Reading, _, err = svc.syncStatuses.Get(svc.cfg.Site, id)
		if err != nil {
			return nil, err
		}
		status.Tenant.Secret = ""
		list = append(list, status)
	}
	return list, err
}
