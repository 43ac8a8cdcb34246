package cloud

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/engine"
	"fengsui/capture/zone"
	"fengsui/federation/task"
	"fengsui/node/feature/cloud/provider"
	"fengsui/node/infra/background"
	"fengsui/node/storage/lwwstore"
)

// tenantResources holds the networks and instances that a tenant's cloud reported.
type tenantResources struct {
	Networks  []provider.Network  `json:"networks"`
	Instances []provider.Instance `json:"instances"`
}

// mergeVPCs merges the VPCs that users entered with those that the cloud reported. The entered ones come first, in
// their original order.
func (r *tenantResources) mergeVPCs(t *Tenant) []VPC {
	list := slices.Clone(t.VPCs)
	for _, n := range r.Networks {
		i := slices.IndexFunc(list, func(v VPC) bool { return v.ID == n.ID })
		if i < 0 {
			i = len(list)
			list = append(list, VPC{ID: n.ID})
		}
		list[i].Name = cmp.Or(list[i].Name, n.Name)
		if len(list[i].Networks) == 0 {
			for _, p := range n.Prefixes {
				list[i].Networks = append(slices.Clip(list[i].Networks), p.String())
			}
		}
	}
	return list
}

func parsePrefixes(texts []string) (list []netip.Prefix) {
	for _, text := range texts {
		p, _ := uservalue.ParsePrefix(text) // validated when it was entered
		list = append(list, p.Masked())
	}
	return list
}

// prefixOwners maps a network or an address to the VPC that has it, as "tenant/vpc", or to "" if several VPCs do.
type prefixOwners map[netip.Prefix]string

func (o prefixOwners) add(name string, networks ...netip.Prefix) {
	for _, p := range networks {
		if owner, taken := o[p]; !taken {
			o[p] = name
		} else if owner != name {
			o[p] = ""
		}
	}
}

func hostPrefix(a netip.Addr) netip.Prefix { return netip.PrefixFrom(a, a.BitLen()) }

// buildZones makes one zone for each VPC. A zone is a named part of the network, by which traffic is classified.
// buildZones also returns the VPC that owns each network and instance address.
//
// Traffic in the VPC's own tunnel, identified by its VXLAN network identifier (VNI), is matched against all of the
// VPC's networks. Other traffic is matched only against the networks that users have assigned to the VPC, and against
// its public addresses.
//
// Private addresses that only the cloud reports are never matched outside the tunnel. The tenant chooses those
// addresses, and could otherwise use them to see another tenant's alerts.
func (svc *Service) buildZones(tenants map[string]*Tenant) (list []zone.Zone, owners prefixOwners, err error) {
	owners = prefixOwners{}
	for _, id := range slices.Sorted(maps.Keys(tenants)) {
		resources, _, err := svc.resources.Get(svc.cfg.Site, id)
		if err != nil {
			return nil, nil, err
		}
		// anywhere holds, by VPC, the networks that belong to its zone whichever VLAN or tunnel the traffic is in.
		anywhere := map[string][]netip.Prefix{}
		for _, v := range tenants[id].VPCs {
			anywhere[v.ID] = parsePrefixes(v.Networks)
		}
		for _, instance := range resources.Instances {
			for _, a := range instance.Private {
				owners.add(id+"/"+instance.VPC, hostPrefix(a))
			}
			for _, a := range instance.Public {
				anywhere[instance.VPC] = append(anywhere[instance.VPC], hostPrefix(a))
			}
		}
		for _, v := range resources.mergeVPCs(tenants[id]) {
			z := zone.Zone{Name: id + "/" + v.ID, Kind: zone.InVPC, Anywhere: anywhere[v.ID]}
			// Management marks the VPC from which the cloud is administered.
			if v.Management {
				z.Kind = zone.Management
			}
			if v.VNI != 0 {
				z.VNIs = []uint32{v.VNI}
				z.Networks = parsePrefixes(v.Networks)
			}
			owners.add(z.Name, z.Anywhere...)
			list = append(list, z)
		}
	}
	// Drop the networks that several VPCs claim, and then the zones that can match nothing.
	for i, z := range list {
		list[i].Anywhere = slices.DeleteFunc(z.Anywhere, func(p netip.Prefix) bool { return owners[p] != z.Name })
	}
	return slices.DeleteFunc(list, func(z zone.Zone) bool { return len(z.VNIs)+len(z.Anywhere) == 0 }), owners, nil
}

// owns reports whether an address belongs to the given VPC alone. vpc has the form "tenant/vpc".
func (svc *Service) owns(vpc string, a netip.Addr) bool {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	// Find the address's zone without a VLAN or VNI (the two zeros). That zone must not be another VPC's. Only the
	// zones of VPCs have a slash in their name.
	enclosing := svc.cfg.Zones.Find(a, 0, 0)
	inOtherVPC := enclosing != nil && enclosing.Name != vpc && strings.Contains(enclosing.Name, "/")
	return svc.owners[hostPrefix(a)] == vpc && !inOtherVPC
}

// updateZones replaces the VPC zones in the zone table. It turns traffic counting on if there are any VPCs, and off
// otherwise.
func (svc *Service) updateZones() error {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	tenants, errTenants := svc.tenants.All()
	zones, owners, err := svc.buildZones(tenants)
	svc.zoneErr = errors.Join(errTenants, err)
	if svc.zoneErr == nil {
		svc.owners = owners
		// Extend replaces the zones of its previous call, and keeps the configured zones (BaseZones).
		svc.zoneErr = svc.cfg.Zones.Extend(zones)
	}
	// A configured zone named tenant/vpc counts as a VPC too.
	hasVPCs := len(zones) > 0 ||
		slices.ContainsFunc(svc.cfg.Zones.BaseZones(), func(z zone.Zone) bool { return strings.Contains(z.Name, "/") })
	switch {
	case hasVPCs && !svc.countingTraffic:
		// A Tap is a detector that only observes events and raises no alerts.
		svc.cfg.SetDetector(engine.Tap(svc.trafficMeter.countFlow))
	case !hasVPCs && svc.countingTraffic:
		svc.cfg.SetDetector(nil)
	}
	svc.countingTraffic = hasVPCs
	return svc.zoneErr
}

// Run keeps the zones current and stores their traffic counts until ctx ends. While this node is the leader, it also
// fetches the clouds' resources. It is idle while there are no clouds.
func (svc *Service) Run(ctx context.Context) error {
	// A watcher cannot be removed, so a restart keeps the first.
	if svc.resourcesChanged == nil {
		svc.resourcesChanged = make(chan struct{}, 1)
		if err := svc.resources.Watch(func(lwwstore.Item[tenantResources]) { task.Signal(svc.resourcesChanged) }); err != nil {
			return err
		}
	}
	ctx, tasks := task.WithContext(ctx)
	defer tasks.Close()
	tasks.Go(func() { svc.runTrafficWriter(ctx) })
	svc.cfg.Jobs.Run(ctx,
		background.Job{Name: "read clouds", Pass: svc.syncAll, Watch: []background.Watch{svc.tenants.Watch}},
		background.Job{
			Name:      "update the zones of clouds",
			Pass:      func(context.Context) (time.Duration, error) { return 0, svc.updateZones() },
			EveryNode: true,
			Watch:     []background.Watch{svc.tenants.Watch, background.OnSignal(svc.resourcesChanged)},
		},
	)
	return nil
}
