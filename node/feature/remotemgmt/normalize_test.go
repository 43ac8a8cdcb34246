package remotemgmt

import "testing"

func TestPoliciesGoDownInSpellingsThatEarlierReleasesRead(t *testing.T) {
	for typed, want := range map[string]string{
		"backup every=2天 quota=1.5GB":                      "backup every=48h0m0s quota=1536MiB",
		"retention logs=1y events=２００":                     "retention logs=365 events=200",
		"home 10.1.*.*，10.2.0.1 - 3":                       "home 10.1.0.0/16 10.2.0.1 10.2.0.2/31",
		`capture eth1 ring=64M filter="not port 22"`:       `capture eth1 ring=64MiB "filter=not port 22"`,
		"input syslog listen=0.0.0.0:514 allow=10.1.0.1-3": "input syslog listen=0.0.0.0:514 allow=10.1.0.1,10.1.0.2/31",
		"# every=2天\r\nbackup  every=12h\r\n":              "# every=2天\r\nbackup  every=12h\r\n",
	} {
		got := Normalize(typed)
		if _, err := Parse([]byte(got)); err != nil || got != want {
			t.Errorf("Normalize(%q) = %q, which parses with %v, want %q", typed, got, err, want)
		}
	}
}
