package scan

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

const nessusHeader = "Plugin ID,CVE,Risk,Host,Protocol,Port,Name,Plugin Output\n"

func nessusLine(id int, host string) string {
	return fmt.Sprintf("%d,CVE-2020-%d,High,\"%s\",tcp,443,Flaw %d,seen\n", id, id, host, id)
}

func mustRead(t testing.TB, text string) *Report {
	t.Helper()
	r, err := Read(strings.NewReader(text))
	if err != nil {
		t.Fatalf("%.300q: %v", text, err)
	}
	return r
}

func TestHostsAreRepaired(t *testing.T) {
	const two = "[10.6.9.20 10.6.9.21]"
	for cell, want := range map[string]string{
		"10.6.9.20、10.6.9.21":                        two,
		"10.6.9.20，10.6.9.21；":                       two,
		"10.6.9.20\n10.6.9.21":                       two,
		"10.6.9.20 10.6.9.21":                        two,
		"10.6.9.20/10.6.9.21":                        two,
		"10.6.9.20和10.6.9.21":                        two,
		"10.6.9.20-21":                               two,
		"10.6.9.20 ～ 10.6.9.21":                      two,
		"10.6.9.20至10.6.9.21":                        two,
		"10.6.9.20（主）、10.6.9.21（备，冷）":                two,
		"http://10.6.9.20/a、http://10.6.9.21/b":      two,
		"10.6.9.20:80,10.6.9.21:80":                  two,
		"10.6.9.20/32 10.6.9.21/32":                  two,
		"10.6.8.12（门户）":                              "[10.6.8.12]",
		"１０．６．８．１２":                                  "[10.6.8.12]",
		"10。6。8。12":                                  "[10.6.8.12]",
		"\u200b10.6.8.12\u00a0":                      "[10.6.8.12]",
		"10.6.8.12 门户":                               "[10.6.8.12]",
		"门户（10.6.8.12）":                              "[10.6.8.12]",
		"【门户】10.6.8.12":                              "[10.6.8.12]",
		"10.6.8.12：8080":                             "[10.6.8.12]",
		"oa.example (10.6.8.12)":                     "[10.6.8.12]",
		"10.6.8.12 [oa]":                             "[10.6.8.12]",
		"[2001:db8::1]:443、2001:DB8::2":              "[2001:db8::1 2001:db8::2]",
		"OA.example（办公）":                             "[oa.example]",
		"web01、web02":                                "[web01 web02]",
		"政务.中国":                                      "[政务.中国]",
		"10.6.8.12.nip.example":                      "[10.6.8.12.nip.example]",
		"https://oa.example/?next=http://b.example/": "[oa.example]",
	} {
		r := mustRead(t, nessusHeader+nessusLine(1001, cell))
		if got := fmt.Sprint(r.Hosts); got != want || len(r.Findings) != len(r.Hosts) || r.Complete() != nil {
			t.Errorf("%q: %s, %d findings, %v", cell, got, len(r.Findings), r.Complete())
		}
	}
}

func TestHostsThatCanMatchNoAssetAreReportedWithTheirRow(t *testing.T) {
	for _, cell := range []string{
		"", "N/A", "无", "门户网站", "10.6.9.256", "10.6.9",
		"10.6.9.x", "10.6.9.*", "010.006.009.020",
		"10.6.9.0/24", "10.6.9.0/255.255.255.0", "10.6.9.20、21", "10.6.9.20等3台",
		"10.6.9.20 等", "10.6.9.21-20", "10.0.0.1-10.9.0.1", "10.6.9.20（10.6.9.21）", "10.6.9.20（备用10.6.9.21）",
		"10.6.9.20, portal", "web server 1", "1.07E+10", "oa.example门户", "同上",
	} {
		r := mustRead(t, nessusHeader+nessusLine(1001, "10.1.0.1")+nessusLine(1002, cell))
		if err := r.Complete(); fmt.Sprint(r.Hosts) != "[10.1.0.1]" || err == nil ||
			!strings.Contains(err.Error(), "row 3") {
			t.Errorf("%q: %v, %v", cell, r.Hosts, err)
		}
	}
}

func TestHostsAreRepairedInEveryFormat(t *testing.T) {
	for _, text := range []string{
		`{"template-id":"a","info":{"severity":"high"},"host":"10.6.9.20、10.6.9.21"}`,
		`<NessusClientData_v2><Report><ReportHost name="１０.６.９.２０（主），10.6.9.21"><ReportItem pluginName="a"/></ReportHost></Report></NessusClientData_v2>`,
		"IP,Hostname,NVT Name\n10.6.9.20-21,,a\n",
	} {
		if r := mustRead(t, text); fmt.Sprint(r.Hosts) != "[10.6.9.20 10.6.9.21]" || len(r.Findings) != 2 {
			t.Errorf("%s: %v", text, r.Hosts)
		}
	}
}

func TestAnyListOfAddressesGivesThoseAddresses(t *testing.T) {
	random := rand.New(rand.NewPCG(25, 11))
	pick := func(of ...string) string { return of[random.IntN(len(of))] }
	for range 500 {
		var cell string
		var want, got []string
		for range 1 + random.IntN(5) {
			a := netip.AddrFrom4([4]byte{
				10, byte(random.Uint32()), byte(random.Uint32()), byte(random.Uint32()),
			}).String()
			want = append(want, a)
			if random.IntN(3) == 0 {
				a = strings.Map(func(c rune) rune { return c + 0xfee0 }, a)
			}
			cell += a + pick("", ":8080", "（门户）", " (web, old)") + pick("、", "，", ";", "\n", " | ")
		}
		for _, h := range ParseHosts(cell) {
			got = append(got, h.Address)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: %v", cell, got)
		}
	}
}

func FuzzParseHosts(f *testing.F) {
	for _, seed := range []string{"10.6.9.20-25、oa.example（10.6.8.12）", "[::1]:80 门户", "http://a/b、http://c"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		hosts := ParseHosts(text)
		for _, h := range hosts {
			if _, err := netip.ParseAddr(h.Address); err != nil && !isHostName(h.Name) || len(hosts) > hostsPerCellMax {
				t.Errorf("%q: %v", text, hosts)
			}
		}
	})
}
