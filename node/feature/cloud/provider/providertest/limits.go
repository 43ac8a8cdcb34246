package providertest

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
)

// callsPerSecond and pageMax are the providers' documented limits, by API action. Other actions are limited to 20 calls
// per second and 100 items per page. auditRegions lists the regions in which Tencent offers its audit action,
// DescribeEvents.
var (
	callsPerSecond = map[string]int{"LookupEvents": 2, "DescribeEvents": 20}
	pageMax        = map[string]int{
		"LookupEvents":       50,
		"DescribeEvents":     50,
		"DescribeVpcs":       50,
		"DescribeInstances":  100,
		"DescribeSuspEvents": 100,
		"traces":             200,
		"events":             200,
	}
	auditRegions = []string{"ap-guangzhou", "ap-hongkong", "ap-seoul", "ap-singapore", "ap-tokyo", "eu-frankfurt"}
)

// Throttle throttles the calls for which busy returns true, regardless of their rate. nil turns that off.
func (s *Server) Throttle(busy func(action string) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shouldThrottle = busy
}

// TooFast returns how many calls have exceeded a rate limit.
func (s *Server) TooFast() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.callsOverRateLimit
}

// checkLimits returns the status and the error code for a call that exceeds a limit, or 0 and "" otherwise. It counts
// calls by the timestamp in their signature, so that rate limits also work under a test's fake clock.
func (s *Server) checkLimits(c call) (status int, code string) {
	rateKey := fmt.Sprint(c.action, c.signedAt.Unix())
	s.calls[rateKey]++
	tooFast := s.calls[rateKey] > cmp.Or(callsPerSecond[c.action], 20)
	if tooFast {
		s.callsOverRateLimit++
	}
	// Alibaba rejects a nonce that was used before. The same map counts the uses of each nonce.
	nonce := c.Header.Get("X-Acs-Signature-Nonce")
	s.calls[nonce]++
	switch {
	case nonce != "" && s.calls[nonce] > 1:
		return http.StatusBadRequest, "SignatureNonceUsed"
	case tooFast || s.shouldThrottle != nil && s.shouldThrottle(c.action):
		if s.Provider == "huawei" {
			return http.StatusTooManyRequests, "APIGW.0308"
		}
		return http.StatusBadRequest, map[string]string{
			"alibaba": "Throttling.User",
			"tencent": "RequestLimitExceeded",
		}[s.Provider]
	case c.pageSize() > cmp.Or(pageMax[c.action], 100):
		return http.StatusBadRequest, "InvalidParameter"
	case c.action == "DescribeEvents" && !slices.Contains(auditRegions, c.Header.Get("X-TC-Region")):
		return http.StatusBadRequest, "UnsupportedRegion"
	// Huawei stores the audit events ("traces") of its IAM service in one central region and project. That region must
	// be used with that project, and only with it.
	case c.action == "traces" &&
		(c.Header.Get("Region") == CentralRegion) != (c.Header.Get("X-Project-Id") == CentralProject):
		return http.StatusUnauthorized, "APIGW.0301"
	}
	return 0, ""
}

func (c call) pageSize() int {
	n, _ := strconv.Atoi(c.get("MaxResults", "PageSize", "Limit", "limit")) // 0 means the default
	return n
}

// fail writes an error response in the provider's format.
func (s *Server) fail(w http.ResponseWriter, status int, code string) {
	bodyFormat := `{"Response": {"Error": {"Code": %q, "Message": "refused"}}}`
	if s.Provider != "tencent" { // Tencent always responds with 200
		bodyFormat = map[string]string{
			"alibaba": `{"Code": %q, "Message": "refused"}`,
			"huawei":  `{"error_code": %q, "error_msg": "refused"}`,
		}[s.Provider]
		w.WriteHeader(status)
	}
	_, _ = fmt.Fprintf(w, bodyFormat, code)
}
