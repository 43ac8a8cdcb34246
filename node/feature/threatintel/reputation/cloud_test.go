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
