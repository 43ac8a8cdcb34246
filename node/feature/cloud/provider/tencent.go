package provider

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/infra/cloudsign"
)

// tencent reads from Tencent Cloud: networks (the service "vpc"), virtual machines ("cvm"), audit events
// ("cloudaudit"), and the malware and brute-force findings of Cloud Workload Protection ("cwp").
type tencent struct{ *client }

type object = map[string]any

// call makes one signed API call. A response without the top-level field requiredField is an error.
//
// The result is a JSON value that is read by path. In a path, "." selects a member, and "/" selects a member of every
// item of a list. Given several paths, text returns the first non-empty value, and the list methods return all values.
func (t tencent) call(
	ctx context.Context, service, version, action, requiredField string, parameters object,
) (value, error) {
	body, err := json.Marshal(parameters)
	if err != nil {
		return value{}, err
	}
	urlTemplate := "https://{service}.tencentcloudapi.com"
	// The finance regions, whose names end in -fsi, are reachable only through their regional host names. cwp always
	// uses the global name.
	if strings.HasSuffix(t.Region, "-fsi") && service != "cwp" {
		urlTemplate = "https://{service}.{region}.tencentcloudapi.com"
	}
	return t.do(ctx, action, requiredField, func() (*http.Request, error) {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, t.baseURL(service, urlTemplate)+"/",
			bytes.NewReader(body))
		if err != nil {
			return nil, err
		}
		r.Header.Set("Content-Type", "application/json; charset=utf-8")
		r.Header.Set("X-TC-Action", action)
		r.Header.Set("X-TC-Version", version)
		r.Header.Set("X-TC-Region", t.Region)
		cloudsign.Tencent(r, body, t.key(), service, time.Now())
		return r, nil
	})
}

// pages returns a pager for an API action that pages by offset and returns its items in listField. A pager is a
// function that fetches one page, given its number.
func (t tencent) pages(ctx context.Context, service, version, action, listField string, parameters object) pager {
	return func(number int, _ string) ([]value, string, error) {
		parameters["Offset"] = number * pageSize
		parameters["Limit"] = pageSize
		if service == "vpc" { // only this service wants the offset and limit as strings
			parameters["Offset"] = strconv.Itoa(number * pageSize)
			parameters["Limit"] = strconv.Itoa(pageSize)
		}
		answer, err := t.call(ctx, service, version, action, listField, parameters)
		items := answer.list(listField)
		return items, nextTokenIfFull(items), err
	}
}

func (t tencent) Networks(ctx context.Context) ([]Network, error) {
	return collect(t.pages(ctx, "vpc", "2017-03-12", "DescribeVpcs", "VpcSet", object{}), func(v value) Network {
		return Network{
			ID:       v.text("VpcId"),
			Name:     v.text("VpcName"),
			Prefixes: v.prefixes("CidrBlock", "Ipv6CidrBlock", "AssistantCidrSet/CidrBlock"),
		}
	})
}

func (t tencent) Instances(ctx context.Context) ([]Instance, error) {
	return collect(t.pages(ctx, "cvm", "2017-03-12", "DescribeInstances", "InstanceSet", object{}),
		func(v value) Instance {
			return Instance{
				ID:      v.text("InstanceId"),
				Name:    v.text("InstanceName"),
				VPC:     v.text("VirtualPrivateCloud.VpcId"),
				OS:      v.text("OsName"),
				Running: v.text("InstanceState") == "RUNNING",
				Private: v.addrs("PrivateIpAddresses", "IPv6Addresses"),
				Public:  v.addrs("PublicIpAddresses"),
			}
		})
}

// AuditEvents returns the write operations in a time range. It falls back to the Guangzhou region if CloudAudit does
// not serve the tenant's region.
func (t tencent) AuditEvents(ctx context.Context, from, to time.Time) ([]AuditEvent, error) {
	const fallback = "ap-guangzhou"
	events, err := t.fetchAuditEvents(ctx, from, to)
	if failed, ok := errors.AsType[*cloudError](err); ok && failed.code == "UnsupportedRegion" && t.Region != fallback {
		return tencent{t.withRegion(fallback)}.fetchAuditEvents(ctx, from, to)
	}
	return events, err
}

// GlobalAuditEvents returns no events: this provider reads all of them in AuditEvents.
func (tencent) GlobalAuditEvents(context.Context, time.Time, time.Time) ([]AuditEvent, error) {
	return nil, nil
}

func (t tencent) fetchAuditEvents(ctx context.Context, from, to time.Time) ([]AuditEvent, error) {
	parameters := object{
		"StartTime":        from.Unix(),
		"EndTime":          to.Unix(),
		"MaxResults":       pageSize,
		"LookupAttributes": []object{{"AttributeKey": "ActionType", "AttributeValue": "Write"}},
	}
	return collect(func(_ int, token string) ([]value, string, error) {
		if token != "" {
			parameters["NextToken"] = json.Number(token)
		}
		answer, err := t.call(ctx, "cloudaudit", "2019-03-19", "DescribeEvents", "ListOver", parameters)
		// ListOver marks the last page.
		if answer.raw("ListOver") == "true" {
			return answer.list("Events"), "", err
		}
		return answer.list("Events"), answer.raw("NextToken"), err
	}, func(v value) AuditEvent {
		details := v.embeddedJSON("CloudAuditEvent")
		// A trail, which Tencent calls an audit track, is switched off by setting its Status to 0.
		disablesTrail := v.equalsAny("EventName", "ModifyAuditTrack") &&
			details.embeddedJSON("requestParameters").equalsAny("Status", "0")
		return AuditEvent{
			ID:       v.text("EventId", "RequestID"),
			At:       v.time("EventTime"),
			Name:     v.text("EventName"),
			Service:  v.text("Resources.ResourceType"),
			Resource: v.text("Resources.ResourceName"),
			User:     v.text("Username"),
			From:     v.addr("SourceIPAddress"),
			// ErrorCode covers only permission errors, so apiErrorCode is checked too.
			Failed: !v.equalsAny("ErrorCode", "", "0") || !details.equalsAny("apiErrorCode", "", "0"),
			// StopsTrail marks an event that turns audit logging off.
			StopsTrail: disablesTrail || v.equalsAny("EventName", "StopLogging", "DeleteAudit", "DeleteAuditTrack"),
		}
	})
}

func (t tencent) Findings(ctx context.Context, from, to time.Time) ([]Finding, error) {
	const version, statusUnresolved = "2018-02-28", "4"
	levels := map[string]alert.Level{"1": alert.Low, "2": alert.Medium, "3": alert.High, "4": alert.Critical}
	// timeFilter selects the findings from the time from to end. prefix names the time to filter on: Create or Modify.
	timeFilter := func(prefix string, end time.Time) object {
		return object{
			"Filters": []object{
				{"Name": prefix + "BeginTime", "Values": []string{formatChinaTime(from)}},
				{"Name": prefix + "EndTime", "Values": []string{formatChinaTime(end)}},
			},
		}
	}
	malware, err := collect(t.pages(ctx, "cwp", version, "DescribeMalWareList",
		"MalWareList", timeFilter("Create", to)),
		func(v value) Finding {
			return Finding{
				ID:       v.text("Id"),
				At:       v.time("CreateTime"),
				Kind:     "malware",
				Title:    "恶意文件 " + v.text("VirusName"),
				Level:    cmp.Or(levels[v.text("Level")], alert.High),
				Instance: v.text("MachineExtraInfo.InstanceID"),
				Host:     v.addr("HostIp"),
				// Settled means that the finding has been resolved at the provider. A missing status counts as
				// unresolved.
				Settled: cmp.Or(v.text("Status"), statusUnresolved) != statusUnresolved,
			}
		})
	if err != nil {
		return malware, err
	}
	// Brute-force attacks are selected by the time of their last attempt, because a password may be guessed days after
	// the first attempt. For an attack that is still running, that time advances during the query. The window is
	// therefore extended by an hour.
	bruteForce, err := collect(t.pages(ctx, "cwp", version, "DescribeBruteAttackList",
		"BruteAttackList", timeFilter("Modify", to.Add(time.Hour))), func(v value) Finding {
		f := Finding{
			ID:       v.text("Id"),
			At:       v.time("ModifyTime", "CreateTime"),
			Kind:     "password-guessing",
			Title:    "密码破解 " + v.text("Protocol"),
			Level:    alert.Low,
			Instance: v.text("InstanceId"),
			Source:   v.addr("SrcIp"),
			Host:     v.addr("MachineIp"),
			// Here the status "0" means unresolved.
			Settled: cmp.Or(v.text("DataStatus"), "0") != "0",
		}
		if v.text("Status") == "SUCCESS" {
			f.Kind = "password-guessed"
			f.Title = "密码破解成功 " + v.text("Protocol")
			f.Level = alert.Critical
		}
		return f
	})
	return append(malware, bruteForce...), err
}
