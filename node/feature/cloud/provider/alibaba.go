package provider

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/infra/cloudsign"
)

// alibaba reads four Alibaba Cloud services: VPC (networks), ECS (instances), ActionTrail (the audit log), and Security
// Center, whose service name is "tds".
type alibaba struct{ *client }

// ActionTrail has no host of its own in these regions, according to the SDK's table of endpoints. They use the central
// host or the one in Tokyo.
var (
	trailCentralRegions = strings.Fields(`cn-beijing-finance-1 cn-beijing-finance-pop cn-beijing-gov-1 cn-beijing-nu16-b01 cn-edge-1 cn-fujian cn-haidian-cm12-c01
		cn-hangzhou-bj-b01 cn-hangzhou-finance cn-hongkong-finance-pop cn-qingdao-nebula cn-shanghai-et15-b01 cn-shanghai-et2-b01 cn-shanghai-inner
		cn-shenzhen-finance-1 cn-shenzhen-inner cn-shenzhen-st4-d01 cn-shenzhen-su18-b01 cn-wuhan cn-yushanfang cn-zhangbei-na61-b01
		cn-zhangjiakou-na62-a01 cn-zhengzhou-nebula-1`)
	trailTokyoRegions = []string{"ap-northeast-2-pop", "eu-west-1-oxs", "rus-west-1-pop"}
)

// publicURL returns the URL template of a service on the public cloud.
func (a alibaba) publicURL(service string) string {
	isGovernmentRegion := strings.Contains(a.Region, "-gov-")
	switch {
	// These use the central host. Security Center has only that host for all of mainland China.
	case service == "tds",
		(service == "vpc" || service == "ecs") && isGovernmentRegion,
		service == "actiontrail" && slices.Contains(trailCentralRegions, a.Region):
		return "https://{service}.aliyuncs.com"
	case service == "actiontrail" && slices.Contains(trailTokyoRegions, a.Region):
		return "https://{service}.ap-northeast-1.aliyuncs.com"
	}
	return "https://{service}.{region}.aliyuncs.com"
}

// pages returns a pager for one API action of a service. version is the version of the service's API. path locates the
// list of items in the response. pageParam names the query parameter that numbers the pages; if it is empty, pages are
// fetched by token.
func (a alibaba) pages(ctx context.Context, service, version, action, path, pageParam string, query url.Values) pager {
	return func(number int, token string) ([]value, string, error) {
		if pageParam != "" {
			query.Set(pageParam, strconv.Itoa(number+1))
			query.Set("PageSize", strconv.Itoa(pageSize))
		} else {
			query.Set("MaxResults", strconv.Itoa(pageSize))
			if token != "" {
				query.Set("NextToken", token)
			}
		}
		// A response is an error unless it has the top-level field of path.
		requiredField, _, _ := strings.Cut(path, ".")
		answer, err := a.do(ctx, action, requiredField, func() (*http.Request, error) {
			// Alibaba's request signature encodes a space as %20, not as a plus.
			encodedQuery := strings.ReplaceAll(query.Encode(), "+", "%20")
			address := a.baseURL(service, a.publicURL(service)) + "/?" + encodedQuery
			r, err := http.NewRequestWithContext(ctx, http.MethodPost, address, nil)
			if err != nil {
				return nil, err
			}
			r.Header.Set("Accept", "application/json")
			r.Header.Set("X-Acs-Action", action)
			r.Header.Set("X-Acs-Version", version)
			// Sign the request, which has no body.
			cloudsign.Alibaba(r, nil, a.key(), time.Now())
			return r, nil
		})
		items := answer.list(path)
		if pageParam != "" {
			return items, nextTokenIfFull(items), err
		}
		return items, answer.raw("NextToken"), err
	}
}

// Networks implements Cloud. In field paths, a dot selects a member, and "a/b" selects member b of every item of the
// list a.
func (a alibaba) Networks(ctx context.Context) ([]Network, error) {
	return collect(a.pages(ctx, "vpc", "2016-04-28", "DescribeVpcs", "Vpcs.Vpc",
		"PageNumber", url.Values{"RegionId": {a.Region}}),
		func(v value) Network {
			return Network{
				ID: v.text("VpcId"), Name: v.text("VpcName"),
				Prefixes: v.prefixes("CidrBlock", "Ipv6CidrBlock", "SecondaryCidrBlocks.SecondaryCidrBlock",
					"Ipv6CidrBlocks.Ipv6CidrBlock/Ipv6CidrBlock"),
			}
		})
}

// Instances implements Cloud. Given several field paths, text returns the first non-empty value.
func (a alibaba) Instances(ctx context.Context) ([]Instance, error) {
	const interfaces = "NetworkInterfaces.NetworkInterface/"
	return collect(a.pages(ctx, "ecs", "2014-05-26", "DescribeInstances", "Instances.Instance",
		"", url.Values{"RegionId": {a.Region}}),
		func(v value) Instance {
			return Instance{
				ID:      v.text("InstanceId"),
				Name:    v.text("InstanceName"),
				VPC:     v.text("VpcAttributes.VpcId"),
				OS:      v.text("OSNameEn", "OSName"),
				Running: v.text("Status") == "Running",
				Private: v.addrs("VpcAttributes.PrivateIpAddress.IpAddress", "InnerIpAddress.IpAddress",
					interfaces+"PrimaryIpAddress", interfaces+"PrivateIpSets.PrivateIpSet/PrivateIpAddress"),
				Public: v.addrs("PublicIpAddress.IpAddress", "EipAddress.IpAddress"),
			}
		})
}

// AuditEvents implements Cloud. It returns only the write operations.
func (a alibaba) AuditEvents(ctx context.Context, from, to time.Time) ([]AuditEvent, error) {
	query := url.Values{
		"StartTime":               {from.UTC().Format(time.RFC3339)},
		"EndTime":                 {to.UTC().Format(time.RFC3339)},
		"LookupAttribute.1.Key":   {"EventRW"},
		"LookupAttribute.1.Value": {"Write"},
	}
	return collect(a.pages(ctx, "actiontrail", "2020-07-06", "LookupEvents", "Events", "", query),
		func(v value) AuditEvent {
			return AuditEvent{
				ID:       v.text("eventId"),
				At:       v.time("eventTime"),
				Name:     v.text("eventName"),
				Service:  v.text("serviceName"),
				Resource: v.text("resourceName"),
				User:     v.text("userIdentity.userName", "userIdentity.principalId"),
				From:     v.addr("sourceIpAddress"),
				Failed:   v.text("errorCode") != "",
				// StopsTrail marks an event that turns audit logging off.
				StopsTrail: v.equalsAny("eventName", "StopLogging", "DeleteTrail"),
			}
		})
}

// GlobalAuditEvents implements Cloud. It is meant for events that a cloud records only in its central region, and
// returns none for Alibaba.
func (alibaba) GlobalAuditEvents(context.Context, time.Time, time.Time) ([]AuditEvent, error) {
	return nil, nil
}

func (a alibaba) Findings(ctx context.Context, from, to time.Time) ([]Finding, error) {
	// These values of EventStatus mean that a finding is still open.
	const pending, confirmed, handling, blocking = "1", "4", "16", "512"
	levels := map[string]alert.Level{"serious": alert.High, "suspicious": alert.Medium, "remind": alert.Low}
	// "From" identifies the source of the request, and "sas" stands for Security Center.
	query := url.Values{"From": {"sas"}, "TimeStart": {formatChinaTime(from)}, "TimeEnd": {formatChinaTime(to)}}
	return collect(a.pages(ctx, "tds", "2018-12-03", "DescribeSuspEvents", "SuspEvents", "CurrentPage", query),
		func(v value) Finding {
			return Finding{
				ID:       v.text("Id", "UniqueInfo"),
				At:       v.time("LastTimeStamp", "LastTime"),
				Kind:     v.text("AlarmEventName", "AlarmEventType"),
				Title:    v.text("AlarmEventNameDisplay", "Name"),
				Level:    levels[v.text("Level")],
				Instance: v.text("InstanceId"),
				Host:     v.addr("IntranetIp"),
				// Settled means that the finding has been resolved at the provider. A finding without a status counts
				// as open.
				Settled: !v.equalsAny("EventStatus", "", pending, confirmed, handling, blocking),
			}
		})
}
