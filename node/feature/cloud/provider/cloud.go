package provider

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/federation/task"
	"fengsui/internal/lazyregexp"
)

// Cloud is one account in one region. On error, each method also returns the items that it read before the error.
type Cloud interface {
	Networks(ctx context.Context) ([]Network, error)
	Instances(ctx context.Context) ([]Instance, error)
	AuditEvents(ctx context.Context, from, to time.Time) ([]AuditEvent, error)
	// GlobalAuditEvents returns the logins and permission changes that the cloud records only in its central region.
	GlobalAuditEvents(ctx context.Context, from, to time.Time) ([]AuditEvent, error)
	Findings(ctx context.Context, from, to time.Time) ([]Finding, error)
}

// Network is a VPC.
type Network struct {
	ID, Name string
	Prefixes []netip.Prefix
}

// Instance is a virtual machine.
type Instance struct {
	ID      string       `json:"id"`
	Name    string       `json:"name,omitempty"`
	VPC     string       `json:"vpc"`
	OS      string       `json:"os,omitempty"`
	Running bool         `json:"running,omitempty"`
	Private []netip.Addr `json:"private,omitempty"`
	Public  []netip.Addr `json:"public,omitempty"`
}

// AuditEvent is an entry of the audit trail: a call to the cloud's management API.
type AuditEvent struct {
	ID                            string
	At                            time.Time
	Name, Service, User, Resource string
	From                          netip.Addr
	Failed                        bool
	StopsTrail                    bool // the call disables or deletes an audit trail
}

// Finding is a detection by the cloud's own security service.
type Finding struct {
	ID           string
	At           time.Time
	Kind, Title  string
	Level        alert.Level
	Instance     string
	Source, Host netip.Addr
	Settled      bool // already handled in the cloud's console
}

// Access holds the settings and credentials for reaching an account.
type Access struct {
	// Provider is empty for a cloud that is not read through an API, and whose VPCs users describe instead.
	Provider string `json:"provider,omitempty" enum:",alibaba,huawei,tencent" doc:"none: it is described by hand"`
	Region   string `json:"region,omitempty" maxLength:"64"`
	Project  string `json:"project,omitempty" maxLength:"64" doc:"Huawei's project ID"`
	// Endpoint is the URL template of a dedicated cloud, which is a private installation of the provider's cloud. It
	// defaults to the public cloud.
	Endpoint string `json:"endpoint,omitempty" maxLength:"256" doc:"of a dedicated cloud, such as https://{service}.{region}.cloud.example.gov.cn; none: the public one"`
	// Roots holds the PEM root certificates that verify the endpoint. It defaults to the system's roots.
	Roots string `json:"roots,omitempty" maxLength:"16384" doc:"PEM by which the endpoint is believed, instead of the system's"`
	KeyID string `json:"key_id,omitempty" maxLength:"128"`
	// Secret is never returned by the API. An update that omits it keeps the stored secret.
	Secret string `json:"secret,omitempty" maxLength:"256" doc:"is never given out; a change without it keeps it"`

	// CentralRegion is where Huawei records the audit events of IAM, and "none" skips them. It defaults to cn-north-4.
	// On a dedicated cloud they are skipped unless this field or CentralProject is set.
	CentralRegion  string `json:"central_region,omitempty" maxLength:"64" doc:"where Huawei records IAM's traces; default: cn-north-4, on a dedicated cloud none; 'none' reads none"`
	CentralProject string `json:"central_project,omitempty" maxLength:"64" doc:"the project ID in that region; default: IAM is asked for it"`
}

var labelPattern = lazyregexp.New(`^[A-Za-z0-9-]+$`)

// Open validates an Access and returns its Cloud. It makes no network call.
func Open(a Access) (Cloud, error) {
	c := &client{Access: a, pace: &pacer{sleep: task.Sleep}}
	// Validate the endpoint template by expanding it for a sample service. "https://public" is a placeholder that
	// passes the checks below when no endpoint is configured.
	u, err := url.Parse(c.baseURL("ecs", "https://public"))
	switch {
	case !labelPattern.MatchString(a.Region):
		return nil, fmt.Errorf("%.64q is not a region: use a form such as cn-south-1", a.Region)
	case a.KeyID == "" || a.Secret == "":
		return nil, errors.New("give the ID and the secret of a read-only access key")
	case err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil || strings.ContainsAny(a.Endpoint, "?#"):
		return nil, errors.New("the endpoint is a URL that begins with https://, without user and query")
	case a.Provider == "huawei" && !labelPattern.MatchString(a.Project):
		return nil, errors.New("give the project's ID: it stands under My Credentials (我的凭证)")
	case a.CentralRegion+a.CentralProject != "" && !labelPattern.MatchString(a.CentralRegion+a.CentralProject):
		return nil, errors.New(
			"central_region is a region such as cn-north-4, or none, and central_project is a project's ID")
	}
	var roots *x509.CertPool
	if a.Roots != "" {
		roots = x509.NewCertPool()
		if !roots.AppendCertsFromPEM([]byte(a.Roots)) {
			return nil, errors.New("roots holds no certificate in PEM")
		}
	}
	c.http = newHTTP(a.Provider, roots)
	switch c.Provider {
	case "alibaba":
		return alibaba{c}, nil
	case "huawei":
		return huawei{c}, nil
	case "tencent":
		return tencent{c}, nil
	}
	return nil, fmt.Errorf("%.32q is not alibaba, huawei or tencent", c.Provider)
}
