package reputation

// topics lists the kinds of information that a lookup can return, in display order. "osint" names open-source
// intelligence about the value, and "pivots" are related values to investigate next.
var topics = []string{
	"type", "detections", "popularity", "created", "updated", "expires",
	"osint", "samples", "pivots", "addresses", "registration",
	"registrant", "organisation", "email", "phone", "fax", "country", "provider", "domains", "certificate",
}

// call is one API request. topicPaths gives, for each topic, the space-separated JSON paths in the response, relative
// to root. The steps of a path are separated by dots, and "*" matches every member of an object or array. In a
// text such as a WHOIS record, a step selects the lines with that label; see labelledValues.
type call struct {
	path       string // {} is replaced by the value
	root       string
	topicPaths map[string]string
}

// adapter describes the API of one reputation service.
type adapter struct {
	baseURL           string
	header, parameter string // one of them carries the API key
	// statusPath and messagePath are the JSON paths of the status and its message, for services that report errors with
	// HTTP 200. A negative status means that the request was refused.
	statusPath, messagePath string
	// noData lists the statuses by which the service says that it knows nothing about the value. Any other positive
	// status means an incomplete answer.
	noData []string
	calls  map[string][]call // by type of value: "ip", "domain" or "file"; the first call must succeed
}

var adapters = map[string]adapter{
	"threatbook": {
		baseURL:     "https://api.threatbook.cn",
		parameter:   "apikey",
		statusPath:  "response_code",
		messagePath: "verbose_msg",
		noData:      []string{"2", "4", "5"},
		calls: map[string][]call{
			"domain": {
				{"/v3/domain/query?resource={}", "data.*", map[string]string{
					"type":         "judgments.* tags_classes.*.tags.*",
					"popularity":   "rank.*.global_rank",
					"created":      "cur_whois.cdate",
					"updated":      "cur_whois.udate",
					"expires":      "cur_whois.edate",
					"osint":        "intelligences.open_source.*.source",
					"samples":      "samples.*.sha256",
					"pivots":       "cur_ips.*.ip",
					"registration": "cur_whois.registrar_name cur_whois.registrant_company",
					"registrant":   "cur_whois.registrant_name",
					"organisation": "cur_whois.registrant_company",
					"email":        "cur_whois.registrant_email",
					"phone":        "cur_whois.registrant_phone",
					"provider":     "cur_whois.registrar_name",
					"certificate":  "cas.*.subject cas.*.fingerprint",
				}},
				{"/v3/domain/adv_query?resource={}", "data", map[string]string{"addresses": "history_ips.*.ips.*.ip"}},
				{"/v3/domain/sub_domains?resource={}", "data", map[string]string{"domains": "sub_domains.data.*"}},
			},
			"ip": {
				{"/v3/ip/query?resource={}", "data.*", map[string]string{
					"type":         "judgments.* tags_classes.*.tags.*",
					"updated":      "update_time",
					"osint":        "intelligences.open_source.*.source",
					"samples":      "samples.*.sha256",
					"registration": "basic.carrier asn.info",
					"organisation": "asn.info",
					"country":      "basic.location.country",
					"provider":     "basic.carrier",
					"certificate":  "cas.*.digital_certificate.subject",
				}},
				{
					"/v3/ip/adv_query?resource={}",
					"data",
					map[string]string{"domains": "cur_domains.* history_domains.*.*"},
				},
			},
			"file": {{"/v3/file/report?resource={}", "data", map[string]string{
				"type":       "summary.threat_level summary.malware_type summary.malware_family",
				"detections": "summary.multi_engines",
				"created":    "summary.submit_time",
				"pivots":     "network.hosts.*",
				"domains":    "network.domains.*.domain",
			}}},
		},
	},
	"virustotal": {baseURL: "https://www.virustotal.com", header: "x-apikey", calls: map[string][]call{
		"domain": {
			{"/api/v3/domains/{}", "data.attributes", map[string]string{
				"type":         "categories.*",
				"detections":   "last_analysis_stats.malicious",
				"popularity":   "popularity_ranks.*.rank",
				"created":      "creation_date",
				"updated":      "last_update_date",
				"expires":      "expiration_date",
				"osint":        "crowdsourced_context.*.source",
				"pivots":       "last_dns_records.*.value",
				"registration": "registrar",
				"registrant":   "whois.Registrant_Name|Registrant",
				"organisation": "whois.Registrant_Organization|Registrant_Organisation|Registrant_Company",
				"email":        "whois.Registrant_Email|Registrant_Contact_Email",
				"phone":        "whois.Registrant_Phone",
				"fax":          "whois.Registrant_Fax",
				"country":      "whois.Registrant_Country",
				"provider":     "registrar whois.Registrar|Sponsoring_Registrar",
				"certificate":  "last_https_certificate.subject.CN last_https_certificate.thumbprint",
			}},
			{"/api/v3/domains/{}/resolutions", "data.*", map[string]string{"addresses": "attributes.ip_address"}},
			{"/api/v3/domains/{}/relationships/communicating_files", "data.*", map[string]string{"samples": "id"}},
			{"/api/v3/domains/{}/relationships/subdomains", "data.*", map[string]string{"domains": "id"}},
		},
		"ip": {
			{"/api/v3/ip_addresses/{}", "data.attributes", map[string]string{
				"type":         "tags.*",
				"detections":   "last_analysis_stats.malicious",
				"updated":      "last_modification_date",
				"osint":        "crowdsourced_context.*.source",
				"registration": "as_owner network",
				"registrant":   "whois.person|role|owner",
				"organisation": "whois.OrgName|descr",
				"email":        "whois.e-mail|abuse-mailbox|OrgAbuseEmail",
				"phone":        "whois.phone|OrgAbusePhone",
				"fax":          "whois.fax-no",
				"country":      "country whois.country",
				"provider":     "as_owner",
				"certificate":  "last_https_certificate.subject.CN last_https_certificate.thumbprint",
			}},
			{"/api/v3/ip_addresses/{}/resolutions", "data.*", map[string]string{"domains": "attributes.host_name"}},
			{"/api/v3/ip_addresses/{}/relationships/communicating_files", "data.*", map[string]string{"samples": "id"}},
		},
		"file": {
			{"/api/v3/files/{}", "data.attributes", map[string]string{
				"type":        "popular_threat_classification.suggested_threat_label",
				"detections":  "last_analysis_stats.malicious",
				"created":     "first_submission_date",
				"updated":     "last_analysis_date",
				"certificate": "signature_info.signers",
			}},
			{"/api/v3/files/{}/relationships/contacted_ips", "data.*", map[string]string{"pivots": "id"}},
			{"/api/v3/files/{}/relationships/contacted_domains", "data.*", map[string]string{"domains": "id"}},
		},
	}},
}
