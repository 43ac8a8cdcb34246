package providertest

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"fengsui/node/feature/cloud/provider"
)

// Huawei stores the audit events of the IAM service in this region and project.
const (
	CentralRegion  = "cn-north-4"
	CentralProject = "c3d4"
)

type object = map[string]any

// Record adds events to the audit trail. From then on, the server pages through the recorded events by time, newest
// first, instead of serving the fixed response.
func (s *Server) Record(events ...provider.AuditEvent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.auditEvents = append(s.auditEvents, events...)
	slices.SortStableFunc(s.auditEvents, func(a, b provider.AuditEvent) int { return b.At.Compare(a.At) })
}

// parseTime parses a time parameter in the format of the simulated provider: RFC 3339, Unix milliseconds or seconds.
func (s *Server) parseTime(text string) time.Time {
	n, _ := strconv.ParseInt(text, 10, 64) // an invalid time selects nothing
	at, _ := time.Parse(time.RFC3339, text)
	return map[string]time.Time{"alibaba": at, "huawei": time.UnixMilli(n), "tencent": time.Unix(n, 0)}[s.Provider]
}

// trailPage returns the requested page of the recorded audit events, in the provider's format.
func (s *Server) trailPage(c call) object {
	// Providers name their parameters differently, so get returns the first of the names that is set.
	from := s.parseTime(c.get("StartTime", "from"))
	to := s.parseTime(c.get("EndTime", "to"))
	events := slices.DeleteFunc(slices.Clone(s.auditEvents), func(a provider.AuditEvent) bool {
		// For Huawei, the central region serves only the IAM events, and other regions serve only the rest.
		isIAMEvent := a.Service == "IAM"
		inOtherRegion := s.Provider == "huawei" && isIAMEvent != (c.Header.Get("Region") == CentralRegion)
		return inOtherRegion || a.At.Before(from) || a.At.After(to)
	})
	first, _ := strconv.Atoi(c.get("NextToken", "next")) // no token means the first page
	end := min(first+cmp.Or(c.pageSize(), 10), len(events))
	next := ""
	if end < len(events) {
		next = strconv.Itoa(end)
	}
	page := []object{}
	for _, a := range events[min(first, end):end] {
		page = append(page, map[string]object{
			"alibaba": {
				"eventId":     a.ID,
				"eventName":   a.Name,
				"serviceName": a.Service,
				"eventTime":   a.At.UTC().Format(time.RFC3339),
			},
			"huawei":  {"trace_id": a.ID, "trace_name": a.Name, "service_type": a.Service, "time": a.At.UnixMilli()},
			"tencent": {"EventId": a.ID, "EventName": a.Name, "EventTime": strconv.FormatInt(a.At.Unix(), 10)},
		}[s.Provider])
	}
	return map[string]object{
		"alibaba": {"Events": page, "NextToken": next},
		"huawei":  {"traces": page, "meta_data": object{"marker": next}},
		"tencent": {"Response": object{"Events": page, "NextToken": end, "ListOver": next == ""}},
	}[s.Provider]
}
