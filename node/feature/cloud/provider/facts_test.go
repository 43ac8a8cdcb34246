package provider

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
)

// Names and codes here are those of the providers' examples and SDK models; doc.go says which.

func TestFurtherNetworksAndInterfacesAreRead(t *testing.T) {
	c := always(`{"VpcSet": [{"CidrBlock": "10.0.0.0/16", "AssistantCidrSet": [{"CidrBlock": "192.168.1.0/24", "AssistantType": 0}]}],
		"Vpcs": {"Vpc": [{"Ipv6CidrBlock": "2001:db8::/56", "Ipv6CidrBlocks": {"Ipv6CidrBlock": [{"Ipv6CidrBlock": "2001:db8::/56"}, {"Ipv6CidrBlock": "2001:db8:1::/56"}]}}]},
		"Instances": {"Instance": [{"VpcAttributes": {"PrivateIpAddress": {"IpAddress": ["10.0.0.1"]}}, "NetworkInterfaces": {"NetworkInterface": [
			{"PrimaryIpAddress": "10.0.0.1"}, {"PrimaryIpAddress": "10.0.1.1", "PrivateIpSets": {"PrivateIpSet": [{"PrivateIpAddress": "10.0.1.2"}]}}]}}]}}`).client()
	for want, got := range map[string]string{
		"[10.0.0.0/16 192.168.1.0/24]":    fmt.Sprint(tencent{c}.Networks(t.Context())),
		"[2001:db8::/56 2001:db8:1::/56]": fmt.Sprint(alibaba{c}.Networks(t.Context())),
		"[10.0.0.1 10.0.1.1 10.0.1.2]":    fmt.Sprint(alibaba{c}.Instances(t.Context())),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestConfirmedIsNotSettled(t *testing.T) {
	for status, want := range map[int]bool{
		1:   false,
		2:   true,
		4:   false,
		8:   true,
		16:  false,
		32:  true,
		512: false,
		513: true,
	} {
		c := always(fmt.Sprintf(`{"SuspEvents": [{"EventStatus": %d}]}`, status)).client()
		if got, err := (alibaba{c}).Findings(t.Context(), time.Time{},
			time.Time{}); len(got) != 1 || got[0].Settled != want {
			t.Errorf("status %d: %v, %v", status, got, err)
		}
	}
}

func TestMalwareKeepsItsLevel(t *testing.T) {
	for level, want := range []alert.Level{alert.High, alert.Low, alert.Medium, alert.High, alert.Critical} {
		c := always(fmt.Sprintf(`{"MalWareList": [{"Level": %d}], "BruteAttackList": null}`, level)).client()
		if got, err := (tencent{c}).Findings(t.Context(), time.Time{},
			time.Time{}); len(got) != 1 || got[0].Level != want {
			t.Errorf("level %d: %v, %v", level, got, err)
		}
	}
}

func TestACallThatWasAllowedCanFail(t *testing.T) {
	c := always(`{"ListOver": true, "Events": [{"ErrorCode": 0, "CloudAuditEvent": "{\"apiErrorCode\": \"ResourceNotFound\"}"}],
		"traces": [{"trace_rating": "incident", "code": "500"}]}`).client()
	for _, cloud := range []Cloud{huawei{c}, tencent{c}} {
		if got, err := cloud.AuditEvents(t.Context(), time.Time{}, time.Time{}); len(got) != 1 || !got[0].Failed {
			t.Errorf("%T: %v, %v", cloud, got, err)
		}
	}
}

// overheard notes each request, and answers with empty lists.
type overheard struct{ strings.Builder }

func (o *overheard) RoundTrip(r *http.Request) (*http.Response, error) {
	o.WriteString("\n" + r.URL.Host + " " + r.Header.Get("X-TC-Action"))
	if r.Body != nil {
		_, _ = io.Copy(o, r.Body)
	}
	return always(`{"MalWareList": []}`).RoundTrip(r)
}

func TestWhatIsAskedAndWhere(t *testing.T) {
	var heard overheard
	c := clientOver(&heard, Access{Region: "cn-north-2-gov-1"})
	_, _ = alibaba{c}.Networks(t.Context())
	_, _ = tencent{c}.Findings(t.Context(), time.Time{}, time.Time{})
	for _, want := range []string{
		"\nvpc.aliyuncs.com ",
		`MalWareList{"Filters":[{"Name":"CreateBeginTime"`,
		`BruteAttackList{"Filters":[{"Name":"ModifyBeginTime"`,
	} {
		if !strings.Contains(heard.String(), want) {
			t.Errorf("no %q in%s", want, &heard)
		}
	}
}

func TestAuditTrailsAreAskedAtTheHostsOfTheSDKs(t *testing.T) {
	for region, want := range map[string]string{
		"cn-beijing-gov-1":      "actiontrail.aliyuncs.com",
		"cn-hangzhou-finance":   "actiontrail.aliyuncs.com",
		"cn-shenzhen-finance-1": "actiontrail.aliyuncs.com",
		"cn-north-2-gov-1":      "actiontrail.cn-north-2-gov-1.aliyuncs.com",
		"cn-shanghai-finance-1": "actiontrail.cn-shanghai-finance-1.aliyuncs.com",
		"cn-shenzhen":           "actiontrail.cn-shenzhen.aliyuncs.com",
		"eu-west-1-oxs":         "actiontrail.ap-northeast-1.aliyuncs.com",
		"ap-beijing":            "cloudaudit.tencentcloudapi.com",
		"ap-shenzhen-fsi":       "cloudaudit.ap-shenzhen-fsi.tencentcloudapi.com",
	} {
		var heard overheard
		c := clientOver(&heard, Access{Region: region})
		_, _ = alibaba{c}.AuditEvents(t.Context(), time.Time{}, time.Time{})
		_, _ = tencent{c}.AuditEvents(t.Context(), time.Time{}, time.Time{})
		if !strings.Contains(heard.String(), "\n"+want+" ") {
			t.Errorf("%s: no %s in%s", region, want, &heard)
		}
	}
}

func TestHuaweisCentralRegionIsAskedOnlyWhereItIsAnother(t *testing.T) {
	for access, want := range map[Access]string{
		{Region: "cn-south-1"}:                                              "iam.myhuaweicloud.com",
		{Region: "cn-south-1", CentralProject: "c"}:                         "cts.cn-north-4.myhuaweicloud.com",
		{Region: "cn-south-1", CentralRegion: "none"}:                       "",
		{Region: "cn-north-4"}:                                              "",
		{Region: "r", Endpoint: "https://cloud.test"}:                       "",
		{Region: "r", CentralRegion: "ap-southeast-1", CentralProject: "c"}: "cts.ap-southeast-1.myhuaweicloud.com",
	} {
		var heard overheard
		_, err := huawei{clientOver(&heard, access)}.GlobalAuditEvents(t.Context(), time.Time{}, time.Time{})
		if got := strings.TrimSpace(heard.String()); got != want || (err == nil) != (want == "") {
			t.Errorf("%+v: asked %q, want %q: %v", access, got, want, err)
		}
	}
}
