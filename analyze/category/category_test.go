package category

import "testing"

func TestEveryAlertHasOneBucketOfEachList(t *testing.T) {
	for signs, want := range map[Signs]Buckets{
		{}: {"attack", "suspicious", "host", "event"},
		{"signature", "A Network Trojan was detected", "control", "", 443, ""}: {"malware", "virus", "host", "event"},
		{
			"signature", "Web Application Attack", "access", "T1190", 9000, "",
		}: {"attack", "vulnerability", "application", "weakness"},
		{"signature", "Attempted Denial of Service", "access", "", 179, ""}: {"attack", "dos", "network", "event"},
		{
			"signature", "Attempted Information Leak", "reconnaissance", "", 161, "",
		}: {"attack", "scan", "management", "event"},
		{
			"scenario", "scenario", "control", "T1219 T1572", 443, "",
		}: {"violation", "suspicious", "host", "entity"},
		{
			"sigma", "windows security", "access", "T1110.003", 0, "",
		}: {"attack", "access", "host", "endpoint"},
		{"business", "data-security", "", "", 5432, ""}: {"data", "access", "database", "event"},
		{
			"intel", "Threat Intelligence Match", "", "", 80, "",
		}: {"malware", "suspicious", "host", "intel"},
		{
			"collection", "Log source silent", "", "", 0, "",
		}: {"other", "other", "logs", "other"},
		{"collection", "Capture impaired", "", "", 0, ""}: {"other", "other", "security", "other"},
		{
			"signature", "A Network Trojan was detected", "control", "T1219", 443, "trojan",
		}: {"malware", "virus", "host", "event"},
		{"sigma", "windows activity", "control", "T1219", 0, "trojan"}: {"malware", "virus", "host", "endpoint"},
		{"scenario", "scenario", "execution", "T1110 T1078", 22, ""}:   {"attack", "access", "host", "event"},
		{"decoy", "", "", "", 3306, ""}:                                {"attack", "scan", "security", "event"},
	} {
		if got := Of(signs); got != want {
			t.Errorf("%v is %v, want %v", signs, got, want)
		}
	}
}
