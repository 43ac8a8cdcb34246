#include "textflag.h"

// FETCH loads the words whose numbers stand at AT(R15) into W, and uses T and Y13. VPGATHERDD does the same several times more slowly on AMD's
// processors, and on Intel's with the microcode against Downfall.
#define FETCH(AT, T, W) \
	MOVL         (AT+0)(R15), R10     \
	MOVL         (AT+4)(R15), R11     \
	MOVL         (AT+8)(R15), R12     \
	MOVL         (AT+12)(R15), R13    \
	VPBROADCASTD (DI)(R10*4), W      \
	VPBROADCASTD (DI)(R11*4), T      \
	VPBLENDD     $0x02, T, W, W      \
	VPBROADCASTD (DI)(R12*4), Y13    \
	VPBLENDD     $0x04, Y13, W, W    \
	VPBROADCASTD (DI)(R13*4), T      \
	VPBLENDD     $0x08, T, W, W      \
	MOVL         (AT+16)(R15), R10    \
	MOVL         (AT+20)(R15), R11    \
	MOVL         (AT+24)(R15), R12    \
	MOVL         (AT+28)(R15), R13    \
	VPBROADCASTD (DI)(R10*4), Y13    \
	VPBROADCASTD (DI)(R11*4), T      \
	VPBLENDD     $0x20, T, Y13, Y13  \
	VPBROADCASTD (DI)(R12*4), T      \
	VPBLENDD     $0x40, T, Y13, Y13  \
	VPBROADCASTD (DI)(R13*4), T      \
	VPBLENDD     $0x80, T, Y13, Y13  \
	VPBLENDD     $0xf0, Y13, W, W

// HASH folds, masks and multiplies the eight windows at FROM(SI), and shifts them to the numbers of a word and two of its bits. The words' numbers go to
// AT(R15) and the hashes behind them. Y0 fold, Y1 mask, Y2 factor, Y3 shift.
#define HASH(FROM, AT) \
	VPOR    FROM(SI), Y0, Y5 \
	VPAND   Y1, Y5, Y5       \
	VPMULLD Y2, Y5, Y5       \
	VPSRLVD Y3, Y5, Y5       \
	VPSRLD  $10, Y5, Y6      \
	VMOVDQA Y6, (AT)(R15)    \
	VMOVDQA Y5, (AT+32)(R15)

// LOOK fetches the word of each hash that HASH has left at AT(R15) and shifts both its bits to the top. The answer is a bit a window in OUT. Y4 is 31.
#define LOOK(IN, T, W, AT, OUT) \
	FETCH(AT, T, W)            \
	VMOVDQA   (AT+32)(R15), IN \
	VPSRLD    $5, IN, T        \
	VPANDN    Y4, IN, IN       \
	VPANDN    Y4, T, T         \
	VPSLLVD   IN, W, IN        \
	VPSLLVD   T, W, W          \
	VPAND     IN, W, W         \
	VMOVMSKPS W, OUT

// NOTE stores the hits of block DX, and shifts a bit into R9 that says whether there are any. Nothing branches on them, so the fetches of many blocks overlap.
#define NOTE \
	MOVW AX, (R8)(DX*2) \
	NEGL AX             \
	ADCQ R9, R9         \
	INCQ DX

// All windows are hashed before any is looked up: in one loop, the chain from load to result is too long for the processor to overlap many blocks.
//
// func lookAVX2(data *byte, blocks int, table *uint32, mask, shift uint32, stride int, hits *[BlocksMax]uint16) (some uint64)
TEXT ·lookAVX2(SB), 0, $8224-56
	MOVQ         data+0(FP), SI
	MOVQ         blocks+8(FP), CX
	MOVQ         table+16(FP), DI
	MOVL         mask+24(FP), AX
	VMOVD        AX, X1
	VPBROADCASTD X1, Y1
	MOVL         shift+28(FP), AX
	VMOVD        AX, X3
	VPBROADCASTD X3, Y3
	MOVL         $0x20202020, AX
	VMOVD        AX, X0
	VPBROADCASTD X0, Y0
	MOVL         $0x9E3779B1, AX
	VMOVD        AX, X2
	VPBROADCASTD X2, Y2
	MOVL         $31, AX
	VMOVD        AX, X4
	VPBROADCASTD X4, Y4
	MOVQ         hits+40(FP), R8
	XORQ         DX, DX
	XORQ         R9, R9
	LEAQ         31(SP), R15 // aligned, or the loads would wait for a store across two cache lines
	ANDQ         $-32, R15
	MOVQ         R15, BX
	MOVQ         CX, AX
	CMPQ         stride+32(FP), $4
	JNE          hashTwo

hashFour:
	HASH(0, 0)
	ADDQ $32, SI
	ADDQ $64, R15
	DECQ AX
	JGT  hashFour
	MOVQ BX, R15

four:
	LOOK(Y5, Y6, Y7, 0, AX)
	NOTE
	ADDQ $64, R15
	CMPQ DX, CX
	JLT  four
	JMP  done

hashTwo:
	HASH(0, 0)
	HASH(2, 64)
	ADDQ $32, SI
	ADDQ $128, R15
	DECQ AX
	JGT  hashTwo
	MOVQ BX, R15

two:
	LOOK(Y5, Y6, Y7, 0, AX)
	LOOK(Y9, Y10, Y11, 64, BX)
	SHLL $8, BX
	ORL  BX, AX
	NOTE
	ADDQ $128, R15
	CMPQ DX, CX
	JLT  two

done:
	VZEROUPPER
	MOVQ R9, some+48(FP)
	RET
