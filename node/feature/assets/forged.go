package assets

import (
	"fengsui/analyze/asset"
)

// leaseIgnored is the value of asset.Change.What in an alert about a leaseConflict.
const leaseIgnored = "lease_ignored"

// leaseConflict is a DHCP lease that was ignored because it claims a server's address.
type leaseConflict struct {
	server *asset.Machine
	lease  asset.Sighting
}

// LeasesIgnored counts the DHCP leases that would have taken an address from a server.
func (svc *Service) LeasesIgnored() uint64 { return svc.leasesIgnored.Load() }

// alertLeaseConflicts raises an alert for each conflict that involves a registered asset. These alerts have their own
// hourly limit, so that forged leases cannot displace alerts about other changes.
func (svc *Service) alertLeaseConflicts(conflicts []leaseConflict) error {
	if len(conflicts) == 0 {
		return nil
	}
	svc.leasesIgnored.Add(uint64(len(conflicts)))
	// The directory lists the assets that the site has registered.
	view, err := svc.cfg.Directory.View()
	if err != nil {
		return err
	}
	for _, c := range conflicts {
		if entry := svc.registrationOf(c.server, view); entry != nil {
			// An asset.Change describes a change to a machine. The lease's Mark identifies the machine that claimed the
			// address, for example by its MAC address.
			change := asset.Change{What: leaseIgnored, To: c.lease.Mark + " " + c.lease.Addr.String()}
			svc.leaseAlerts.raiseWithinLimit(alertOf(c.server.Addr(), change, entry), svc.cfg.Raise)
		}
	}
	return nil
}
