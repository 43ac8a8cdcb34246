// Package throttle recognises the responses with which Alibaba Cloud, Huawei Cloud and Tencent Cloud ask for a call to
// be retried later. The HTTP status alone is not enough: Alibaba throttles with 400 or 429, and Tencent with 200.
package throttle

import (
	"slices"
	"strings"
)

// codes are the retryable error codes. Each also matches its subcodes, such as Throttling.User.
var codes = []string{
	"Throttling", "RequestLimitExceeded", "APIGW.0308", "ServiceUnavailable", "InternalError",
	"MutexOperation", "OperationDenied.InstanceOperationInProgress",
}

// Temporary reports whether a response with this HTTP status and error code means throttling or a transient failure.
func Temporary(status int, code string) bool {
	return slices.Contains([]int{429, 500, 502, 503, 504}, status) ||
		slices.ContainsFunc(codes, func(c string) bool { return code == c || strings.HasPrefix(code, c+".") })
}
