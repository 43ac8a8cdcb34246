package user

import (
	"errors"
	"testing"
	"time"
)

func TestNobodyLogsInWithoutTheLettersOfAFreshPicture(t *testing.T) {
	s := open(t)
	s.hire("li", RoleDuty)
	picture := func() (id, letters string) {
		id, _, err := s.NewCaptcha(office)
		s.must(err)
		w, _ := s.challenges.redeem(id, time.Now(), true)
		return id, w.answer
	}
	used, letters := picture()
	if w, err := s.Login(t.Context(), "li", good, used, letters, office); err != nil || w.Token == "" {
		t.Fatalf("with the right letters: %v", err)
	}
	fresh, right := picture()
	for what, shown := range map[string][2]string{
		"no picture":              {},
		"a picture that was used": {used, letters},
		"wrong letters":           {fresh, right + "x"},
	} {
		_, err := s.Login(t.Context(), "li", good, shown[0], shown[1], office)
		if no, ok := errors.AsType[*DeniedError](err); !ok || no.Step != StepCaptcha {
			t.Errorf("with %s: %v", what, err)
		}
	}
}
