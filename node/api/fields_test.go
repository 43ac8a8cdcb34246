package api

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"fengsui/node/auth/user"
)

type refusingValidator struct{}

func (refusingValidator) Validate(body []byte) error {
	return Problemf(CodeBadRequest, "", "refused %s", body)
}

func TestABodyIsCheckedBeforeItsCallWaitsForApproval(t *testing.T) {
	handler := Handler(Core{}, slog.New(slog.DiscardHandler), func(r *Router) {
		Handle(r, "policies", Operation{
			Method:    "POST",
			Path:      Prefix + "/checked",
			ID:        "checked",
			Need:      user.RightIssue,
			Approval:  user.ApprovePolicies,
			Validator: refusingValidator{},
		}, func(context.Context, *Body[BuiltinSwitch]) (Builtin, error) {
			t.Error("the call was carried out")
			return Builtin{}, nil
		})
	})
	ctx := WithCaller(t.Context(), &Caller{})
	body := strings.NewReader(`{"on":true,"select":["nonesuch"]}`)
	request := httptest.NewRequestWithContext(ctx, "POST", Prefix+"/checked", body)
	request.Header.Set("Content-Type", jsonType)
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, request)
	if response.Code != http.StatusBadRequest || !strings.Contains(response.Body.String(), "nonesuch") {
		t.Errorf("got %d %s, want the refusal of the validator", response.Code, response.Body)
	}
}
