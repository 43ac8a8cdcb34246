package api

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestFirstRoutes(t *testing.T) {
	// f sends a call of the first release to a stand-in for today's API, and compares what arrives there and what comes
	// back.
	f := func(call, body, wantCall string, status int, answer string, wantStatus int, want string) {
		t.Helper()
		arrived := ""
		h := withLegacyRoutes(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			b, _ := io.ReadAll(r.Body)
			arrived = strings.TrimSpace(r.URL.RequestURI() + " " + string(b))
			w.WriteHeader(status)
			for i := range len(answer) { // a line may come in any pieces
				_, _ = w.Write([]byte{answer[i]})
			}
		}))
		method, target, _ := strings.Cut(call, " ")
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), method, target, strings.NewReader(body)))
		if got := strings.TrimSpace(w.Body.String()); arrived != wantCall || w.Code != wantStatus ||
			!strings.Contains(got, want) {
			t.Errorf("%s: arrived as %q, answered %d %s", call, arrived, w.Code, got)
		}
	}
	f("GET /v1/status?_=1", "", "/api/v1/status", 200, `{"site":"440100"}`, 200, `{"site":"440100"}`)
	f("GET /api/v1/topology", "", "/api/v1/topology", 200, `{"counts":{"alarm":2}}`, 200, `{"counts":{"alarm":2}}`)
	f("GET /v1/topology", "", "/api/v1/topology", 200,
		`{"children":[{"counts":{"alarm":2,"alert":3,"audit":9},"link":"unknown"}]}`,
		200, `{"children":[{"counts":{"alert":5},"link":"offline"}]}`)
	f("GET /v1/ledger/balance", "", "/api/v1/ledger/balance", 200,
		`{"lanes":[{"origin":"1","epoch":7,"class":"alert","produced":3,"pending":3},{"origin":"1",`+
			`"epoch":7,"class":"audit","produced":9},{"origin":"1","epoch":7,"class":"alarm",`+
			`"produced":2,"delivered":2}]}`,
		200, `{"lanes":[{"class":"alert","delivered":2,"epoch":7,"origin":"1","pending":3,"produced":5,"shed":0}]}`)
	f("GET /v1/alerts?form=ids&newest=no&limit=&q=sid%3D1", "", "/api/v1/alerts/ids?q=%23v1%0Asid%3D1", 200,
		`{"ids":[{"class":"alarm","epoch":1,"seq":1}]}`,
		200, `{"ids":[{"class":"alert","epoch":2147483649,"seq":1}]}`)
	f("GET /v1/alerts/tail", "", "/api/v1/alerts/tail", 200,
		"{\"class\":\"alarm\",\"flow_id\":18446744073709551615}\n{\"class\":\"alert\"}\n",
		200, "{\"class\":\"alert\",\"flow_id\":18446744073709551615}\n{\"class\":\"alert\"}")
	f("POST /v1/query", `{"Scope":"subtree","limit":null}`, `/api/v1/query {"expr":"*","scope":"subtree"}`, 200,
		`{"rows":[{"class":"alarm","epoch":0}]}`,
		200, `{"rows":[{"class":"alert","epoch":0}]}`)
	f("POST /v1/policies", `{"kind":"k"}`, `/api/v1/policies {"empty":true,"force":true,"kind":"k","shrink":true}`,
		200, "{}", 200, "{}")
	f("GET /v1/alerts?limit=0", "", "/api/v1/alerts?limit=0", 422, `{"code":"bad_request","detail":"too small"}`, 400,
		`{"code":"bad_request","message":"too small"}`)
	f("GET /v1/alerts?q=sid%3Dx", "", "/api/v1/alerts?q=%23v1%0Asid%3Dx", 400,
		`{"code":"bad_request","detail":"query, column 5: sid is a number"}`, 400, `column 5: sid is a number`)
	f("POST /v1/invites", "{} {}", "", 200, "", 400, "more than one value")
	f("PUT /v1/status", "", "", 200, "", 405, `"bad_method"`)
	f("GET /v1/users", "", "", 200, "", 404, `"no_such_route"`)
}
