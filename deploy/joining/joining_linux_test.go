package joining

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
)

// setupFlags keep a site small, and leave nothing on the machine that runs the test.
const setupFlags = " --no-service --builtin=false"

// findCommands returns the command of each site, as `site invite --table` has printed it. Flags may be appended.
func findCommands(output string) map[string]string {
	commands := map[string]string{}
	printed := regexp.MustCompile(`(?m)^# (\d+) .*\n(fengsui setup --invite - <<END)\n(.*\nEND)$`)
	for _, match := range printed.FindAllStringSubmatch(output, -1) {
		commands[match[1]] = fmt.Sprintf("setup() {\n%s \"$@\"\n%s\n}; setup%s", match[2], match[3], setupFlags)
	}
	return commands
}

func TestProvinceJoinsFromOneTable(t *testing.T) {
	n := newNetwork(t)
	count, err := strconv.Atoi(cmp.Or(os.Getenv("E2E_COUNTIES"), "3"))
	if err != nil || count < 3 || count > 100 {
		t.Fatalf("E2E_COUNTIES = %q, want 3 to 100", os.Getenv("E2E_COUNTIES"))
	}
	province := n.attach("440000")
	cityCodes := []string{"440100", "440300"}
	var countyCodes []string
	sites := map[string]*machine{}
	table := "行政区划代码,名称,接入地址,网段\n"
	for i, code := range cityCodes {
		city := n.attach(code)
		sites[code] = city
		table += fmt.Sprintf("%s,第%d市,\"%s, %s\",10.%d.0.0/16\n", code, i+1, city.ipv4, city.ipv6, 100+i)
	}
	for i := range count {
		code := fmt.Sprintf("%.4s%02d", cityCodes[i%2], i/2+1)
		countyCodes = append(countyCodes, code)
		sites[code] = n.attach(code)
		table += fmt.Sprintf("%s,第%d县,,10.%d.%d.0/24\n", code, i+1, 100+i%2, i+1)
	}
	early, onlyIPv6, distant := sites[countyCodes[0]], sites[countyCodes[1]], sites[countyCodes[2]]
	onlyIPv6.must("ip -4 addr flush dev eth0")
	n.delay(distant, 2*time.Second)
	distant.await("ping -c 1 -W 6 "+sites["440100"].ipv4, " time=2")

	began := time.Now()
	province.writeFile("sites.csv", table)
	province.mustOperate("fengsui setup --site 440000 --name 广东省 --blocking machine" + setupFlags)
	commands := findCommands(province.mustOperate("fengsui site invite --table sites.csv"))
	province.await("fengsui site missing", fmt.Sprintf("0 of %d sites have joined", len(sites)))

	var setups errgroup.Group
	setups.SetLimit(5)
	setUp := func(code string) {
		setups.Go(func() error {
			_, err := sites[code].operate(commands[code] + " --allow asked --blocking machine --timeout 10m 2>setup.log")
			if err != nil {
				log, _ := sites[code].run("cat setup.log")
				return fmt.Errorf("%w%s", err, log)
			}
			return nil
		})
	}
	setUp(countyCodes[0])
	early.await("cat setup.log", "waiting for 440100, which may not be set up yet")
	for _, code := range append(cityCodes, countyCodes[1:]...) {
		setUp(code)
	}
	if err := setups.Wait(); err != nil {
		t.Fatal(err)
	}
	province.await("fengsui site missing", fmt.Sprintf("%d of %[1]d sites have joined", len(sites)))
	joined := time.Since(began)

	const attacker = "203.0.113.9"
	province.mustOperate("fengsui block " + attacker + " --site all --duration 1h --reason drill --yes")
	for _, site := range sites {
		site.await("nft list ruleset", attacker)
	}
	blocked := time.Since(began)
	for i, code := range countyCodes {
		sites[code].await("fengsui capture home", fmt.Sprintf("10.%d.%d.0/24", 100+i%2, i+1))
		province.await("fengsui topology show --json", fmt.Sprintf(`"site":%q,"name":"第%d县","parent":%q,"link":"online"`,
			code, i+1, cityCodes[i%2]))
	}
	for code, site := range sites {
		if got := site.commands.Load(); got != 1 {
			t.Errorf("%s took %d commands, want 1", code, got)
		}
	}
	if got := province.commands.Load(); got > 3 {
		t.Errorf("the province took %d commands, want at most 3", got)
	}
	t.Logf("%d counties under 2 cities: joined after %.0f s, blocked in every kernel after %.0f s; "+
		"%d commands at the province, 1 at each other site",
		count, joined.Seconds(), blocked.Seconds(), province.commands.Load())
}

func TestInvitationsOfATableAdmitOnlyTheirSiteOnce(t *testing.T) {
	n := newNetwork(t)
	province, city, county, other := n.attach("province"), n.attach("city"), n.attach("county"), n.attach("other")
	const heading = "code,name,address,ranges,settings\n"
	cityRow := "440100,Guangzhou," + city.ipv4 + ",,\n"
	province.must("fengsui setup --site 440000 --name Guangdong" + setupFlags)
	province.writeFile("sites.csv", heading+cityRow+
		"440104,Yuexiu,,10.4.0.0/33,\n"+
		"440106,Tianhe,,10.6.0.0/16,retention logs=400\n440111,Baiyun,,,\n440112,Huangpu,,,\n")
	first := findCommands(province.mustFail("fengsui site invite --table sites.csv", `row 3: in the column "ranges"`))
	if len(first) != 4 {
		t.Fatalf("the commands are %v, want those of the four sound rows", first)
	}

	// One invitation is withdrawn before its city exists, and one after the city has it.
	province.must("fengsui site withdraw 440111")
	city.must(first["440100"])
	province.await("fengsui site missing --json | grep 440112", `"state":"invited"`)
	province.must("fengsui site withdraw 440112")
	province.await("fengsui site missing --json | grep -c 'not confirmed' || true", "0")
	other.mustFail(first["440111"]+" --data a", "withdrawn")
	other.mustFail(first["440112"]+" --data b", "withdrawn")
	other.mustFail(first["440106"]+" --data c --site 440105", "the token is for site 440106")
	other.mustFail(first["440106"]+" --data d --site 440100", "the token is for site 440106")

	// --yes is no consent.
	out := county.must(first["440106"] + " --yes")
	if !strings.Contains(out, "to change how long it keeps its data") {
		t.Errorf("setup does not show what is asked:\n%s", out)
	}
	county.await("fengsui uplink allow --json", `"access":"none"`)
	province.await("fengsui site missing", "fengsui uplink allow change --also retention")
	other.mustFail(first["440106"]+" --data e", "used by another key")
	county.must(first["440106"] + " --allow asked")
	county.await("fengsui capture home", "10.6.0.0/16")

	province.writeFile("sites.csv", heading+cityRow+"440106,Tianhe,,10.7.0.0/16,\n440111,Baiyun,,,\n")
	second := findCommands(province.must("fengsui site invite --table sites.csv --prune"))
	if len(second) != 1 || second["440111"] == first["440111"] {
		t.Fatalf("the commands of the changed table are %v, want only a new one for 440111", second)
	}
	county.await("fengsui capture home", "10.7.0.0/16")
	other.must(second["440111"] + " --allow read")
	province.await("fengsui site missing", "3 of 3 sites have joined")
}
