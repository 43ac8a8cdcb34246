package misp

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/intel/pattern"
	"fengsui/analyze/intel/threat"
)

// patternPaths maps MISP attribute types to their object paths in a STIX pattern. It covers the types that
// threat.ParseObservable does not handle.
var patternPaths = map[string]string{
	"filename":                "file:name",
	"ssdeep":                  "file:hashes.SSDEEP",
	"tlsh":                    "file:hashes.TLSH",
	"sha224":                  "file:hashes.'SHA-224'",
	"sha384":                  "file:hashes.'SHA-384'",
	"imphash":                 "file:extensions.'windows-pebinary-ext'.imphash",
	"mutex":                   "mutex:name",
	"mac-address":             "mac-addr:value",
	"regkey":                  "windows-registry-key:key",
	"value":                   "windows-registry-key:values[*].data",
	"email-subject":           "email-message:subject",
	"email-attachment":        "email-message:body_multipart[*].body_raw_ref.name",
	"user-agent":              "network-traffic:extensions.'http-request-ext'.request_header.'User-Agent'",
	"x509-fingerprint-md5":    "x509-certificate:hashes.MD5",
	"x509-fingerprint-sha1":   "x509-certificate:hashes.'SHA-1'",
	"x509-fingerprint-sha256": "x509-certificate:hashes.'SHA-256'",
}

// patternTypes maps the MISP types whose value is a rule to their pattern_type.
var patternTypes = map[string]string{
	"stix2-pattern": "stix",
	"snort":         "snort",
	"yara":          "yara",
	"sigma":         "sigma",
	"zeek":          "zeek",
	"bro":           "zeek",
}

// patternOf returns the indicator pattern for an attribute of the given MISP type, or "" if no pattern can express it.
// If the value is a rule, it is returned unchanged. Otherwise the result is a STIX pattern.
func patternOf(mispType, value string) string {
	if patternTypes[mispType] != "" {
		return value
	}
	partTypes := []string{mispType}
	partValues := []string{value}
	// The value of a malware-sample attribute is the sample's file name and its MD5 hash.
	if mispType == "malware-sample" {
		mispType = "filename|md5"
	}
	// A composite type such as filename|md5 has two values joined by "|". A host with a port is one value.
	isComposite := strings.Contains(mispType, "|") && !strings.HasSuffix(mispType, "|port")
	if at := strings.LastIndexByte(value, '|'); at >= 0 && isComposite {
		partTypes = strings.SplitN(mispType, "|", 2)
		partValues = []string{value[:at], value[at+1:]}
	}
	var terms []string
	for i, partType := range partTypes {
		if x, ok := threat.ParseObservable(partType, partValues[i]); ok {
			terms = append(terms, x.Comparison())
		} else if patternPaths[partType] != "" {
			terms = append(terms, patternPaths[partType]+" = "+pattern.Quote(partValues[i]))
		} else {
			return ""
		}
	}
	if mispType == "domain|ip" { // either part is enough for a match, as in MISP's own export to sensors
		return "[" + strings.Join(terms, "] OR [") + "]"
	}
	return "[" + strings.Join(terms, " AND ") + "]"
}

const (
	categoryNetwork = "Network activity"
	categoryPayload = "Payload delivery"
)

// mispTypeByKind maps each kind of observable that MISP supports to its MISP type (the field kind) and category.
var mispTypeByKind = map[string]struct{ kind, category string }{
	threat.IP:         {"ip-dst", categoryNetwork},
	threat.Network:    {"ip-dst", categoryNetwork},
	threat.Domain:     {"domain", categoryNetwork},
	threat.URL:        {"url", categoryNetwork},
	threat.IPPort:     {"ip-dst|port", categoryNetwork},
	threat.DomainPort: {"hostname|port", categoryNetwork},
	"ja3":             {"ja3-fingerprint-md5", categoryNetwork},
	"hassh":           {"hassh-md5", categoryNetwork},
	"md5":             {"md5", categoryPayload},
	"sha1":            {"sha1", categoryPayload},
	"sha256":          {"sha256", categoryPayload},
	"sha512":          {"sha512", categoryPayload},
	"email":           {"email", categoryPayload},
}

// attributeOf returns the MISP attribute for a STIX object, or an empty type if there is none. An object that was
// imported from MISP keeps its original type and value. An indicator does so only as long as its pattern agrees with
// them.
func attributeOf(o threat.Object) (mispType, category, value string) {
	if slices.Contains(o.Texts("indicator_types"), "benign") { // as an attribute it would be treated as malicious
		return "", "", ""
	}
	mispType = o.Text(mispPropertyPrefix + "type")
	value = o.Text(mispPropertyPrefix + "value")
	if mispType != "" && value != "" && (o.Type() != "indicator" || patternOf(mispType, value) == o.Text("pattern")) {
		return mispType, cmp.Or(o.Text(mispPropertyPrefix+"category"), "Other"), value
	}
	// If the object is equivalent to a single observable that MISP supports, use that. MISP writes host:port as
	// host|port.
	if observables, exact := o.Observables(); exact && len(observables) == 1 &&
		mispTypeByKind[observables[0].Kind].kind != "" {
		t, x := mispTypeByKind[observables[0].Kind], observables[0]
		if strings.HasSuffix(t.kind, "|port") {
			x.Value = x.Host() + "|" + x.Value[strings.LastIndexByte(x.Value, ':')+1:]
		}
		return t.kind, t.category, x.Value
	}
	if o.Type() != "indicator" {
		return "", "", ""
	}
	// Any other indicator becomes an attribute whose value is the whole pattern.
	switch language := o.Text("pattern_type"); {
	case language == "stix":
		return "stix2-pattern", categoryPayload, o.Text("pattern")
	case language == "yara", language == "sigma":
		return language, categoryPayload, o.Text("pattern")
	case language == "snort", language == "zeek":
		return language, categoryNetwork, o.Text("pattern")
	}
	return "", "", ""
}

const (
	mispPropertyPrefix = "x_misp_"  // begins the name of a STIX property that preserves a MISP field
	stixObjectPrefix   = "stix-"    // begins the name of a MISP object that stands for a STIX-only object
	tagPrefix          = "fengsui:" // begins a MISP tag that carries a property of an indicator
)

// These lists name the fields of MISP events, attributes and objects that are preserved as STIX properties. They omit
// the numeric IDs that are meaningful only inside one MISP instance.
var (
	eventFields = []string{
		"date", "threat_level_id", "analysis", "distribution", "published", "extends_uuid", "disable_correlation",
	}
	attributeFields = []string{
		"category", "distribution", "object_relation", "disable_correlation", "first_seen", "last_seen", "data",
	}
	objectFields = []string{
		"meta-category", "description", "template_uuid", "template_version", "distribution", "first_seen", "last_seen",
	}
)

// property returns the name of the STIX property that preserves a MISP field.
func property(field string) string { return mispPropertyPrefix + strings.ReplaceAll(field, "-", "_") }
