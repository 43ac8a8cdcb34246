package module

import (
	"fmt"
	"reflect"
	"strings"
)

// CheckHooks returns an error that names every nil function, pointer and interface in the modules' Hooks structs. The
// compiler cannot check that a later module sets them, and a missing one would panic only when it is first used.
func CheckHooks(specs []Spec) error {
	var missing []string
	for _, spec := range specs {
		if spec.Hooks == nil {
			continue
		}
		hooks := reflect.ValueOf(spec.Hooks).Elem()
		for i := range hooks.NumField() {
			if isUnset(hooks.Field(i)) {
				missing = append(missing, hooks.Type().String()+"."+hooks.Type().Field(i).Name)
			}
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("no module has set %s", strings.Join(missing, ", "))
	}
	return nil
}

func isUnset(field reflect.Value) bool {
	switch field.Kind() {
	case reflect.Func, reflect.Pointer, reflect.Interface:
		return field.IsNil()
	}
	return false
}
