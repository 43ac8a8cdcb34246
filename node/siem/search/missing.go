package search

import "fengsui/cascade/query"

// missingError marks an answer as partial. Its text is the reason.
type missingError string

func (e missingError) Error() string { return string(e) }

func (missingError) Is(target error) bool { return target == query.ErrBehind }

// checkMissing returns an error if the answer lacks logs, because they exist only as copies that are not searched.
func (s *Site) checkMissing() error {
	if s.MissingLogsReason == nil {
		return nil
	}
	if reason := s.MissingLogsReason(); reason != "" {
		return missingError(reason)
	}
	return nil
}
