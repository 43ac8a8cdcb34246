package node

import (
	"reflect"
	"strings"
	"testing"

	"fengsui/node/module"
)

func TestEveryUnsetHookIsNamed(t *testing.T) {
	checked := 0
	for _, spec := range Specs() {
		if spec.Hooks == nil {
			continue
		}
		hooks := reflect.ValueOf(spec.Hooks).Elem()
		hooks.SetZero()
		err := module.CheckHooks([]module.Spec{spec})
		for _, field := range reflect.VisibleFields(hooks.Type()) {
			if field.Type.Kind() == reflect.Map {
				continue // a nil map is usable
			}
			checked++
			name := hooks.Type().String() + "." + field.Name
			if err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("%s is unset, and the error is %v", name, err)
			}
		}
	}
	if checked < 30 {
		t.Errorf("only %d hooks were found", checked)
	}
}

func TestEveryHooksStructIsChecked(t *testing.T) {
	for _, m := range assemble(Options{}).modules {
		value := reflect.Indirect(reflect.ValueOf(m))
		if field, ok := value.Type().FieldByName("Hooks"); ok &&
			m.Spec().Hooks != value.FieldByIndex(field.Index).Addr().Interface() {
			t.Errorf("the Spec of %s does not point to its Hooks", value.Type())
		}
	}
}
