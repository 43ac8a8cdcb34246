package guard

import (
	"strings"
	"testing"

	"fengsui/analyze/intel/pattern"
)

func TestBroadWarningListsAreRefused(t *testing.T) {
	broad := map[string]string{
		"0.0.0.0/0":                             "IPv4",
		"0.0.0.0/2 64.0.0.0/3 192.0.0.0/3":      "IPv4",
		`{"type":"substring","list":["@"]}`:     "mail",
		"2000::/3":                              "IPv6",
		`{"type":"substring","list":["."]}`:     "IPv4",
		`{"type":"substring","list":[".cn"]}`:   "domains",
		`{"type":"substring","list":["://"]}`:   "URLs",
		`{"type":"regex","list":["^\\w{64}$"]}`: "SHA-256",
		"10.0.0.0/8 224.0.0.0/3 3.0.0.0/8 52.0.0.0/6 2600:1f00::/24 fe80::/10 com cn": "",
	}
	for _, l := range lists {
		broad[l] = ""
	}
	for text, want := range broad {
		var g Guard
		if err := g.Read("", strings.NewReader(text)); err != nil {
			t.Fatal(err)
		}
		if err := g.CheckLists(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestBroadPatterns(t *testing.T) {
	for want, texts := range map[bool][]string{
		true: {
			"[url:value LIKE '%']",
			"[domain-name:value MATCHES '.']",
			"[domain-name:value LIKE '%.cn']",
			"[network-traffic:dst_port > 0]",
			"[network-traffic:dst_port = 443]",
			"[ipv4-addr:value != '203.0.113.7']",
			"[ipv4-addr:value NOT ISSUBSET '203.0.113.0/24']",
			"[EXISTS process:name]",
			"[NOT EXISTS file:name]",
			"[file:name = 'x' OR network-traffic:protocols[*] = 'tcp']",
			"[network-traffic:src_port >= 0 AND NOT EXISTS file:name]",
			"[mac-addr:value LIKE '%:%']",
			"[process:name LIKE '%.exe']",
			"[network-traffic:src_ref.value LIKE '10.%']",
			"[x509-certificate:subject LIKE '%CN=%']",
			"[file:name = 'x'] OR [file:size >= 0]",
			"([url:value LIKE 'http%'] FOLLOWEDBY [url:value LIKE '%/%']) WITHIN 5 SECONDS",
		},
		false: {
			"[url:value LIKE '%/gate.php%']",
			"[network-traffic:dst_port = 4444]",
			"[domain-name:value MATCHES '^[a-z]{12}[.]top$']",
			"[file:name LIKE '%.locky']",
			"[network-traffic:dst_port = 443 AND network-traffic:dst_ref.value = '203.0.113.7']",
			"[network-traffic:dst_port = 80] FOLLOWEDBY [process:name = 'mimikatz.exe']",
			"[x509-certificate:hashes.'SHA-1' = '0123456789abcdef0123456789abcdef01234567']",
			"[process:command_line MATCHES 'powershell.* -enc ']",
		},
	} {
		for _, text := range texts {
			if e, err := pattern.Parse(text); err != nil || IsTooBroad(e) != want {
				t.Errorf("%s: %v, want %v", text, err, want)
			}
		}
	}
}
