package reputation

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"fengsui/analyze/intel/threat"
	"fengsui/node/feature/threatintel/client"
)

// We wrote these answers; they are not recorded.
func TestThreatBooksCodesDecideTheState(t *testing.T) {
	const facts, none = `{"response_code":0,"data":{"203.0.113.7":{"judgments":["C2"]}}}`, `{"response_code":2,"verbose_msg":"No Data"}`
	for _, c := range [][3]string{
		{facts, none, "answered  [{type [C2]}]"},
		{
			facts,
			`{"response_code":-1,"verbose_msg":"No Access"}`,
			"partial the service says -1: No Access [{type [C2]}]",
		},
		{
			facts,
			`{"response_code":3,"verbose_msg":"In Progress"}`,
			"partial incomplete: the service says 3: In Progress [{type [C2]}]",
		},
		{
			`{"response_code":1,"verbose_msg":"Beyond Limitation","data":{"203.0.113.7":{"judgments":["C2"]}}}`,
			`{"response_code":-4}`,
			"partial incomplete: the service says 1: Beyond Limitation [{type [C2]}]",
		},
		{
			`{"response_code":3,"verbose_msg":"In Progress"}`,
			none,
			"partial incomplete: the service says 3: In Progress []",
		},
		{`{"response_code":"9","verbose_msg":"New"}`, none, "partial incomplete: the service says 9: New []"},
		{none, none, "unknown  []"},
		{`{"response_code":4,"verbose_msg":"No Report Found"}`, none, "unknown  []"},
		{
			`{"response_code":-4,"verbose_msg":"Frequent Limitation"}`,
			none,
			"refused the service says -4: Frequent Limitation []",
		},
		{`{"message":"log in to the proxy"}`, none, "refused the response is not in this service's format []"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = fmt.Fprint(w, map[string]string{"/v3/ip/query": c[0], "/v3/ip/adv_query": c[1]}[r.URL.Path])
		}))
		a := Ask(t.Context(), "tb", "threatbook", client.Endpoint{URL: server.URL, Local: true},
			threat.Observable{Kind: "ip", Value: "203.0.113.7"})
		if got := fmt.Sprint(a.State, " ", a.Why, " ", a.Facts); got != c[2] {
			t.Errorf("%s: %s, want %s", c[0], got, c[2])
		}
		server.Close()
	}
}

func TestTheRegistrationIsShownFieldByField(t *testing.T) {
	for _, c := range []struct{ service, kind, body, want string }{
		{
			"threatbook", "domain",
			`{"data":{"x":{"cur_whois":{"registrar_name":"R","registrant_name":"张三","registrant_company":"Org",
			"registrant_email":"a@b.top","registrant_phone":"1"}}}}`,
			"[{registration [R Org]} {registrant [张三]} {organisation [Org]} {email [a@b.top]} {phone [1]} {provider [R]}]",
		},
		{
			"threatbook", "ip", `{"data":{"x":{"basic":{"carrier":"电信","location":{"country":"中国"}}}}}`,
			"[{registration [电信]} {country [中国]} {provider [电信]}]",
		},
		{
			"virustotal", "domain",
			`{"data":{"attributes":{"whois":"Admin Name: B\r\nRegistrant Name: A\r\nRegistrant Organization: Org\n` +
				`Registrant email: a@b.top\nRegistrant Phone: 1\nRegistrant Fax Ext: 9\nRegistrant Fax:2\n` +
				`Registrant Country: CN\n   Registrar: R\nRegistrar URL: http://r.top"}}}`,
			"[{registrant [A]} {organisation [Org]} {email [a@b.top]} {phone [1]} {fax [2]} {country [CN]} {provider [R]}]",
		},
		{
			"virustotal", "domain",
			`{"data":{"attributes":{"whois":"Registrant: 某公司\nRegistrant Contact Email: a@b.cn\nRegistrant Fax: \n` +
				`Sponsoring Registrar: 某注册商"}}}`,
			"[{registrant [某公司]} {email [a@b.cn]} {provider [某注册商]}]",
		},
		{
			"virustotal", "ip",
			`{"data":{"attributes":{"country":"CN","whois":"org-name: Org\nperson: A\nfax-no: 2\ncountry: CN"}}}`,
			"[{registrant [A]} {organisation [Org]} {fax [2]} {country [CN]}]",
		},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprint(w, c.body)
		}))
		answer := Ask(t.Context(), "cloud", c.service, client.Endpoint{URL: server.URL, Local: true},
			threat.Observable{Kind: c.kind, Value: "x"})
		server.Close()
		if got := fmt.Sprint(answer.Facts); got != c.want {
			t.Errorf("%s, %s: got %s, want %s", c.service, c.kind, got, c.want)
		}
	}
}
