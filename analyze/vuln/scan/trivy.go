package scan

import (
	"cmp"
	"path"
	"strings"

	"fengsui/analyze/vuln"
)

// trivyPackage says where the fields of a finding are in Trivy's record of a vulnerable package. In these paths, "/"
// descends, "|" separates alternatives, "*" is any child, and "." is the node itself.
var trivyPackage = layout{
	path:        "PkgPath",
	component:   "PkgName",
	version:     "InstalledVersion",
	fixedIn:     "FixedVersion",
	checkID:     "VulnerabilityID",
	title:       "Title",
	severity:    "Severity",
	ids:         "VulnerabilityID",
	cwes:        "CweIDs",
	score:       "CVSS/nvd/V3Score|CVSS/*/V3Score|CVSS/*/V40Score|CVSS/*/V2Score",
	vector:      "CVSS/nvd/V3Vector|CVSS/*/V3Vector|CVSS/*/V40Vector|CVSS/*/V2Vector",
	description: "Description",
	references:  "PrimaryURL|References",
	tags:        "Status", // only a tag: Trivy's "fixed" means that a fix exists, not that it is installed
}

// trivyRule is the layout of misconfigurations, secrets and licences. It omits the source lines that Trivy quotes
// around a secret.
var trivyRule = layout{
	path:        "FilePath",
	component:   "PkgName|CauseMetadata/Resource",
	checkID:     "ID|AVDID|RuleID",
	title:       "Title|Name",
	severity:    "Severity",
	status:      "Status",
	description: "Description",
	solution:    "Resolution",
	evidence:    "Message|StartLine",
	references:  "PrimaryURL|References|Link",
	tags:        "Category|Type",
}

// trivy reads a Trivy JSON report. Findings inherit the fields of the artifact, resource and result that contain them:
// r.fill returns a copy of a finding with the fields of one more node added.
func trivy(r *reader, top *node) {
	if top.Has("Target") { // before schema 2, a report was the list of results
		trivyResult(r, vuln.Finding{}, top)
		return
	}
	artifact := r.fill(vuln.Finding{}, top, layout{lastSeen: "CreatedAt"})
	artifact.Host = vuln.Host{
		Name: top.Text("ArtifactName|ClusterName|Metadata/ImageID"),
		OS:   strings.Join(top.Texts("Metadata/OS/Family|Metadata/OS/Name"), " "),
	}
	r.addHost(artifact.Host)
	// The results are in the report itself or, in a report about a Kubernetes cluster, in a list of resources.
	for _, resource := range top.All(".|Resources|Findings|Vulnerabilities|Misconfigurations") {
		inherited := artifact
		// Count the copy of the name against the reader's memory limit.
		if !r.chargeBudget(len(inherited.Host.Name)) {
			return
		}
		if name := resource.Texts("Namespace|Kind|Name"); name != nil {
			inherited.Host.Name = path.Join(inherited.Host.Name, path.Join(name...))
		}
		// markFailed does nothing if the resource has no error message.
		r.markFailed(resource.Text("Error"))
		for _, result := range resource.All("Results") {
			trivyResult(r, inherited, result)
		}
	}
}

func trivyResult(r *reader, inherited vuln.Finding, result *node) {
	inherited = r.fill(inherited, result, layout{path: "Target", tags: "Class|Type"})
	inherited.Host.Name = cmp.Or(inherited.Host.Name, inherited.Path)
	for _, n := range result.All("Vulnerabilities") {
		f := r.fill(inherited, n, trivyPackage)
		if n.Peek("Status") == "not_affected" {
			f.Status = vuln.Passed // tested for and not found
		}
		r.add(f)
	}
	for _, n := range result.All("Misconfigurations|Secrets|Licenses") {
		r.add(r.fill(inherited, n, trivyRule))
	}
}
