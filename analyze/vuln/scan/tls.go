package scan

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// testssl reads one row of a testssl.sh report in CSV or flat JSON.
//
// The readers in this file find values by paths. In a path, "/" descends, "|" separates alternatives, "*" is any child,
// and "." is the node itself. A layout gives the path of each field of a finding, and r.fill returns a copy of a
// finding with those fields added.
//
// Text returns the first text at a path and marks it as read, because unread texts are reported afterwards. Peek
// returns it without marking it.
func testssl(r *reader, row *node) {
	// The CSV column "fqdn/ip" (paths ignore punctuation in names) and the JSON member "ip" both hold NAME/ADDRESS.
	name, address, _ := strings.Cut(row.Text("fqdn ip|ip"), "/")
	// A row has no time, and testsslResult reads its port.
	const noTime, noPort = "", ""
	testsslResult(r, newFinding(noTime, noPort, name, address), row)
}

// testsslNested reads a testssl.sh report in nested JSON.
func testsslNested(r *reader, top *node) {
	scanBase := r.fill(vuln.Finding{}, top, layout{lastSeen: "startTime"})
	for _, target := range top.All("scanResult") {
		location := r.fill(scanBase, target, layout{host: "ip|targetHost", port: "port", service: "service"})
		// Test results are grouped in sections, which are the target's children. The target itself may also be a
		// result.
		for _, n := range target.All(".|*") {
			if n.Has("finding") {
				testsslResult(r, location, n)
			}
		}
	}
}

// testsslResult adds the finding for one test result. location holds the host and port that were tested. The result's
// "severity" supplies both the severity and the status, because it is "OK" for a test that passed.
func testsslResult(r *reader, location vuln.Finding, n *node) {
	f := r.fill(location, n, layout{
		port:     "port",
		checkID:  "id",
		severity: "severity",
		status:   "severity",
		ids:      "cve",
		cwes:     "cwe",
		evidence: "finding",
		solution: "hint",
	})
	r.noteTestsslCheck(f.Check)
	if f.Check != "" {
		f.Title = fmt.Sprintf("%s: %.100s", f.Check, f.Evidence)
	}
	// NameMatches compares a text with each alternative, ignoring case and punctuation. These two severities are about
	// the scan, not about the server.
	if document.NameMatches(n.Peek("severity"), "WARN|FATAL") {
		r.markFailed(f.Title)
		f.Severity = vuln.Info
	}
	// an informational result lists the CVE IDs that were tested for and not found
	if f.Severity == vuln.Info && len(f.IDs) > 0 {
		f.Status = vuln.Passed
	}
	r.add(f)
}

// noteTestsslCheck records that a check has run. testssl lists each check for a CVE even if it passes, so one that is
// absent was not selected.
func (r *reader) noteTestsslCheck(check string) {
	if r.coverage.checksRun == nil {
		checksRun := map[string]bool{}
		r.coverage.checksRun = checksRun
		r.coverage.omits = func(f *vuln.Finding) bool { return len(f.IDs) > 0 && !checksRun[f.Check] }
	}
	r.coverage.checksRun[check] = true
}

// sslyzeChecks assigns titles and severities, because SSLyze only reports measurements. A check fires if the value at
// path is one of the values in bad. Both path and bad list alternatives separated by "|". The paths cover SSLyze 2 to
// 6, and are relative to the result of a scan command. id is the CVE number, or empty if there is none.
var sslyzeChecks = []struct {
	path, bad string
	title, id string
	severity  vuln.Severity
}{
	{"is_vulnerable_to_heartbleed|openSslHeartbleed/isVulnerable", "true", "Heartbleed", "CVE-2014-0160", vuln.High},
	{
		"is_vulnerable_to_ccs_injection|openSslCcsInjection/isVulnerable",
		"true",
		"OpenSSL CCS injection",
		"CVE-2014-0224",
		vuln.High,
	},
	{
		"robot_result|robot_result_enum|robotAttack/resultEnum",
		"VULNERABLE_WEAK_ORACLE|VULNERABLE_STRONG_ORACLE",
		"ROBOT: RSA padding oracle",
		"",
		vuln.High,
	},
	{
		"supports_compression|compression_name|compressionMethod/isSupported",
		"true|zlib compression",
		"TLS compression (CRIME)",
		"CVE-2012-4929",
		vuln.Medium,
	},
	{
		"supports_secure_renegotiation|sessionRenegotiation/isSecure",
		"false",
		"No secure renegotiation",
		"CVE-2009-3555",
		vuln.Medium,
	},
	{
		"accepts_client_renegotiation|is_vulnerable_to_client_renegotiation_dos|sessionRenegotiation/canBeClientInitiated",
		"true",
		"Clients may renegotiate", "", vuln.Medium,
	},
	{"supports_fallback_scsv|tlsFallbackScsv/isSupported", "false", "No protection against a downgrade", "", vuln.Low},
	{"supports_ems_extension", "false", "No extended master secret", "", vuln.Low},
	{
		"leaf_certificate_subject_matches_hostname|hostnameValidation/certificateMatchesServerHostname",
		"false",
		"Certificate is for another name",
		"",
		vuln.Medium,
	},
	{
		"verified_chain_has_sha1_signature|verifiedCertificateChain/hasSha1SignedCertificate",
		"true",
		"Certificate is signed with SHA-1",
		"",
		vuln.Medium,
	},
	{
		"verified_chain_has_legacy_symantec_anchor",
		"true",
		"Certificate has a distrusted Symantec root",
		"",
		vuln.Medium,
	},
	{
		"received_chain_has_valid_order|receivedCertificateChain/isChainOrderValid",
		"false",
		"Certificates are sent out of order",
		"",
		vuln.Low,
	},
	{"ocsp_response_is_trusted", "false", "OCSP response is not trusted", "", vuln.Low},
}

// sslyzeProtocols lists the protocol versions. command is the path of the scan command that lists a version's cipher
// suites, and severity applies if the server offers that version.
var sslyzeProtocols = []struct {
	command, name string
	severity      vuln.Severity
}{
	{"ssl_2_0_cipher_suites|sslv2", "SSL 2.0", vuln.High},
	{"ssl_3_0_cipher_suites|sslv3", "SSL 3.0", vuln.High},
	{"tls_1_0_cipher_suites|tlsv1", "TLS 1.0", vuln.Medium},
	{"tls_1_1_cipher_suites|tlsv1_1", "TLS 1.1", vuln.Medium},
	{"tls_1_2_cipher_suites|tlsv1_2", "TLS 1.2", vuln.Info},
	{"tls_1_3_cipher_suites|tlsv1_3", "TLS 1.3", vuln.Info},
}

// sslyzeSuites lists the groups of weak cipher suites, each with a pattern for their names.
var sslyzeSuites = []struct {
	names    *lazyregexp.Regexp
	title    string
	severity vuln.Severity
}{
	{lazyregexp.New(`NULL|EXP|anon|ADH|AECDH|RC[24]|DES|IDEA|MD5`), "Broken cipher suites", vuln.Medium},
	{lazyregexp.New(`^TLS_RSA_|_CBC_`), "Cipher suites with CBC or without forward secrecy", vuln.Low},
}

func sslyzeJSON(r *reader, top *node) {
	// The time is in UTC, because SSLyze writes datetime.utcnow().
	scanBase := r.fill(vuln.Finding{}, top, layout{lastSeen: "date_scans_completed", utc: true})
	// Prose returns all text at a path. If there is any error text, markFailed marks the scan as unfinished.
	r.markFailed(top.Prose("server_connectivity_errors|invalid_server_strings|invalid_targets"))
	for _, server := range top.All("server_scan_results|accepted_targets") {
		r.markFailed(server.Prose("connectivity_error_trace|scan_commands_errors|scan_result/*/error_reason"))
		location := r.fill(scanBase, server.First("server_location|server_info/server_location|server_info"),
			layout{host: "ip_address|hostname", port: "port"})
		sslyzeServer(r, location, server.First("scan_result|scan_commands_results|commands_results"))
	}
}

func sslyzeXML(r *reader, top *node) {
	r.markFailed(top.Prose("document/invalidTargets"))
	for _, target := range top.All("document/results/target") {
		r.markFailed(target.Prose("*/exception"))
		sslyzeServer(r, r.fill(vuln.Finding{}, target, layout{host: "ip|host", port: "port"}), target)
	}
}

// sslyzeServer derives findings from the results of one server's scan commands. A finding is added only if it has
// evidence.
func sslyzeServer(r *reader, location vuln.Finding, commands *node) {
	r.addSite(location)
	// tested holds the titles of the checks that have run. SSLyze runs only the commands that it is given.
	tested := map[string]bool{}
	r.keepOpen(location, func(f *vuln.Finding) bool { return !tested[f.Title] })
	add := func(title, id string, severity vuln.Severity, evidence []string) {
		tested[title] = true
		if len(evidence) > 0 {
			r.add(withLocation(vuln.Finding{
				Title:    title,
				IDs:      parsePublicIDs(id),
				Severity: severity,
				Evidence: strings.Join(slices.Compact(evidence), "\n"),
			}, location))
		}
	}
	// Depending on the version of SSLyze, the values are directly under a command or nested within it.
	for _, result := range commands.All(
		"*|*/result|*/certificate_deployments|*/result/certificate_deployments|*/certificateValidation") {
		hasCertificate := result.Has("path_validation_results|path_validation_result_list|pathValidation")
		for _, c := range sslyzeChecks {
			value := result.Text(c.path)
			// Some checks pass with the value null, and newer releases leave out some checks of a certificate.
			if value != "" || result.Has(c.path) || hasCertificate && strings.Contains(c.title, "ertificate") {
				tested[c.title] = true
			}
			if document.NameMatches(value, c.bad) {
				add(c.title, c.id, c.severity, []string{result.First(c.path).Name + ": " + value})
			}
		}
		if !hasCertificate {
			continue
		}
		verdicts := result.Texts("path_validation_results/openssl_error_string|path_validation_results/validation_error|" +
			"path_validation_result_list/verify_string|pathValidation/validationResult")
		add("Certificate is not trusted", "", vuln.Medium,
			slices.DeleteFunc(verdicts, func(s string) bool { return s == "ok" }))
	}
	for _, p := range sslyzeProtocols {
		command := commands.First(p.command)
		if command == nil || command.Peek("status") == "NOT_SCHEDULED" {
			continue
		}
		suites := command.First("result|.").
			Texts("accepted_cipher_suites/cipher_suite/name|accepted_cipher_list/openssl_name")
		add(p.name+" is offered", "", p.severity, suites)
		for _, weak := range sslyzeSuites {
			add(weak.title+" in "+p.name, "", weak.severity,
				slices.DeleteFunc(slices.Clone(suites), func(s string) bool { return !weak.names.MatchString(s) }))
		}
	}
}
