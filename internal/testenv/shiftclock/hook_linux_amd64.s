#include "textflag.h"

GLOBL original<>(SB), NOPTR, $8
GLOBL offsets<>(SB), NOPTR, $8

// shifted has the C signature of clock_gettime: DI is the clock's ID, which is 0 or 1, and SI points to the result.
TEXT shifted<>(SB), NOSPLIT|NOFRAME, $0
	PUSHQ DI
	PUSHQ SI
	PUSHQ SI // keeps the stack aligned to 16 bytes
	MOVQ original<>(SB), AX
	CALL AX
	POPQ SI
	POPQ SI
	POPQ DI
	ANDQ $1, DI
	MOVQ offsets<>(SB), CX
	MOVQ (CX)(DI*8), CX
	ADDQ CX, (SI)
	RET

// func replaceClockGettime(shared *offsets) bool
TEXT ·replaceClockGettime(SB), NOSPLIT, $0-9
	MOVB $0, ret+8(FP)
	MOVQ runtime·vdsoClockgettimeSym(SB), AX
	TESTQ AX, AX
	JEQ done
	MOVQ AX, original<>(SB)
	MOVQ shared+0(FP), AX
	MOVQ AX, offsets<>(SB)
	LEAQ shifted<>(SB), AX
	MOVQ AX, runtime·vdsoClockgettimeSym(SB)
	MOVB $1, ret+8(FP)

done:
	RET
