package provider

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/infra/cloudsign"
)

// huawei reads VPC, ECS, Cloud Trace Service and Host Security Service. Each of them paginates differently.
type huawei struct{ *client }

// get makes a GET request, omitting query parameters that are empty. A response without the top-level field
// requiredField is an error. The result is the JSON response, whose methods select members by dotted paths. Its method
// text sanitizes a member for display, whereas raw returns it unchanged.
func (h huawei) get(
	ctx context.Context, service, apiVersion, path, requiredField string, query map[string]string,
) (value, error) {
	values := url.Values{"limit": {strconv.Itoa(pageSize)}}
	for name, v := range query {
		if v != "" {
			values.Set(name, v)
		}
	}
	return h.call(ctx,
		h.baseURL(service, "https://{service}.{region}.myhuaweicloud.com")+"/"+apiVersion+"/"+h.Project+"/"+path+
			"?"+values.Encode(),
		path, requiredField)
}

// call makes a signed GET request. action is the name of the API operation, and requiredField is as in get.
func (h huawei) call(ctx context.Context, requestURL, action, requiredField string) (value, error) {
	return h.do(ctx, action, requiredField, func() (*http.Request, error) {
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, requestURL, nil)
		if err != nil {
			return nil, err
		}
		r.Header.Set("Content-Type", "application/json")
		if h.Project != "" {
			r.Header.Set("X-Project-Id", h.Project)
		}
		r.Header.Set("Region", h.Region)
		cloudsign.Huawei(r, nil, h.key(), time.Now())
		return r, nil
	})
}

func millis(t time.Time) string { return strconv.FormatInt(t.UnixMilli(), 10) }

// Networks lists the VPCs. Here and below, collect takes two functions. The first gets a page's index and token, and
// returns its items and the next token, which is empty after the last page. The second converts one item.
func (h huawei) Networks(ctx context.Context) ([]Network, error) {
	return collect(func(_ int, lastID string) ([]value, string, error) {
		answer, err := h.get(ctx, "vpc", "v1", "vpcs", "vpcs", map[string]string{"marker": lastID})
		items := answer.list("vpcs")
		if len(items) < pageSize {
			return items, "", err
		}
		return items, items[len(items)-1].raw("id"), err
	}, func(v value) Network {
		return Network{ID: v.text("id"), Name: v.text("name"), Prefixes: v.prefixes("cidr")}
	})
}

func (h huawei) Instances(ctx context.Context) ([]Instance, error) {
	return collect(func(pageIndex int, _ string) ([]value, string, error) {
		// offset counts pages, not items
		answer, err := h.get(ctx, "ecs", "v1", "cloudservers/detail",
			"servers", map[string]string{"offset": strconv.Itoa(pageIndex + 1)})
		items := answer.list("servers")
		return items, nextTokenIfFull(items), err
	}, func(v value) Instance {
		in := Instance{
			ID:      v.text("id"),
			Name:    v.text("name"),
			VPC:     v.text("metadata.vpc_id"),
			OS:      v.text("metadata.image_name", "metadata.os_type"), // the first that is not empty
			Running: v.text("status") == "ACTIVE",
		}
		// The addresses are an object with one list for each VPC.
		byVPC := v.at("addresses")
		for _, a := range byVPC.list(slices.Sorted(maps.Keys(byVPC.members()))...) {
			if a.text("OS-EXT-IPS:type") == "floating" {
				in.Public = append(in.Public, a.addrs("addr")...)
			} else {
				in.Private = append(in.Private, a.addrs("addr")...)
			}
		}
		return in
	})
}

func (h huawei) AuditEvents(ctx context.Context, from, to time.Time) ([]AuditEvent, error) {
	return h.traces(ctx, "", from, to)
}

// GlobalAuditEvents lists the audit events of IAM, such as logins and permission changes. Huawei records them in one
// central region instead of the account's region.
func (h huawei) GlobalAuditEvents(ctx context.Context, from, to time.Time) (events []AuditEvent, err error) {
	region := cmp.Or(h.CentralRegion, "cn-north-4")
	// There is nothing to read in three cases. The setting "none" turns these events off. If the central region is the
	// account's region, AuditEvents already returns them. A dedicated cloud (one with its own endpoint) has no default
	// central region.
	dedicatedWithoutCentral := h.Endpoint != "" && h.CentralRegion == "" && h.CentralProject == ""
	if region == "none" || region == h.Region || dedicatedWithoutCentral {
		return nil, nil
	}
	central := huawei{h.withRegion(region)}
	central.Project = h.CentralProject
	if central.Project == "" {
		central.Project, err = central.findProject(ctx)
		if err != nil {
			return nil, fmt.Errorf(
				"logins and changes of rights are not read: give central_project, the project's ID in %s: %w", region,
				err)
		}
	}
	events, err = central.traces(ctx, "IAM", from, to)
	if err != nil {
		err = fmt.Errorf("logins and changes of rights in %s: %w", region, err)
	}
	return events, err
}

// findProject asks IAM for the region's default project, which has the region's name.
func (h huawei) findProject(ctx context.Context) (string, error) {
	answer, err := h.call(ctx, h.baseURL("iam", "https://iam.myhuaweicloud.com")+"/v3/projects?name="+h.Region,
		"projects", "projects")
	for _, project := range answer.list("projects") {
		// The ID becomes part of request URLs, so labelPattern allows only letters, digits and hyphens.
		if project.raw("name") == h.Region && labelPattern.MatchString(project.raw("id")) {
			return project.raw("id"), nil
		}
	}
	return "", cmp.Or(err, errors.New("IAM lists no such project"))
}

// traces lists the audit events of one service, or of all if service is empty.
func (h huawei) traces(ctx context.Context, service string, from, to time.Time) ([]AuditEvent, error) {
	return collect(func(_ int, token string) ([]value, string, error) {
		answer, err := h.get(ctx, "cts", "v3", "traces", "traces", map[string]string{
			"trace_type":   "system",
			"service_type": service,
			"from":         millis(from),
			"to":           millis(to),
			"next":         token,
		})
		return answer.list("traces"), answer.raw("meta_data.marker"), err
	}, func(v value) AuditEvent {
		// The field trace_rating is not enough to detect a failed call: "warning" means failure, but "incident" does
		// not show whether the call succeeded. So also check the field "code", which is the call's HTTP status.
		status, _ := strconv.Atoi(v.raw("code"))
		// A tracker is the Cloud Trace Service resource that records audit events.
		trackerDisabled := v.equalsAny("trace_name", "updateTracker") &&
			v.embeddedJSON("request").equalsAny("status", "disabled")
		return AuditEvent{
			ID:       v.text("trace_id"),
			At:       v.time("time"),
			Name:     v.text("trace_name"),
			Service:  v.text("service_type"),
			Resource: v.text("resource_name", "resource_id"),
			User:     v.text("user.name"),
			From:     v.addr("source_ip"),
			Failed: v.text("trace_rating") == "warning" || status >= http.StatusBadRequest ||
				strings.HasSuffix(strings.ToLower(v.raw("trace_name")), "loginfailed"),
			// StopsTrail marks an event that turns audit logging off.
			StopsTrail: v.equalsAny("trace_name", "deleteTracker") || trackerDisabled,
		}
	})
}

func (h huawei) Findings(ctx context.Context, from, to time.Time) ([]Finding, error) {
	levels := map[string]alert.Level{
		"Critical": alert.Critical,
		"High":     alert.High,
		"Medium":   alert.Medium,
		"Low":      alert.Low,
	}
	return collect(func(pageIndex int, _ string) ([]value, string, error) {
		answer, err := h.get(ctx, "hss", "v5", "event/events", "total_num", map[string]string{
			"category":              "host",
			"enterprise_project_id": "all_granted_eps",
			"begin_time":            millis(from),
			"end_time":              millis(to),
			"offset":                strconv.Itoa(pageIndex * pageSize),
		})
		items := answer.list("data_list")
		return items, nextTokenIfFull(items), err
	}, func(v value) Finding {
		return Finding{
			ID:       v.text("event_id"),
			At:       v.time("occur_time"),
			Kind:     v.text("event_class_id"),
			Title:    v.text("event_name"),
			Level:    levels[v.text("severity")],
			Instance: v.text("host_id"),
			Host:     v.addr("private_ip"),
			// Settled means that the finding needs no more action: it has been handled, or its severity is "Security",
			// Huawei's term for safe.
			Settled: v.text("handle_status") == "handled" || v.text("severity") == "Security",
		}
	})
}
