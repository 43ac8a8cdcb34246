// Package throttle recognises the answers by which Alibaba Cloud, Huawei Cloud and Tencent Cloud ask for a call to be repeated later. The status alone does
// not tell: Alibaba throttles with 400 or 429, and Tencent with 200.
package throttle

import (
	"slices"
	"strings"
)

// codes also stand for their subcodes, such as Throttling.User.
var codes = []string{
	"Throttling", "RequestLimitExceeded", "APIGW.0308", "ServiceUnavailable", "InternalError",
	"MutexOperation", "OperationDenied.InstanceOperationInProgress",
}

// Temporary reports whether an answer with this HTTP status and error code means throttling or a passing fault.
func Temporary(status int, code string) bool {
	return slices.Contains([]int{429, 500, 502, 503, 504}, status) ||
		slices.ContainsFunc(codes, func(c string) bool { return code == c || strings.HasPrefix(code, c+".") })
}
