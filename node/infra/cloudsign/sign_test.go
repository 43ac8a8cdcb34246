package cloudsign

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// Requests, keys and signatures are those of the worked example in each cloud's documentation. The keys open nothing.

func request(method, address string, headers ...string) *http.Request {
	r := httptest.NewRequest(method, address, nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	return r
}

func signed(t *testing.T, r *http.Request, want string) {
	t.Helper()
	if got := r.Header.Get("Authorization"); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAlibabasExample(t *testing.T) {
	r := request("POST",
		"https://ecs.cn-shanghai.aliyuncs.com/?RegionId=cn-shanghai&ImageId=win2019_1809_x64_dtc_zh-cn_40G_alibase_20230811.vhd",
		"x-acs-action", "RunInstances", "x-acs-version", "2014-05-26",
		"x-acs-signature-nonce", "3156853299f313e23d1673dc12e1703d", "accept", "application/json")
	Alibaba(r, nil, Key{ID: "YourAccessKeyId", Secret: "YourAccessKeySecret"},
		time.Date(2023, 10, 26, 10, 22, 32, 0, time.UTC))
	signed(t, r,
		"ACS3-HMAC-SHA256 Credential=YourAccessKeyId,SignedHeaders=host;x-acs-action;x-acs-content-sha256;x-acs-date;x-acs-signature-nonce;x-acs-version,"+
			"Signature=06563a9e1b43f5dfe96b81484da74bceab24a1d853912eee15083a6f0f3283c0")
}

func TestHuaweisExample(t *testing.T) {
	r := request("GET",
		"https://service.region.example.com/v1/77b6a44cba5143ab91d13ab9a8ff44fd/vpcs?marker=13551d6b-755d-4757-b956-536f674975c0&limit=2",
		"content-type", "application/json")
	Huawei(r, nil, Key{ID: "example", Secret: "MFyfvK41ba2giqM7Uio6PznpdUKGpownRZlmVmHc"},
		time.Date(2019, 11, 15, 3, 36, 55, 0, time.UTC))
	signed(t, r,
		"SDK-HMAC-SHA256 Access=example, SignedHeaders=content-type;host;x-sdk-date, Signature=7be6668032f70418fcc22abc52071e57aff61b84a1d2381bb430d6870f4f6ebe")
}

func TestTencentsExample(t *testing.T) {
	r := request("POST", "https://cvm.tencentcloudapi.com", "content-type", "application/json; charset=utf-8",
		"x-tc-action", "DescribeInstances")
	body := `{"Limit": 1, "Filters": [{"Values": ["\u672a\u547d\u540d"], "Name": "instance-name"}]}`
	beijing := time.FixedZone("", 8*3600) // where it is the 26th already
	Tencent(r, []byte(body), Key{ID: "example", Secret: "Gu5t9xGARNpq86cd98joQYCN3EXAMPLE"},
		"cvm", time.Unix(1551113065, 0).In(beijing))
	signed(t, r, "TC3-HMAC-SHA256 Credential=example/2019-02-25/cvm/tc3_request, SignedHeaders=content-type;host, "+
		"Signature=72e494ea809ad7a8c8f7a4507b9bddcbaa8e581f516e8da2f66e2c5a96525168")
}

func TestPathsAndQueriesAreEscapedByRFC3986(t *testing.T) {
	u := request("GET", "https://example.com/a%20b/c*~?z=2&z=1&a=x+y*~%2B").URL
	if got, want := escapedPath(u)+"?"+sortedQuery(u), "/a%20b/c%2A~?a=x%20y%2A~%2B&z=1&z=2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
