package response

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/feature/response/driver"
)

const (
	shared    = "10.0.0.2" // the address of two instances
	elsewhere = "10.0.0.4" // of an instance in another VPC only
)

// cloud has one instance in vpc-1, and one with the same address in vpc-2. It answers, throttles and refuses in the
// shapes that its maker documents.
type cloud struct {
	name, url      string
	scheme, change string // the pattern of the call that sets groups
	list, instance string

	mu        sync.Mutex
	groups    []string
	kind      string   // of Alibaba's quarantine group: its type, and its inner access policy
	rules     []string // of the quarantine group, as JSON; Tencent's begin with "in " or "out "
	forbidden bool     // the key may not read groups
	unguarded bool     // Huawei's port has no port security
	oneVPC    bool
	busy      func(call string) bool
	calls     map[string]int // by signed second, and by nonce
	tooFast   int
}

func newCloud(t *testing.T, name string) *cloud {
	c := map[string]*cloud{
		"alibaba": {
			scheme:   "ACS3-HMAC-SHA256 Credential=key,",
			change:   `^POST ModifyInstanceAttribute /\?InstanceId=vm-1(&SecurityGroupIds\.\d=sg-\w)+ $`,
			list:     `{"RequestId": "1", "PageNumber": 1, "Instances": {"Instance": [%s]}}`,
			instance: `{"InstanceId": "vm-1", "Status": "Running", "SecurityGroupIds": {"SecurityGroupId": %s}}`,
		},
		"huawei": {
			scheme:   "SDK-HMAC-SHA256 Access=key,",
			change:   `^PUT  /v1/p/ports/vm-1 \{"port": \{"security_groups": \[.*\]\}\}$`,
			list:     `{"ports": [%s]}`,
			instance: `{"id": "vm-1", "status": "ACTIVE", "port_security_enabled": true, "security_groups": %s}`,
		},
		"tencent": {
			scheme:   "TC3-HMAC-SHA256 Credential=key/",
			change:   `^POST ModifyInstancesAttribute / \{"InstanceIds": \["vm-1"\], "SecurityGroups": \[.*\]\}$`,
			list:     `{"Response": {"InstanceSet": [%s], "RequestId": "1"}}`,
			instance: `{"InstanceId": "vm-1", "InstanceState": "RUNNING", "IPv6Addresses": null, "SecurityGroupIds": %s}`,
		},
	}[name]
	c.name, c.groups, c.kind, c.calls = name, []string{"sg-a", "sg-b"}, "enterprise Drop", map[string]int{}
	api := httptest.NewServer(c)
	t.Cleanup(api.Close)
	c.url = api.URL
	return c
}

// withCloud runs a test under its own clock. The cloud stays outside it.
func withCloud(t *testing.T, name string, test func(*testing.T, *site, *cloud)) {
	c := newCloud(t, name)
	synctest.Test(t, func(t *testing.T) { test(t, newSite(t), c) })
}

func atEachCloud(t *testing.T, test func(*testing.T, *site, *cloud)) {
	for _, name := range []string{"alibaba", "huawei", "tencent"} {
		t.Run(name, func(t *testing.T) { withCloud(t, name, test) })
	}
}

func (c *cloud) device() Device {
	settings := map[string]string{
		map[bool]string{true: "project", false: "region"}[c.name == "huawei"]: "p",
		"vpc":        "vpc-1",
		"quarantine": "sg-q",
	}
	v := Device{
		Profile:  c.name,
		Networks: []string{"10.0.0.0/24"},
		Access:   driver.Access{Address: c.url, User: "key", Secret: "hush", Settings: settings},
	}
	v.ID = c.name
	return v
}

func (c *cloud) set(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
}

func (c *cloud) expect(t *testing.T, groups string) {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if got := strings.Join(c.groups, " "); got != groups || c.tooFast > 0 {
		t.Fatalf("the instance is in %s, want %s; %d calls came too fast", got, groups, c.tooFast)
	}
}

// fail answers with the status and the code of Alibaba, of Huawei, or Tencent's code.
func (c *cloud) fail(w http.ResponseWriter, alibaba, huawei, tencent string) {
	status, code, _ := strings.Cut(map[string]string{
		"alibaba": alibaba,
		"huawei":  huawei,
		"tencent": "200 " + tencent,
	}[c.name], " ")
	w.WriteHeader(must(strconv.Atoi(status)))
	_, _ = fmt.Fprintf(w,
		map[string]string{
			"alibaba": `{"Code": %q}`,
			"huawei":  `{"error_code": %q}`,
			"tencent": `{"Response": {"Error": {"Code": %q}}}`,
		}[c.name],
		code)
}

func (c *cloud) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w.Header().Set("Connection", "close") // an idle connection would stop the test's clock
	body, _ := io.ReadAll(r.Body)
	call := fmt.Sprintf("%s %s %s %s", r.Method, r.Header.Get("X-Acs-Action")+r.Header.Get("X-Tc-Action"),
		must(url.QueryUnescape(r.RequestURI)), body)
	second, nonce := r.Header.Get("X-Acs-Date")+r.Header.Get("X-Sdk-Date")+
		r.Header.Get("X-Tc-Timestamp"), r.Header.Get("X-Acs-Signature-Nonce")
	c.calls[second]++
	c.calls[nonce]++
	aboutGroup := strings.Contains(call, "DescribeSecurityGroup") || strings.Contains(call, "/security-groups/")
	service := map[bool]string{true: "/vpc/tc3_request", false: "/cvm/tc3_request"}[aboutGroup]
	switch authorization := r.Header.Get("Authorization"); {
	case !strings.HasPrefix(authorization, c.scheme) || len(body) > 0 && !json.Valid(body) ||
		nonce != "" && c.calls[nonce] > 1,
		c.name == "tencent" && !strings.Contains(authorization, service):
		c.fail(w, "400 SignatureDoesNotMatch", "401 APIGW.0301", "AuthFailure.SignatureFailure")
	case c.calls[second] > 20:
		c.tooFast++
		fallthrough
	case c.busy != nil && c.busy(call):
		c.fail(w, "400 Throttling.User", "429 APIGW.0308", "RequestLimitExceeded.UinLimitExceeded")
	case aboutGroup && c.forbidden:
		c.fail(w, "403 Forbidden.RAM", "403 SYS.0403", "UnauthorizedOperation")
	case aboutGroup:
		_, _ = io.WriteString(w, c.group(call, r.URL.Query()))
	case strings.Contains(call, "/subnets?"):
		_, _ = io.WriteString(w, c.subnets(r.URL.Query()))
	default:
		_, _ = fmt.Fprintf(w, c.list, c.instances(call))
	}
}

func (c *cloud) instances(call string) string {
	instance := fmt.Sprintf(c.instance, must(json.Marshal(c.groups)))
	if c.unguarded {
		instance = strings.Replace(instance, "true", "false", 1)
	}
	other := strings.Replace(instance, "vm-1", "vm-2", 1)
	narrowed := c.oneVPC || strings.Contains(call, "vpc-1") || strings.HasSuffix(call, "&network_id=net-1 ")
	switch {
	case regexp.MustCompile(c.change).MatchString(call):
		c.groups = regexp.MustCompile(`sg-\w`).FindAllString(call, -1)
	case strings.Contains(call, "vm-1") || strings.Contains(call, server) && narrowed:
		return instance
	case strings.Contains(call, server) || strings.Contains(call, shared):
		return instance + "," + other
	case strings.Contains(call, "vm-2") || strings.Contains(call, elsewhere) && !narrowed:
		return other
	}
	return ""
}

// subnets has the instance's on the second page.
func (c *cloud) subnets(query url.Values) string {
	const form = `{"id": "net-%v", "neutron_network_id": "net-%[1]v", "cidr": %q, "vpc_id": %q}`
	var all []string
	if !c.oneVPC && query.Get("vpc_id") != "vpc-1" {
		all = append(all, fmt.Sprintf(form, 2, "10.0.0.0/24", "vpc-2"))
	}
	for i := range 230 {
		all = append(all, fmt.Sprintf(form, 1000+i, fmt.Sprintf("10.1.%d.0/24", i), "vpc-1"))
	}
	all = append(all, fmt.Sprintf(form, 1, "10.0.0.0/24", "vpc-1"))
	for i, subnet := range all {
		if strings.Contains(subnet, `"`+query.Get("marker")+`"`) {
			all = all[i+1:]
			break
		}
	}
	return `{"subnets": [` + strings.Join(all[:min(len(all), must(strconv.Atoi(query.Get("limit"))))], ",") + `]}`
}

func (c *cloud) group(call string, query url.Values) string {
	kind, inner, _ := strings.Cut(c.kind, " ")
	switch {
	case c.name == "huawei":
		return `{"security_group": {"id": "sg-q", "security_group_rules": [` + strings.Join(c.rules, ",") + `]}}`
	case c.name == "tencent":
		ways := map[string][]string{}
		for _, r := range c.rules {
			way, rule, _ := strings.Cut(r, " {")
			ways[way] = append(ways[way], fmt.Sprintf(`{"PolicyIndex": %d, %s`, len(ways[way]), rule))
		}
		return fmt.Sprintf(`{"Response": {"SecurityGroupPolicySet": {"Ingress": [%s], "Egress": [%s]}}}`,
			strings.Join(ways["in"], ","), strings.Join(ways["out"], ","))
	case strings.Contains(call, "DescribeSecurityGroups ") && kind == "missing":
		return `{"SecurityGroups": {"SecurityGroup": []}}`
	case strings.Contains(call, "DescribeSecurityGroups "):
		return fmt.Sprintf(`{"SecurityGroups": {"SecurityGroup": [{"SecurityGroupId": "sg-q", "SecurityGroupType": %q, "VpcId": "vpc-1"}]}}`,
			kind)
	}
	at, next := must(strconv.Atoi(cmp.Or(query.Get("NextToken"), "0"))), "" // a rule a page
	if at+1 < len(c.rules) {
		next = strconv.Itoa(at + 1)
	}
	return fmt.Sprintf(`{"InnerAccessPolicy": %q, "NextToken": %q, "Permissions": {"Permission": [%s]}}`, inner, next,
		strings.Join(c.rules[at:min(at+1, len(c.rules))], ""))
}

// wait lets time pass.
func wait(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}
