// Package category assigns every alert to one bucket in each of the four classifications by which the standards require
// alerts to be counted. It uses only fields that every alert has, so it also classifies stored alerts and those of
// other vendors.
package category

import (
	"strconv"
	"strings"
	"sync"
)

// Buckets holds an alert's bucket in each classification.
type Buckets struct {
	Threat string `json:"threat" doc:"T/DSAG 003 6.4.2 b: malware, attack, data, violation; other for faults and changes"`
	Cause  string `json:"cause" doc:"LD/T 04 5.5 a: vulnerability, virus, scan, dos, access, suspicious; other for faults"`
	Device string `json:"device" doc:"LD/T 04 5.5 a, what it concerns: network, security, host, database, application, management, logs"`
	// Watch is the kind of monitoring that raised the alert. Its value "weakness" means vulnerability monitoring.
	Watch string `json:"watch" doc:"LD/T 04 4.2, the kind of monitoring: event, weakness, entity, intel, endpoint; other for faults"`
}

// Signs holds the attributes by which an alert is classified.
type Signs struct {
	Detector   string
	Class      string // for a Sigma rule, its log source, such as "windows process_creation"
	Stage      string
	Techniques string // ATT&CK technique IDs, separated by spaces
	Port       uint16 // the target's port
	Threat     string // the kind of threat that the alert is evidence of; see package evidence
}

const (
	malware = "by file|by yara|Malicious File|A Network Trojan was detected|Malware Command and Control Activity Detected|Possibly Unwanted Program Detected|" +
		"Domain Observed Used for C2 Detected|Crypto Currency Mining Activity Detected|" +
		"Known malicious file or file based exploit|antivirus|T1486|T1496|T1505.003|T1568|" +
		"proves trojan|proves stealer|proves botnet|proves worm|proves ransomware|proves mining|proves malware"
	hosts = "by host|windows|linux|macos"
	// faults are the failures of the platform's own sources and response devices, and of websites. They are no attacks.
	faults = "by collection|by linkage|Intelligence source silent|Website down|Website still down|" +
		"Website down from here|Website slow|Website refuses the probe|Website's certificate|Website's name not resolved"
)

// Each classifier is a list of rows: a bucket, followed by its signs joined by "|". A sign is one attribute of an
// alert: a class, "by DETECTOR", "in STAGE", "proves THREAT", ":PORT", an ATT&CK technique or a word of a Sigma log
// source. STAGE is the stage of an attack, such as "control" for command and control. The first row that has one of the
// alert's signs decides. The last row is the default. The detector "business" finds abuse of business applications and
// their databases.
var (
	threats = newClassifier(
		"data", "data-security|Website leaks personal data",
		"malware", malware+"|proves tunnel",
		"violation", "by business|Potential Corporate Privacy Violation|Inappropriate Content was Detected|T1219",
		"data", "in exfiltration|T1485|T1565",
		"malware", "in control|Threat Intelligence Match",
		"other", faults,
		// These report changed assets and vulnerabilities.
		"other", "by asset|by weakness|Website has a grave weakness|Not Suspicious Traffic|Generic Protocol Command Decode",
		"attack", "",
	)
	causes = newClassifier(
		"other", faults,
		"dos", "Denial of Service|Attempted Denial of Service|Detection of a Denial of Service Attack|T1498|T1499",
		"virus", malware,
		"access",
		"by business|Attempt to login by a default username and password|An attempted login using a suspicious username was detected|"+
			"Successful Credential Theft Detected|T1003|T1078|T1098|T1110|T1550|T1558",
		"scan", "by decoy|in reconnaissance", // the detector is the honeypot
		"vulnerability",
		"by weakness|Website has a grave weakness|Web Application Attack|"+
			"Attempted User Privilege Gain|Attempted Administrator Privilege Gain|Successful User Privilege Gain|"+
			"Successful Administrator Privilege Gain|Exploit Kit Activity Detected|Known client side exploit attempt|T1068|T1190|T1203|T1210",
		"suspicious", "",
	)
	devices = newClassifier(
		"security", "Capture impaired|Capture restored|Sensor overloaded|Blocks not in force|Rule update failed|"+
			"Intelligence source silent|Intelligence source suppressed|Intelligence report forged",
		"logs", "by collection",
		// The two detectors in this row are those of the honeypots and of the response devices.
		"security", "by decoy|by linkage|firewall|antivirus|fortigate|paloalto",
		"network", "cisco|huawei|juniper|h3c",
		"database", "database|mysql|postgresql|:1433|:1521|:3306|:5236|:5432|:6379|:27017|:54321",
		"application", "by website|by business|data-security|webserver",
		// This row precedes the port rows, because in these alerts the port is the attacker's and says nothing about
		// the device.
		"host", hosts+"|in control|in exfiltration|by file|by yara|by intel",
		"logs", ":514|:6514",
		"management", ":161|:162|:830|:10050|:10051",
		"network", ":23|:179",
		"application", "Web Application Attack|:21|:25|:80|:443|:7001|:8000|:8080|:8443",
		"host", "",
	)
	monitoringKinds = newClassifier(
		"intel", "by intel|Intelligence source silent",
		"other", faults,
		"weakness", "by weakness|Website has a grave weakness|T1078.001|T1190|T1210",
		"endpoint", hosts,
		// Trojans and attacks on passwords share techniques with the remote control and the logins of the next row.
		"event", malware+"|proves tunnel|in credentials|T1110",
		"entity", "by asset|T1078|T1219",
		"event", "",
	)
)

type classifier struct {
	buckets   []string
	rowBySign map[string]int // index into buckets
}

func newClassifier(bucketsAndSigns ...string) classifier {
	c := classifier{rowBySign: map[string]int{}}
	for i := 0; i < len(bucketsAndSigns); i += 2 {
		for sign := range strings.SplitSeq(bucketsAndSigns[i+1], "|") {
			c.rowBySign[sign] = len(c.buckets)
		}
		c.buckets = append(c.buckets, bucketsAndSigns[i])
	}
	return c
}

// rows holds a row of each classifier, in the order of the fields of Buckets.
type rows [4]int

var classifiers = [...]*classifier{&threats, &causes, &devices, &monitoringKinds}

// lastRows are the rows of an alert without any known sign.
func lastRows() (last rows) {
	for i, c := range classifiers {
		last[i] = len(c.buckets) - 1
	}
	return last
}

// rowsBySign joins the classifiers, so that a sign is looked up once.
var rowsBySign = sync.OnceValue(func() map[string]rows {
	joined := map[string]rows{}
	for i, c := range classifiers {
		for sign, row := range c.rowBySign {
			found, exists := joined[sign]
			if !exists {
				found = lastRows()
			}
			found[i] = row
			joined[sign] = found
		}
	}
	return joined
})

// addSign moves each row up to that of a sign, if that is an earlier one.
func (r *rows) addSign(prefix, name string) {
	sign := append(make([]byte, 0, 128), prefix...)
	sign = append(sign, name...)
	if found, exists := rowsBySign()[string(sign)]; exists {
		for i := range r {
			r[i] = min(r[i], found[i])
		}
	}
}

// Of classifies an alert.
func Of(s Signs) Buckets {
	first := lastRows()
	first.addSign("", s.Class)
	first.addSign("by ", s.Detector)
	first.addSign("in ", s.Stage)
	first.addSign(":", strconv.Itoa(int(s.Port)))
	first.addSign("proves ", s.Threat)
	if s.Detector == "sigma" {
		for word := range strings.FieldsSeq(s.Class) {
			first.addSign("", word)
		}
	}
	for technique := range strings.FieldsSeq(s.Techniques) {
		parent, _, _ := strings.Cut(technique, ".")
		first.addSign("", technique)
		first.addSign("", parent)
	}
	return Buckets{
		Threat: threats.buckets[first[0]],
		Cause:  causes.buckets[first[1]],
		Device: devices.buckets[first[2]],
		Watch:  monitoringKinds.buckets[first[3]],
	}
}
