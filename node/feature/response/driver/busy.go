package driver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"fengsui/federation/task"
	"fengsui/node/feature/cloud/throttle"
)

// ErrBusy means that the device asks for a step (one command or request) to be repeated later. It is not a refusal.
var ErrBusy = errors.New("the device is throttling or busy")

const (
	maxBusyAttempts      = 4 // per step; after that, other actions on the device get their turn
	minBusyDelay         = 500 * time.Millisecond
	maxBusyDelay         = 2 * time.Second
	minCloudCallInterval = 100 * time.Millisecond // between two calls to a cloud provider's API
)

// exchange sends a step, and repeats it while the device is busy.
func (s *Session) exchange(ctx context.Context, e *Exchange, step Step, v Values) (answer string, err error) {
	retry := task.Backoff{First: minBusyDelay, Max: maxBusyDelay}
	for try := 1; ; try++ {
		e.Error = ""
		answer, err = s.exchangeOnce(ctx, e, step, v)
		if !errors.Is(err, ErrBusy) || try == maxBusyAttempts || !retry.Wait(ctx) {
			return answer, err
		}
	}
}

// statusError converts an HTTP response to an error, or nil.
//
// A cloud provider may report throttling with an error code in the body. p.cloud identifies the provider from the way
// that the profile signs its requests. A dedicated profile setting would not work, because each device keeps the copy
// of the profile that it was set up with.
func (p *Profile) statusError(status int, body []byte) error {
	switch {
	case status == http.StatusTooManyRequests, p.cloud() != "" && throttle.Temporary(status, cloudCode(body)):
		return fmt.Errorf("%w (status %d)", ErrBusy, status)
	case status >= http.StatusInternalServerError:
		return fmt.Errorf("status %d", status)
	case status >= http.StatusMultipleChoices:
		return fmt.Errorf("%w with status %d", ErrRefused, status)
	}
	return nil
}

// cloudCode returns the error code in a response of Alibaba, Huawei or Tencent Cloud. Each sets only one of the fields.
func cloudCode(body []byte) string {
	var answer struct {
		Code      string
		ErrorCode string `json:"error_code"`
		Response  struct{ Error struct{ Code string } }
	}
	_ = json.Unmarshal(body, &answer) // on error there is no code
	return answer.Code + answer.ErrorCode + answer.Response.Error.Code
}
