package api

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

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

func TestAHandlerGetsTypedValuesOnceForOneIdempotencyKey(t *testing.T) {
	var got []QueryRequest
	handler := Handler(Core{}, slog.New(slog.DiscardHandler), func(r *Router) {
		o := Operation{Method: "POST", Path: Prefix + "/typed", ID: "typed", Need: user.RightIssue}
		Handle(r, "policies", o, func(_ context.Context, in *Body[QueryRequest]) (Builtin, error) {
			got = append(got, in.Body)
			return Builtin{}, nil
		})
	})
	for range 2 {
		body := strings.NewReader(`{"expr":"7天\u0001\"","scope":"site","since":"2020年1月2日","until":"now","step_ns":"1天"}`)
		request := httptest.NewRequestWithContext(WithCaller(t.Context(), &Caller{}), "POST", Prefix+"/typed", body)
		request.Header.Set("Content-Type", jsonType)
		request.Header.Set(HeaderIdempotencyKey, "0123456789abcdef")
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, request)
		if response.Code != http.StatusOK {
			t.Fatalf("got %d %s, want 200", response.Code, response.Body)
		}
	}
	wantSince := time.Date(2020, 1, 1, 16, 0, 0, 0, time.UTC)
	if len(got) != 1 || !got[0].Since.Equal(wantSince) || got[0].Step != 24*time.Hour || got[0].Expr != "7天\x01\"" {
		t.Errorf("the handler got %+v, want one request since %v in steps of a day, with its text unchanged", got, wantSince)
	}
}
