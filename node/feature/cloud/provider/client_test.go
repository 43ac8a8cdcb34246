package provider

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// always answers every request alike.
type always string

func (a always) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(string(a)))}, nil
}

func (a always) client() *client { return clientOver(a, Access{Region: "r"}) }

// clientOver makes no pauses.
func clientOver(t http.RoundTripper, a Access) *client {
	return &client{
		a,
		&http.Client{Transport: t},
		&pacer{sleep: func(context.Context, time.Duration) bool { return true }},
	}
}

func TestWhatIsNoListIsNotAnEmptyOne(t *testing.T) {
	for _, answer := range []always{"", "<html>maintenance</html>", "{}", "[]", `{"Instances":`} {
		if _, err := (alibaba{answer.client()}).Instances(t.Context()); err == nil {
			t.Errorf("%q was believed", answer)
		}
	}
	endless := alibaba{always(`{"NextToken":"x","Instances":{}}`).client()}
	if _, err := endless.Instances(t.Context()); !errors.Is(err, ErrTooMany) {
		t.Errorf("pages without an end: %v", err)
	}
}

func FuzzAnswers(f *testing.F) {
	f.Add(`{"servers":[{"name":"a","addresses":{"v":[{"addr":"10.0.0.1"}]}}],"vpcs":[{"cidr":"10.0.0.0/8"}],"ListOver":true,"Events":[{"EventTime":"1"}],"SuspEvents":7}`)
	f.Fuzz(func(t *testing.T, answer string) {
		c, at := always(answer).client(), time.Time{}
		for _, cloud := range []Cloud{alibaba{c}, huawei{c}, tencent{c}} {
			_, _ = cloud.Networks(t.Context())
			_, _ = cloud.AuditEvents(t.Context(), at, at)
			_, _ = cloud.GlobalAuditEvents(t.Context(), at, at)
			_, _ = cloud.Findings(t.Context(), at, at)
			instances, _ := cloud.Instances(t.Context())
			for _, in := range instances {
				if len(in.Name) > textMax || strings.ContainsAny(in.Name, "\n\x1b") {
					t.Errorf("%q", in.Name)
				}
			}
		}
	})
}
