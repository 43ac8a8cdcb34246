package search

import "fengsui/cascade/query"

// missingError makes an answer partial, in its own words.
type missingError string

func (e missingError) Error() string { return string(e) }

func (missingError) Is(target error) bool { return target == query.ErrBehind }

// checkMissing says that an answer lacks logs that are only in their copies.
func (s *Site) checkMissing() error {
	if s.Missing == nil {
		return nil
	}
	if reason := s.Missing(); reason != "" {
		return missingError(reason)
	}
	return nil
}
