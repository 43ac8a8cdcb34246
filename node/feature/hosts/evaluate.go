package hosts

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/vuln"
	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/agent/inventory"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/agent/software"
)

const (
	maxPorts           = 64
	maxListedPrograms  = 4
	maxSurveyProducts  = 500   // maximum number of products that buildSurvey reports for one host
	firstEphemeralPort = 32768 // ports from this one up are not listed, because they change each time a program starts
)

// evaluation is the result of evaluating a host's report about itself (protocol.Findings). The report holds the host's
// inventory and the results of its baseline checks, which test its configuration.
type evaluation struct {
	OS             string          `json:"os,omitempty"`
	ClaimedAddress string          `json:"claims,omitempty"` // the host's first address, as it reports it
	Ports          []uint16        `json:"ports,omitempty"`
	MissingUpdates []MissingUpdate `json:"gaps,omitempty"`
	Failed         []string        `json:"failed,omitempty"`  // IDs of failed checks
	NotRun         []string        `json:"not_run,omitempty"` // checks that do not apply, or whose files cannot be read
	// Penalties holds the points that are deducted from the host's score.
	Penalties Costs `json:"costs"`
}

// MissingUpdate is an update that a host is missing. An update is a package patch or a signature library, which is a
// file of malware signatures for the host's scanner. The field Update holds its ID, and InstalledVersion is the version
// on the host's disk.
type MissingUpdate struct {
	Update           string `json:"update"`
	InstalledVersion string `json:"has,omitempty" doc:"the version on its disk"`
	// Programs lists some running programs that still use the vulnerable code, and Ports the ports that they listen on.
	Programs []string         `json:"programs,omitempty" doc:"some that run the old code: the weakness is in use"`
	Ports    []inventory.Port `json:"ports,omitempty" doc:"where those listen"`
	// NeedsRestart is set if the patch is installed, but programs that were started earlier still run the old code.
	NeedsRestart bool `json:"restart,omitempty" doc:"the patch is on disk, and the programs have not been started anew"`
}

func parseSeverity(text string) (s vuln.Severity) {
	_ = s.UnmarshalText([]byte(text)) // an unknown value stays unrated
	return s
}

// evaluate compares a host's report with the baseline checks and the updates that the site has announced.
//
// allowedActions lists the remote actions that the host's owner permits, such as protocol.DoPatch (install a patch) and
// protocol.DoLibrary (install a signature library). The same two constants are the values of Update.Kind.
func (po *policy) evaluate(report *protocol.Findings, allowedActions []string) evaluation {
	inv := &report.Inventory
	result := evaluation{OS: inv.OS}
	if len(inv.Addresses) > 0 {
		result.ClaimedAddress = inv.Addresses[0]
	}
	for _, p := range inv.Programs {
		for _, port := range p.Ports {
			if port.Number < firstEphemeralPort && len(result.Ports) < maxPorts &&
				!slices.Contains(result.Ports, port.Number) {
				result.Ports = append(result.Ports, port.Number)
			}
		}
	}
	for _, c := range po.checks {
		switch resultOf(report, c.ID).State {
		case baseline.Failed:
			result.Failed = append(result.Failed, c.ID)
			result.Penalties.Baseline += severityWeight(c.Severity)
		case baseline.Absent, baseline.Unreadable:
			result.NotRun = append(result.NotRun, c.ID)
		}
	}
	for _, u := range po.updatesInOrder() {
		if missing := u.missingOn(report, allowedActions); missing != nil {
			result.MissingUpdates = append(result.MissingUpdates, *missing)
			// exposure is a multiplier: 1 if the old code is only on disk, 2 if it is running, and 3 if it also listens
			// on a port.
			result.Penalties.Updates += severityWeight(u.Severity) * missing.exposure()
		}
	}
	return result
}

// updatesInOrder returns the updates in the order of announcement, which is also the order of installation.
func (po *policy) updatesInOrder() []*Update {
	return slices.SortedFunc(maps.Values(po.updates), func(a, b *Update) int {
		return cmp.Or(a.Announced.Compare(b.Announced), cmp.Compare(a.ID, b.ID))
	})
}

// resultOf returns the host's result for a check. If the report has no valid result for the check, the state is
// baseline.Absent, which means that the check does not apply.
func resultOf(report *protocol.Findings, check string) baseline.Result {
	for _, r := range report.Results {
		if r.Check == check &&
			slices.Contains([]string{baseline.Passed, baseline.Failed, baseline.Unreadable}, r.State) {
			return r
		}
	}
	return baseline.Result{Check: check, State: baseline.Absent}
}

// missingOn returns the MissingUpdate for u on the host that sent report, or nil if the host does not need u.
//
// It truncates the strings that the host reported. The statuses of all hosts are written in one batch, so a status that
// is too large for the store would block all the others.
func (u *Update) missingOn(report *protocol.Findings, allowedActions []string) *MissingUpdate {
	inv := &report.Inventory
	missing := &MissingUpdate{Update: u.ID}
	// An update for "debian" also applies to "debian 12", and one for "debian 12" to "debian 12.4".
	systemMatches := u.System == "" || inv.System == u.System ||
		strings.HasPrefix(inv.System, u.System+" ") || strings.HasPrefix(inv.System, u.System+".")
	if !systemMatches {
		return nil
	}
	if u.Kind == protocol.DoLibrary {
		i := slices.IndexFunc(report.Libraries, func(file protocol.SignatureFile) bool { return file.Name == u.Name })
		if i >= 0 {
			missing.InstalledVersion = report.Libraries[i].Version
		}
		// A host needs a signature library if its version is older, or if it has none and accepts libraries.
		// These versions are ordered by Debian's rules on every system.
		installed := missing.InstalledVersion != ""
		outdated := installed && software.Deb.Compare(missing.InstalledVersion, u.TargetVersion) < 0
		absentButAccepted := !installed && slices.Contains(allowedActions, protocol.DoLibrary)
		if outdated || absentButAccepted {
			return missing
		}
		return nil
	}
	// The update is a package patch. Find the installed version of the package.
	for _, p := range inv.Packages { // if several versions are installed, the newest comes last and wins
		archMatches := u.Arch == "" || u.Arch == p.Arch
		formatMatches := u.Format == "" || u.Format == inv.Format
		if p.Name == u.Name && archMatches && formatMatches {
			missing.InstalledVersion = p.Version
		}
	}
	versionCmp := inv.Format.Compare(missing.InstalledVersion, u.TargetVersion)
	// The host does not need the patch if the package is not installed, or is newer than the patch.
	if missing.InstalledVersion == "" || versionCmp > 0 {
		return nil
	}
	for _, p := range inv.Programs {
		// A program runs the old code if it uses the outdated package. It also does so if it was started before the
		// package was upgraded; p.Stale lists such packages.
		usesOutdatedPackage := versionCmp < 0 && slices.Contains(p.Packages, u.Name)
		if usesOutdatedPackage || slices.Contains(p.Stale, u.Name) {
			if len(missing.Programs) < maxListedPrograms {
				missing.Programs = append(missing.Programs, fmt.Sprintf("%.160s", p.Path))
			}
			for _, port := range p.Ports[:min(len(p.Ports), maxPorts-len(missing.Ports))] {
				missing.Ports = append(missing.Ports, inventory.Port{
					Number:    port.Number,
					Transport: fmt.Sprintf("%.3s", port.Transport),
				})
			}
		}
	}
	// If the new version is installed, the update counts as missing only while programs still run the old code.
	missing.NeedsRestart = versionCmp == 0
	if missing.NeedsRestart && len(missing.Programs) == 0 {
		return nil
	}
	return missing
}

// buildSurvey converts a host's report to a survey, which is one source's input to the site's list of vulnerabilities.
// The survey's findings are the failed baseline checks and the missing patches. Its products are the packages that
// listening programs use.
//
// The survey covers only this host. s.Address is set only if the host's address is verified. A host therefore cannot
// add to another host's vulnerabilities or mark them as fixed.
func (po *policy) buildSurvey(name string, s *Status, report *protocol.Findings) vuln.Survey {
	host := vuln.Host{Address: s.Address, Name: name, OS: s.OS}
	out := vuln.Survey{Source: "agent", Scope: name, Covered: []vuln.Host{host}}
	for _, c := range po.checks {
		if r := resultOf(report, c.ID); r.State == baseline.Failed {
			out.Findings = append(out.Findings, vuln.Finding{
				Tool:     out.Source,
				Check:    c.ID,
				Title:    "Baseline not met: " + c.Title.EN,
				TitleZH:  "基线不符：" + c.Title.ZH,
				Severity: parseSeverity(c.Severity),
				Status:   vuln.Open,
				Host:     host,
				Solution: c.Fix,
				Evidence: r.Found,
				Tags:     []string{vuln.TagConfiguration},
			})
		}
	}
	for _, missing := range s.MissingUpdates {
		if u := po.updates[missing.Update]; u.Kind == protocol.DoPatch {
			finding := vuln.Finding{
				Tool:        out.Source,
				Check:       u.ID,
				Title:       u.Name + " < " + u.TargetVersion,
				Severity:    parseSeverity(u.Severity),
				Status:      vuln.Open,
				Host:        host,
				Component:   u.Name,
				Version:     missing.InstalledVersion,
				FixedIn:     u.TargetVersion,
				IDs:         slices.Clone(u.Fixes), // the vulnerabilities that the update fixes, such as CVE numbers
				Description: u.Note,
				Evidence:    strings.Join(missing.Programs, " "),
			}
			if len(missing.Ports) > 0 {
				finding.Port = missing.Ports[0].Number
				finding.Protocol = missing.Ports[0].Transport
			}
			out.Findings = append(out.Findings, finding)
		}
	}
	usedByListener := map[string]bool{}
	for _, p := range report.Inventory.Programs {
		for _, name := range p.Packages {
			usedByListener[name] = usedByListener[name] || len(p.Ports) > 0
		}
	}
	for _, p := range report.Inventory.Packages {
		if usedByListener[p.Name] && len(out.Products) < maxSurveyProducts {
			out.Products = append(out.Products, vuln.Product{Host: host, Name: p.Name, Version: p.Version})
		}
	}
	return out
}

// buildSighting converts a host's inventory for the site's list of assets.
func buildSighting(name string, addr netip.Addr, inv *inventory.Inventory) asset.Sighting {
	s := asset.Sighting{
		Addr:   addr,
		At:     time.Now(),
		Source: asset.Agent,
		// Mark identifies the asset independently of its address.
		Mark:  "agent:" + name,
		Names: []string{name},
		OS:    inv.OS,
	}
	for _, p := range inv.Programs {
		for _, port := range p.Ports {
			if len(s.Services) < maxPorts && (port.Transport == "tcp" || port.Transport == "udp") {
				s.Services = append(s.Services, asset.OpenPort{Port: port.Number, Transport: port.Transport})
			}
		}
	}
	return s
}
