package driver

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
)

func TestAProfileNamesTheAnswersThatAreRepeated(t *testing.T) {
	p := must(Read([]byte(appliance + "error: ^Error\nbusy: locked by another\n")))
	p.Via, p.Open = ViaAgent, nil
	for busyFor, want := range map[int]error{maxBusyAttempts - 1: nil, maxBusyAttempts: ErrBusy} {
		synctest.Test(t, func(t *testing.T) {
			calls := 0
			d := &Device{Profile: p, Agents: func(context.Context, []string) (string, error) {
				if calls++; calls <= busyFor {
					return "Error: locked by another user", nil
				}
				return "zone a", nil
			}}
			if _, err := must(d.Open(t.Context(),
				func(Exchange) {})).Find(t.Context(), job); !errors.Is(err, want) || errors.Is(err, ErrRefused) {
				t.Errorf("busy %d times: %v", busyFor, err)
			}
		})
	}
	_, err := Read([]byte(appliance + "busy: (\n"))
	wantError(t, err, "busy: ")
}

func TestACloudsAnswersAreToldApart(t *testing.T) {
	p := must(Read([]byte(BuiltinProfiles()["alibaba"])))
	for _, c := range []struct {
		status int
		body   string
		want   error
	}{
		{400, `{"Code": "Throttling"}`, ErrBusy},
		{429, `{"Code": "Throttling.Api"}`, ErrBusy},
		{503, `<html>`, ErrBusy},
		{200, `{"Response": {"Error": {"Code": "InternalError"}}}`, ErrBusy},
		{403, `{"Code": "Forbidden.RAM", "Message": "not Throttling"}`, ErrRefused},
		{200, `{"Instances": {"Instance": [{"Code": "Throttling"}]}}`, nil},
	} {
		if err := p.statusError(c.status, []byte(c.body)); !errors.Is(err, c.want) {
			t.Errorf("%d %s: %v", c.status, c.body, err)
		}
	}
}

func TestTencentsRulesAreAskedAtTheHostOfVPC(t *testing.T) {
	for _, address := range []string{
		"https://cvm.tencentcloudapi.com",
		"https://cvm.ap-shenzhen-fsi.tencentcloudapi.com",
		"https://api.cloud.test",
	} {
		r := restTransport{device: &Device{Access: Access{Address: address}, Profile: &Profile{Signing: "tencent/cvm"}}}
		if got := r.baseURL(Step{service: "vpc"}); got != strings.Replace(address, "cvm", "vpc", 1) ||
			r.baseURL(Step{}) != address {
			t.Errorf("%s: %s", address, got)
		}
	}
}

func FuzzSecurityGroups(f *testing.F) {
	f.Add(`{"SecurityGroups": {"SecurityGroup": [{}]}, "InnerAccessPolicy": "Drop", "Permissions": {"Permission": [{"Priority": 1}]}, "subnets": [{"cidr": "203.0.113.0/24"}],
		"security_group": {"security_group_rules": [{"action": "allow"}]}, "Response": {"SecurityGroupPolicySet": {"Egress": [{"Action": "ACCEPT"}]}}}`)
	f.Add(`null`)
	f.Fuzz(func(t *testing.T, answer string) {
		for name := range securityGroupPaths {
			d := &Device{
				Profile: must(Read([]byte(BuiltinProfiles()[name]))),
				Access:  Access{Settings: map[string]string{"vpc": "v", "quarantine": "q"}},
			}
			line := Agents(func(context.Context, []string) (string, error) { return answer, nil })
			s, j := &Session{
				profile:   d.Profile,
				transport: line,
				values:    d.values(),
				record:    func(Exchange) {},
			}, Job{Act: "isolate", Target: job.Target}
			_, _ = s.Find(t.Context(), j)
			if warning, err := s.Verify(t.Context(), j); warning == "" && err == nil && !strings.Contains(answer, "{") {
				t.Errorf("%s: %q passes for a closed group", name, answer)
			}
		}
	})
}
