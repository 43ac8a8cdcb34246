package user

import (
	"testing"
	"time"
)

func TestANewAccountMustNotHaveExpired(t *testing.T) {
	s := open(t)
	for left, wantAdded := range map[time.Duration]bool{-time.Minute: false, time.Hour: true} {
		_, _, err := s.Add(t.Context(), Profile{Name: "u" + left.String()}, []Role{RoleDuty}, time.Now().Add(left))
		if (err == nil) != wantAdded {
			t.Errorf("Add with %v left = %v, want added = %t", left, err, wantAdded)
		}
	}
}
