package api

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"

	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
	"fengsui/node/infra/i18n"
)

func askIn(t *testing.T, h http.Handler, who *Caller, language, method, path, body string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequestWithContext(WithCaller(t.Context(), who), method, path,
		strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Content-Type", jsonType)
	r.Header.Set(HeaderIdempotencyKey, "k")
	if language != "" {
		r.Header.Set(headerLanguage, language)
	}
	h.ServeHTTP(w, r)
	return w
}

func localizedHandler() http.Handler {
	return Localized(Handler(Core{}, slog.New(slog.DiscardHandler), func(s *Router) {
		Handle(s, "test", Operation{Method: "POST", Path: Prefix + "/fail", ID: "fail"},
			func(context.Context, *NoInput) (string, error) {
				return "", Problemf(CodeBusy, "try again in a moment", "more than %d calls at once", 7)
			})
		Handle(s, "test", Operation{Method: "POST", Path: Prefix + "/kept", ID: "kept"},
			func(context.Context, *NoInput) (string, error) {
				return "", Problemf(CodeRefused, "", "there is no group %q", "log in")
			})
		Handle(s, "test", Operation{Method: "GET", Path: RouteAudit, ID: "audit"},
			func(context.Context, *NoInput) ([]AuditLine, error) {
				return []AuditLine{
					{
						Kind:    audit.KindEvent,
						Actor:   "operator 0",
						Name:    "root at n1",
						Object:  "user 3",
						Action:  "call: add-user",
						Refused: "not_allowed",
					},
				}, nil
			})
	}))
}

func TestProblemsAreTranslatedForWhoAsks(t *testing.T) {
	h := localizedHandler()
	const plain = `{"title":"Too Many Requests","status":429,"detail":"more than 7 calls at once","code":"busy","hint":"try again in a moment"`
	const identified = plain + `,"message_id":"more than %d calls at once","params":["7"]`
	for language, want := range map[string]string{
		"": plain, "*": plain, "de": plain, "en-US,zh;q=0.5": identified,
		"zh-CN,zh;q=0.9": identified + `,"detail_zh":"并发调用超过 7 个","hint_zh":"请稍后重试"`,
	} {
		if w := askIn(t, h, &Caller{}, language, "POST", Prefix+"/fail",
			""); w.Code != 429 || w.Body.String() != want+"}\n" {
			t.Errorf("%q: %d %s", language, w.Code, w.Body)
		}
	}
	askIn(t, h, &Caller{}, "", "POST", Prefix+"/kept", "")
	for name, c := range map[string]struct {
		who              *Caller
		path, body, want string
	}{
		"replayed":  {&Caller{}, Prefix + "/kept", "", `用户组 "log in" 不存在`},
		"no login":  {&Caller{Anonymous: true}, RouteTranslations, "{}", "未登录或登录已失效"},
		"no route":  {&Caller{}, Prefix + "/x", "", "接口 /api/v1/x 不存在"},
		"bad JSON":  {&Caller{}, RouteTranslations, "x", "请求体不是有效的 JSON：字符 'x' 无效，此处应为值"},
		"by schema": {&Caller{}, RouteTranslations, `{"x":1}`, "body：缺少必填字段 messages；body.x：不支持此字段"},
	} {
		var d problemDocument
		if err := json.Unmarshal(askIn(t, h, c.who, "zh", "POST", c.path, c.body).Body.Bytes(),
			&d); err != nil || d.DetailZH != c.want {
			t.Errorf("%s: %+v, %v", name, d, err)
		}
	}
}

func TestPreferredLanguage(t *testing.T) {
	for header, want := range map[string]i18n.Language{
		"":                    "",
		"zh;q=0":              "",
		"zh;q=x":              "",
		"zh;q=NaN":            "",
		"fr, ZH-Hans ; Q=0.2": i18n.Chinese,
		"en;q=0.4,zh;q=0.5":   i18n.Chinese,
		"en,zh":               i18n.English,
	} {
		if got, named := preferredLanguage(header); got != want || named != (want != "") {
			t.Errorf("%q: %q, %v", header, got, named)
		}
	}
}

func TestEveryRoleCanHaveMessagesTranslated(t *testing.T) {
	h := localizedHandler()
	for _, role := range user.Roles() {
		who := &Caller{Session: &user.Session{Locked: true, Account: user.Account{Roles: []user.Role{role}}}}
		var got Messages
		w := askIn(t, h, who, "zh", "POST", RouteTranslations, `{"messages":["the spool is full","never heard of"]}`)
		if err := json.Unmarshal(w.Body.Bytes(),
			&got); err != nil || !slices.Equal(got.Messages, []string{"暂存区已满", "never heard of"}) {
			t.Errorf("%s: %d %s", role, w.Code, w.Body)
		}
	}
	for body, want := range map[string]int{
		strings.Repeat(`"a",`, 200) + `"a"`:                  422,
		`"` + strings.Repeat("a", translationBytesMax) + `"`: 413,
	} {
		if w := askIn(t, h, &Caller{}, "zh", "POST", RouteTranslations, `{"messages":[`+body+`]}`); w.Code != want {
			t.Errorf("%.20s: %d", body, w.Code)
		}
	}
}

func TestAuditIsTranslatedForWhoAsks(t *testing.T) {
	for language, want := range map[string]*AuditText{
		"": nil, "en": nil, "zh": {Action: "新增用户", Object: "用户 3", Name: "root（节点 n1）", Refused: "角色无此权限"},
	} {
		var lines []AuditLine
		w := askIn(t, localizedHandler(), &Caller{}, language, "GET", RouteAudit, "")
		if err := json.Unmarshal(w.Body.Bytes(), &lines); err != nil || lines[0].Action != "call: add-user" ||
			!reflect.DeepEqual(lines[0].ZH, want) {
			t.Errorf("%q: %s", language, w.Body)
		}
	}
}

// The first parameter contains the format's own fixed text, so matching the finished sentence would split it wrongly.
func TestProblemKeepsItsParameters(t *testing.T) {
	const format = "this is a backup of %s, not of %s"
	want := []string{"a, not of b", "c"}
	problem := Problemf(CodeRefused, "", format, want[0], want[1])
	routed := Handler(Core{}, slog.New(slog.DiscardHandler), func(r *Router) {
		Handle(r, "test", Operation{Method: "GET", Path: Prefix + "/fail", ID: "fail"},
			func(context.Context, *NoInput) (string, error) { return "", problem })
	})
	for name, handler := range map[string]http.Handler{"from a route": routed, "from a listener": problem} {
		body := askIn(t, Localized(handler), &Caller{}, "en", "GET", Prefix+"/fail", "").Body.Bytes()
		var got problemDocument
		if err := json.Unmarshal(body, &got); err != nil {
			t.Fatal(err)
		}
		if got.MessageID != format || !slices.Equal(got.Params, want) {
			t.Errorf("%s: %s", name, body)
		}
	}
}
