package rollingupgrade

import (
	"maps"
	"strings"
	"time"

	"fengsui/deploy/release"
	"fengsui/deploy/upgrade"
)

// An upgrade order tells nodes to run a certain version, which it supplies in upgrade bundles. The order is overtaken
// on a node whose program was installed after the order was issued, and that node ignores it.
//
// The node reports an overtaken order with the stage Done. A new stage cannot be used, because earlier releases would
// wait forever on a stage that they do not know. The report's Detail text therefore carries the information. In every
// release, Detail begins with runsPrefix and the running version. It ends with newerSuffix if the node skipped the
// order because it already runs a newer version.
const (
	runsPrefix  = "runs "
	newerSuffix = ", which is newer"
)

func overtakenDetail(version string) string {
	return runsPrefix + version + ", installed after this order was given"
}

// isOvertaken reports whether a node's report shows that the order was overtaken there: the node is done, yet runs a
// version other than the ordered one. It also understands the reports of earlier releases. It returns false for an
// order without bundles, which is a cancellation, and for a node that skipped the order because its version is newer.
func isOvertaken(o *StoredOrder, p Progress) bool {
	running, ok := strings.CutPrefix(p.Detail, runsPrefix)
	if !ok || p.Stage != Done {
		return false
	}
	isCancellation := len(o.Bundles) == 0
	if isCancellation || strings.HasSuffix(running, newerSuffix) {
		return false
	}
	running, _, _ = strings.Cut(running, ",") // keep only the version
	return release.Compare(running, o.Version) != release.Same
}

// installedVersion returns the version of the program installed on the machine. After an upgrade, the installed program
// only acts as a supervisor, which starts the release from the upgrade bundle as another process. s.Running is not nil
// if this process is such a release. Otherwise this process is the installed program.
func (f *Follower) installedVersion(s upgrade.State) string {
	if s.Running() != nil {
		return s.Installed
	}
	return f.Version
}

// refreshInstallation loads the record of when this machine's program was installed, and corrects a time in the future.
func (f *Follower) refreshInstallation(s upgrade.State) error {
	if f.installation == nil {
		if err := f.loadInstallation(s); err != nil {
			return err
		}
	}
	return f.correctInstallationTime()
}

// loadInstallation reads the machine's installation record. It begins a new record if the installed version differs
// from the recorded one (record.Program), or if the node was just created or restored (f.FirstStart).
func (f *Follower) loadInstallation(s upgrade.State) error {
	record, err := f.Dir.Installation()
	if err != nil {
		return err
	}
	installed := f.installedVersion(s)
	switch {
	case record.Program != "" && record.Program == installed && !f.FirstStart:
		f.installation = &record
		return nil
	case record.Program == "" && s.Running() != nil:
		// There is no record, and this process came from an upgrade bundle. The earlier releases on this machine simply
		// kept no record, so this is not a reinstallation. The installation time (Since) stays zero, and no order
		// counts as overtaken.
		return f.saveInstallation(upgrade.Installation{Program: installed})
	}
	// The program is newly installed, so all orders that the site already stores predate it. Since is the installation
	// time, and OldOrders maps each issuing site to the ID of such an order.
	existingOrders, err := f.Site.OrderIDs()
	if err != nil {
		return err
	}
	return f.saveInstallation(upgrade.Installation{Program: installed, Since: f.Started, OldOrders: existingOrders})
}

func (f *Follower) saveInstallation(record upgrade.Installation) error {
	if err := f.Dir.SaveInstallation(record); err != nil {
		return err
	}
	f.installation = &record
	return nil
}

// predatesInstallation reports whether an order was issued before this machine's program was installed. If so, it adds
// the order to the record's OldOrders, so that a later change of the clock cannot alter the answer.
func (f *Follower) predatesInstallation(o *StoredOrder) (bool, error) {
	record := *f.installation
	if id, ok := record.OldOrders[o.Issuer]; ok && id == o.ID {
		return true, nil
	}
	if !o.issuedAt().Before(record.Since) {
		return false, nil
	}
	oldOrders := map[string]int64{}
	maps.Copy(oldOrders, record.OldOrders)
	oldOrders[o.Issuer] = o.ID
	record.OldOrders = oldOrders
	return true, f.saveInstallation(record)
}

// correctInstallationTime replaces an installation time in the future with the start time of this process, or with the
// present if that start time is in the future too. Otherwise a machine that was set up with its clock a year ahead
// would accept no order for a year.
func (f *Follower) correctInstallationTime() error {
	record := *f.installation
	now := time.Now()
	if !record.Since.After(now) {
		return nil
	}
	record.Since = now
	if f.Started.Before(now) {
		record.Since = f.Started
	}
	return f.saveInstallation(record)
}

// issuedAt estimates when the order was issued, as the earliest of its ID, its creation time and its arrival time. The
// ID is normally the time of issue in Unix nanoseconds, but the issuer raises it above the IDs of all earlier orders.
// The ID alone would therefore be too late if an earlier order was dated in the future.
func (o *StoredOrder) issuedAt() time.Time {
	earliest := o.ID
	for _, other := range []int64{o.header.GetCreated(), o.received} {
		if other != 0 {
			earliest = min(earliest, other)
		}
	}
	return time.Unix(0, earliest)
}

// isOrderOvertaken reports whether this node must ignore an order because its program was installed later. That also
// applies to a new node, which cannot be distinguished from a machine that was wiped and enrolled again. A
// cancellation, or an order for the version that is already running, is never overtaken.
func (f *Follower) isOrderOvertaken(o *StoredOrder) (bool, error) {
	if len(o.Bundles) == 0 || release.Compare(o.Version, f.Version) == release.Same {
		return false, nil
	}
	return f.predatesInstallation(o)
}
