package search

import "fengsui/cascade/query"

// missingError says why some logs could not be searched. It matches query.ErrBehind, so the search result is returned
// but marked as partial.
type missingError string

func (e missingError) Error() string { return string(e) }

func (missingError) Is(target error) bool { return target == query.ErrBehind }

// checkMissing returns an error if a search cannot see all logs. Nodes keep backup copies of each other's logs, and
// searches do not read those copies. A log that exists only as such a copy is therefore missing from the result.
func (s *Site) checkMissing() error {
	if s.MissingLogsReason == nil {
		return nil
	}
	if reason := s.MissingLogsReason(); reason != "" {
		return missingError(reason)
	}
	return nil
}
