package response

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"fengsui/node/feature/response/driver"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

func TestACloudIsolatesAHostUnattended(t *testing.T) {
	atEachCloud(t, func(t *testing.T, s *site, c *cloud) {
		s.add(c.name, c.device())
		s.alert("intel", 1, "10.0.1.8", attacker) // not in this cloud
		s.alert("intel", 2, "10.0.0.7", attacker) // too light
		s.alert("intel", 1, server, attacker)
		id := s.reaches("", Active).ID
		c.expect(t, "sg-q")
		s.wasTold(1, "alarm not-isolated") // of the host that is not in this cloud
		s.wasTold(1, "alarm")

		s.stop()
		s.start(s.cfg)
		s.lift(id)
		s.reaches(id, Ended)
		if orders := must(s.Overview(Filter{})).Orders; len(orders) != 1 {
			t.Errorf("the orders: %v", orders)
		}
		for _, address := range []string{"10.0.0.3", shared, elsewhere} {
			if o := s.reaches(s.ask(plan.Isolate, address, time.Hour), Failed); o.SavedValues != nil {
				t.Errorf("%s was found: %v", address, o.SavedValues)
			}
		}
		c.expect(t, "sg-a sg-b")
	})
}

// Rules in the forms of the three clouds.
const (
	aliDrop4   = `{"Direction": "egress", "Policy": "Drop", "Priority": 5, "IpProtocol": "ALL", "PortRange": "-1/-1", "DestCidrIp": "0.0.0.0/0", "SourceCidrIp": ""}`
	aliDrop6   = `{"Direction": "egress", "Policy": "Drop", "Priority": "5", "IpProtocol": "ALL", "PortRange": "-1/-1", "Ipv6DestCidrIp": "::/0"}`
	aliDNS     = `{"Direction": "egress", "Policy": "Accept", "Priority": 1, "IpProtocol": "UDP", "PortRange": "53/53", "DestCidrIp": "0.0.0.0/0"}`
	huaweiOut  = `{"direction": "egress", "action": "allow", "priority": 100, "ethertype": "IPv4", "protocol": null, "remote_ip_prefix": "0.0.0.0/0"}`
	huaweiDeny = `{"direction": "egress", "action": "deny", "priority": 1, "ethertype": "IPv4", "protocol": null, "multiport": null, "remote_ip_prefix": null}`
	tencentOut = `out {"Action": "ACCEPT", "Protocol": "ALL", "Port": "ALL", "CidrBlock": "0.0.0.0/0", "ServiceTemplate": {"ServiceId": "", "ServiceGroupId": ""}}`
)

func TestAQuarantineGroupThatLeaksIsRefused(t *testing.T) {
	with := func(rule, from, to string) string { return strings.Replace(rule, from, to, 1) }
	tencentDrop := with(tencentOut, "ACCEPT", "DROP")
	for name, g := range map[string]struct {
		kind          string
		rules         []string
		leak, warning string
	}{
		"alibaba empty basic":          {kind: "normal Accept", leak: "members reach each other"},
		"alibaba basic, members apart": {kind: "normal Drop", leak: "basic group, which allows outbound"},
		"alibaba basic, members linked": {
			kind:  "normal Accept",
			rules: []string{aliDrop4, aliDrop6},
			leak:  "members reach each other",
		},
		"alibaba basic, closed":          {kind: "normal Drop", rules: []string{aliDrop4, aliDrop6}},
		"alibaba basic, closed for IPv4": {kind: "normal Drop", rules: []string{aliDrop4}, warning: "outbound IPv6"},
		"alibaba basic, closed for TCP": {
			kind:  "normal Drop",
			rules: []string{with(aliDrop4, "ALL", "TCP")},
			leak:  "allows outbound",
		},
		"alibaba basic, one source": {
			kind:  "normal Drop",
			rules: []string{with(aliDrop4, `""`, `"10.9.0.0/24"`)},
			leak:  "allows outbound",
		},
		"alibaba basic, closed inbound": {
			kind:  "normal Drop",
			rules: []string{with(aliDrop4, "egress", "ingress")},
			leak:  "allows outbound",
		},
		"alibaba DNS on the last page": {
			kind:  "enterprise Drop",
			rules: []string{aliDrop4, aliDrop6, aliDNS},
			leak:  `to "0.0.0.0/0 UDP 53/53"`,
		},
		"alibaba DNS behind a denial": {
			kind:  "enterprise Drop",
			rules: []string{with(aliDNS, ": 1,", ": 5,"), aliDrop4},
		},
		"alibaba no such group": {kind: "missing", leak: "there is no group sg-q"},
		"huawei default rules":  {rules: []string{huaweiOut}, leak: "allows outbound"},
		"huawei members": {
			rules: []string{`{"direction": "ingress", "action": "allow", "remote_group_id": "sg-q"}`},
			leak:  `inbound traffic from "sg-q"`,
		},
		"huawei denied first": {rules: []string{huaweiOut, huaweiDeny}},
		"huawei denial switched off": {
			rules: []string{huaweiOut, with(huaweiDeny, "{", `{"enabled": false, `)},
			leak:  "allows outbound",
		},
		"huawei IPv6 left": {
			rules: []string{with(huaweiOut, "0.0.0.0/0", "::/0"), huaweiDeny},
			leak:  `to "::/0"`,
		},
		"tencent allowed first": {rules: []string{tencentOut, tencentDrop}, leak: "allows outbound"},
		"tencent denied first":  {rules: []string{tencentDrop, tencentOut}},
		"tencent denied the other way": {
			rules: []string{tencentDrop, with(tencentOut, "out", "in")},
			leak:  "allows inbound",
		},
		"tencent one service denied": {
			rules: []string{with(tencentDrop, `""`, `"ppm-1"`), tencentOut},
			leak:  "allows outbound",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withCloud(t, strings.Fields(name)[0], func(t *testing.T, s *site, c *cloud) {
				s.add(c.name, c.device())
				c.set(func() { c.kind, c.rules = g.kind, g.rules })
				wait(time.Second)
				id := s.ask(plan.Isolate, server, time.Hour)
				if g.leak == "" {
					if o := s.reaches(id, Active); !strings.Contains(o.Warning, g.warning) ||
						g.warning == "" && o.Warning != "" {
						t.Errorf("the warning is %q, want %q", o.Warning, g.warning)
					}
					c.expect(t, "sg-q")
					return
				}
				refused(t, errors.New(s.reaches(id, Failed).LastError), g.leak)
				c.expect(t, "sg-a sg-b")
				another := c.device()
				another.ID = "another"
				refused(t, second(s.SetDevice(t.Context(), another, true)), g.leak)
			})
		})
	}
}

func TestAGroupThatIsOpenedLaterAlarmsAndTheOrderCanBeLifted(t *testing.T) {
	atEachCloud(t, func(t *testing.T, s *site, c *cloud) {
		v := s.add(c.name, c.device())
		id := s.reaches(s.ask(plan.Isolate, server, time.Hour), Active).ID
		c.set(func() {
			c.rules = []string{map[string]string{"alibaba": aliDNS, "huawei": huaweiOut, "tencent": tencentOut}[c.name]}
		})
		wait(checkInterval + time.Minute)
		refused(t, errors.New(s.reaches(id, Active).LastError), "does not isolate")
		s.wasTold(1, "alarm not-done")
		c.expect(t, "sg-q")

		v.Secret = "a new one"
		s.add(c.name, v)
		s.lift(id)
		s.reaches(id, Ended)
		c.expect(t, "sg-a sg-b")
	})
}

func TestAKeyThatMayNotReadGroupsIsolatesWithAWarning(t *testing.T) {
	atEachCloud(t, func(t *testing.T, s *site, c *cloud) {
		c.set(func() { c.forbidden = true })
		s.add(c.name, c.device())
		id := s.ask(plan.Isolate, server, time.Hour)
		refused(t, errors.New(s.reaches(id, Active).Warning), "the rules of sg-q cannot be read")
		c.expect(t, "sg-q")
		wait(checkInterval + time.Minute)
		c.set(func() { c.forbidden = false })
		wait(checkInterval)
		if s.wasTold(1, "alarm not-verified"); s.reaches(id, Active).Warning != "" {
			t.Error("the warning stays")
		}
	})
}

func TestThrottlingDelaysAnOrderAndDoesNotEndIt(t *testing.T) {
	for phase, pattern := range map[string]string{
		"all":                    ".",
		"change":                 "^PUT|Modify",
		"check after the change": "vm-1",
	} {
		t.Run(phase, func(t *testing.T) {
			atEachCloud(t, func(t *testing.T, s *site, c *cloud) {
				throttleUntil := func(state State, order func() string) string {
					was := ""
					c.set(func() {
						was = c.groups[0]
						c.busy = func(call string) bool {
							return regexp.MustCompile(pattern).MatchString(call) &&
								(pattern != "vm-1" || c.groups[0] != was)
						}
					})
					id := order()
					wait(40 * time.Second)
					if o := must(s.Order(id)); !o.isOpen() || !strings.Contains(o.LastError, "throttling") {
						t.Fatal(auditText(o, o.Exchanges))
					}
					c.set(func() { c.busy = nil })
					return s.reaches(id, state).ID
				}
				s.add(c.name, c.device())
				id := throttleUntil(Active, func() string { return s.ask(plan.Isolate, server, time.Hour) })
				c.expect(t, "sg-q")
				throttleUntil(Ended, func() string { s.lift(id); return id })
				c.expect(t, "sg-a sg-b")
			})
		})
	}
}

func TestBriefThrottlingAlarmsNobody(t *testing.T) {
	atEachCloud(t, func(t *testing.T, s *site, c *cloud) {
		s.add(c.name, c.device())
		calls := 0
		c.set(func() { c.busy = func(string) bool { calls++; return calls%3 != 0 } })
		s.reaches(s.ask(plan.Isolate, server, time.Hour), Active)
		c.expect(t, "sg-q")
		s.wasTold(0, "alarm")
	})
}

func TestAHuaweiPortWithoutPortSecurityIsNotShownAsIsolated(t *testing.T) {
	withCloud(t, "huawei", func(t *testing.T, s *site, c *cloud) {
		c.set(func() { c.unguarded = true })
		s.add(c.name, c.device())
		refused(t, errors.New(s.reaches(s.ask(plan.Isolate, server, time.Hour), Failed).LastError),
			"port security is off")
	})
}

func TestAStoredHuaweiDeviceWithoutAVPCWorksAndCanBeGivenOne(t *testing.T) {
	withCloud(t, "huawei", func(t *testing.T, s *site, c *cloud) {
		v := c.device()
		delete(v.Settings, "vpc")
		v.Text = regexp.MustCompile(`(?m)^settings:.*$`).ReplaceAllString(driver.BuiltinProfiles()["huawei"],
			`settings: {project: "", quarantine: ""}`)
		v.Actions = []string{plan.Isolate}
		must(0, s.cfg.Docs.Commit(t.Context(), "device huawei", "set", s.devices.Put(&v)))

		dry := must(s.Submit(t.Context(), officer, Request{
			Action:   plan.Isolate,
			Target:   elsewhere,
			Duration: time.Hour,
			Reason:   "a test",
			DryRun:   true,
		}))[0].ID
		refused(t, errors.New(s.reaches(dry, Tried).Warning), "names no VPC")
		c.set(func() { c.oneVPC = true })
		id := s.reaches(s.ask(plan.Isolate, server, time.Hour), Active).ID
		s.wasTold(0, "alarm")

		named := *must(s.devices.Get("huawei"))
		named.Settings = c.device().Settings
		if _, err := s.SetDevice(t.Context(), named, true); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("with an open order: %v", err)
		}
		s.lift(id)
		s.reaches(id, Ended)
		c.set(func() { c.oneVPC = false })
		s.add("huawei", named)
		s.reaches(s.ask(plan.Isolate, server, time.Hour), Active)
		c.expect(t, "sg-q")
	})
}
