package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"fengsui/node/cli"
	"fengsui/node/module/command"
)

// commandFacts returns two sets of facts: the commands with their flags, and the JSON fields that each command can
// print. A fact is one line of the public surface that other programs may rely on. The fields are found by static
// analysis of every value that the command's code can pass to encoding/json.
//
// s is the type-checked source code of the commands. schemas maps each schema of the API to its Go type.
func commandFacts(s *source, all []cli.Description, schemas map[string]string) (commands, printed facts, err error) {
	commands, printed = facts{}, facts{}
	inAPI := map[string]bool{}
	for _, goType := range schemas {
		inAPI[goType] = true
	}
	for _, c := range all {
		start := s.findCommand(c)
		if start == nil {
			return nil, nil, fmt.Errorf("the code of the command %q is not found at %s:%d", c.Name, c.File, c.Line)
		}
		// Spellings lists every name that invokes the command.
		for _, name := range c.Spellings {
			w := &callWalker{source: s, factPrefix: name + ":", printed: printed, inAPI: inAPI, seen: map[string]bool{}}
			w.walk(start, scope{})
			commands.add(name)
			for _, f := range c.Flags {
				if command.IsBoolFlag(f) {
					commands.add(name, "--"+f.Name)
				} else {
					commands.add(name, "--"+f.Name, "VALUE")
				}
			}
			if len(c.Flags) == 0 {
				// The description has no flags if another package parses them. Use the flags that the walker found
				// instead. Add those of command.CommonFlags, which the walker does not follow.
				for _, f := range append(w.flags, "--lang VALUE", "--o VALUE", "--output VALUE") {
					commands.add(name, f)
				}
			}
		}
	}
	return commands, printed, nil
}

// findCommand returns the syntax node from which to analyse a command. In order of preference, that is:
//
//  1. the Run field of a literal with the command's name;
//  2. a constructor call whose first argument is the command's name;
//  3. the function at the command's recorded line, for a command whose name is computed.
//
// A name such as "store tail" consists of a group and a verb. In case 2, the verb alone also matches if the
// constructor's name begins with the group.
func (s *source) findCommand(c cli.Description) ast.Node {
	var constructor, funcAtLine ast.Node
	group, verb, _ := strings.Cut(c.Name, " ")
	for _, file := range s.commands {
		name := s.fset.Position(file.Pos()).Filename
		// name begins with the package's import path. Without the module's name, it is the path within the repository.
		inCommandFile := strings.HasSuffix(c.File, strings.TrimPrefix(name, "fengsui"))
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.CompositeLit:
				if run := fieldValue(n, "Run"); run != nil && s.constString(fieldValue(n, "Name")) == c.Name {
					return run
				}
			case *ast.CallExpr:
				if len(n.Args) == 0 || !isCommand(s.info.TypeOf(n)) {
					continue
				}
				first := n.Args[0]
				// The first argument is either the name itself, or a struct literal with a Name field.
				if literal, ok := first.(*ast.CompositeLit); ok {
					first = fieldValue(literal, "Name")
				}
				firstArgName := s.constString(first)
				namesVerbOfGroup := firstArgName == verb && verb != "" &&
					strings.HasPrefix(callee(n.Fun).String(), group)
				if firstArgName == c.Name || namesVerbOfGroup {
					constructor = n
				}
			case *ast.FuncLit, *ast.FuncDecl:
				if inCommandFile && funcAtLine == nil && s.fset.Position(n.Pos()).Line == c.Line {
					funcAtLine = n
				}
			}
		}
	}
	return cmp.Or(constructor, funcAtLine)
}

func isCommand(t types.Type) bool {
	return t != nil && t.String() == "fengsui/node/module/command.Command"
}

// callWalker walks the call graph of one command.
type callWalker struct {
	*source
	factPrefix string
	printed    facts
	flags      []string
	inAPI      map[string]bool // Go types whose fields are in api.txt, the list of facts about the HTTP API
	seen       map[string]bool
}

// exprInfo describes an expression: its type and, for a map literal, its entries.
type exprInfo struct {
	typ     types.Type
	entries map[string]exprInfo
}

// scope binds a function's type parameters and interface-typed parameters to the caller's arguments.
type scope map[types.Object]exprInfo

func (sc scope) resolve(t types.Type) types.Type {
	if p, ok := t.(*types.TypeParam); ok && sc[p.Obj()].typ != nil {
		return sc[p.Obj()].typ
	}
	return t
}

// valueOf describes the expression e, with its parameters resolved in sc. A map key that is not a constant becomes "*".
func (w *callWalker) valueOf(e ast.Expr, sc scope) exprInfo {
	if id, ok := e.(*ast.Ident); ok && sc[w.info.Uses[id]].typ != nil {
		return sc[w.info.Uses[id]]
	}
	v := exprInfo{typ: sc.resolve(w.info.TypeOf(e))}
	if lit, ok := e.(*ast.CompositeLit); ok {
		if _, ok := v.typ.Underlying().(*types.Map); ok {
			v.entries = map[string]exprInfo{}
			for _, entry := range lit.Elts {
				kv := entry.(*ast.KeyValueExpr)
				v.entries[cmp.Or(w.constString(kv.Key), "*")] = w.valueOf(kv.Value, sc)
			}
		}
	}
	return v
}

// walk follows every function that code uses. The traversal reaches a call before the identifier of the called
// function, so the call's arguments are already recorded when that identifier is reached.
func (w *callWalker) walk(code ast.Node, sc scope) {
	arguments := map[*ast.Ident][]ast.Expr{}
	for n := range ast.Preorder(code) {
		switch n := n.(type) {
		case *ast.CallExpr:
			arguments[callee(n.Fun)] = n.Args
		case *ast.Ident:
			if fn, ok := w.info.Uses[n].(*types.Func); ok {
				w.followCall(n, fn.Origin(), arguments[n], sc)
			}
		}
	}
}

func callee(e ast.Expr) *ast.Ident {
	switch e := e.(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.IndexExpr:
		return callee(e.X)
	case *ast.IndexListExpr:
		return callee(e.X)
	}
	return nil
}

// followCall follows one use of a function. args is empty if the function is referenced but not called.
func (w *callWalker) followCall(id *ast.Ident, fn *types.Func, args []ast.Expr, sc scope) {
	callKey := fn.FullName()
	jsonEncoders := []string{"(*encoding/json.Encoder).Encode", "encoding/json.Marshal", "encoding/json.MarshalIndent"}
	if len(args) > 0 && slices.Contains(jsonEncoders, callKey) {
		w.recordJSON("", w.valueOf(args[0], sc), sc, nil)
	}
	// Record a flag definition. The methods that define flags take at least three arguments. The flag's name is the
	// first argument, or the second for methods such as BoolVar.
	if strings.HasPrefix(callKey, "(*flag.FlagSet).") && len(args) >= 3 {
		flag := cmp.Or(w.constString(args[0]), w.constString(args[1]))
		if flag != "" && strings.HasPrefix(fn.Name(), "Bool") {
			w.flags = append(w.flags, "--"+flag)
		} else if flag != "" {
			w.flags = append(w.flags, "--"+flag+" VALUE")
		}
	}
	decl := w.functions[callKey]
	// Stop at functions whose source is not loaded, and at the common flags.
	if decl == nil || strings.HasSuffix(callKey, "command.CommonFlags") {
		return
	}
	// Stop at references to other commands. The help command lists them, but does not run them.
	results := fn.Signature().Results()
	buildsCommand := len(args) == 0 && results.Len() == 1 && isCommand(results.At(0).Type())
	if buildsCommand || callKey == "fengsui/node/cli.allCommands" {
		return
	}
	// Bind the callee's type parameters and its parameters of type any. They become part of callKey, so that the callee
	// is visited once for each distinct binding.
	calleeScope := scope{}
	signature := w.info.Defs[decl.Name].(*types.Func).Signature()
	for i := range signature.TypeParams().Len() {
		t := sc.resolve(w.info.Instances[id].TypeArgs.At(i))
		calleeScope[signature.TypeParams().At(i).Obj()] = exprInfo{typ: t}
		callKey += " " + t.String()
	}
	for i := range min(len(args), signature.Params().Len()) {
		if p := signature.Params().At(i); types.Identical(p.Type(), types.Universe.Lookup("any").Type()) {
			calleeScope[p] = w.valueOf(args[i], sc)
			callKey += fmt.Sprint(" ", calleeScope[p])
		}
	}
	if !w.seen[callKey] {
		w.seen[callKey] = true
		w.walk(decl.Body, calleeScope)
	}
}

// recordJSON records the JSON fields that encoding/json writes for expr, which is at path in the output. ancestors
// holds the enclosing types, so that a recursive type is expanded only once. A nested API type is not expanded, because
// api.txt already lists its fields.
func (w *callWalker) recordJSON(path string, expr exprInfo, sc scope, ancestors []types.Type) {
	record := func(kind string) {
		if path != "" {
			w.printed.add(w.factPrefix, path, kind)
		}
	}
	t := sc.resolve(expr.typ)
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = sc.resolve(p.Elem())
	}
	methods := types.NewMethodSet(types.NewPointer(t))
	switch {
	case methods.Lookup(nil, "MarshalText") != nil:
		record("string")
		return
	case methods.Lookup(nil, "MarshalJSON") != nil:
		record("any")
		return
	}
	for key, entry := range expr.entries {
		w.recordJSON(path+"."+key, entry, sc, ancestors)
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		switch {
		case u.Info()&types.IsString != 0:
			record("string")
		case u.Info()&types.IsBoolean != 0:
			record("boolean")
		default:
			record("number")
		}
	case *types.Struct:
		record("object")
		isTopLevel := strings.Trim(path, "[]") == ""
		isAPIType := w.inAPI[types.Unalias(t).String()]
		if !slices.Contains(ancestors, t) && (isTopLevel || !isAPIType) {
			w.recordStructFields(path, u, sc, append(ancestors, t))
		}
	case *types.Map:
		record("object")
		if expr.entries == nil && !slices.Contains(ancestors, t) {
			w.recordJSON(path+".*", exprInfo{typ: u.Elem()}, sc, append(ancestors, t))
		}
	case interface{ Elem() types.Type }: // a slice or an array
		// encoding/json writes a []byte as a base64 string.
		if types.Identical(u.(types.Type), types.NewSlice(types.Typ[types.Byte])) {
			record("string")
		} else if !slices.Contains(ancestors, t) {
			w.recordJSON(path+"[]", exprInfo{typ: u.Elem()}, sc, append(ancestors, t))
		}
	default:
		record("any")
	}
}

func (w *callWalker) recordStructFields(path string, s *types.Struct, sc scope, ancestors []types.Type) {
	for i := range s.NumFields() {
		field := s.Field(i)
		tag := reflect.StructTag(s.Tag(i)).Get("json")
		name, _, _ := strings.Cut(tag, ",")
		t := field.Type().Underlying()
		if p, ok := t.(*types.Pointer); ok {
			t = p.Elem().Underlying()
		}
		if embedded, ok := t.(*types.Struct); ok && field.Embedded() && tag == "" {
			w.recordStructFields(path, embedded, sc, ancestors)
		} else if field.Exported() && tag != "-" {
			w.recordJSON(path+"."+cmp.Or(name, field.Name()), exprInfo{typ: field.Type()}, sc, ancestors)
		}
	}
}
