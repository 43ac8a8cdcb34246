#include "textflag.h"

// Eight windows of four bytes at once: fold, mask, multiply, shift to the numbers of a word and two of its bits, fetch the word, and shift both bits to the top.
// Y0 fold, Y1 mask, Y2 factor, Y3 shift, Y4 31. IN holds the windows; the answer is a bit a window in OUT.
// W is cleared because a gather merges into it: each would wait for the one before.
#define LOOK(IN, T, W, ONES, OUT) \
	VPOR       Y0, IN, IN         \
	VPAND      Y1, IN, IN         \
	VPMULLD    Y2, IN, IN         \
	VPSRLVD    Y3, IN, IN         \
	VPSRLD     $10, IN, T         \
	VPCMPEQD   ONES, ONES, ONES   \
	VPXOR      W, W, W            \
	VPGATHERDD ONES, (DI)(T*4), W \
	VPSRLD     $5, IN, T          \
	VPANDN     Y4, IN, IN         \
	VPANDN     Y4, T, T           \
	VPSLLVD    IN, W, IN          \
	VPSLLVD    T, W, W            \
	VPAND      IN, W, W           \
	VMOVMSKPS  W, OUT

// NOTE stores the hits of block DX, and shifts a bit into R9 that says whether there are any. Nothing branches on them, so the fetches of many blocks overlap.
#define NOTE \
	MOVW AX, (R8)(DX*2) \
	NEGL AX             \
	ADCQ R9, R9         \
	ADDQ $32, SI        \
	INCQ DX

// func lookAVX2(data *byte, blocks int, table *uint32, mask, shift uint32, stride int, hits *[BlocksMax]uint16) (some uint64)
TEXT ·lookAVX2(SB), NOSPLIT, $0-56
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
	CMPQ         stride+32(FP), $4
	JNE          two

four:
	VMOVDQU (SI), Y5
	LOOK(Y5, Y6, Y7, Y8, AX)
	NOTE
	CMPQ    DX, CX
	JLT     four
	JMP     done

two:
	VMOVDQU (SI), Y5
	VMOVDQU 2(SI), Y9
	LOOK(Y5, Y6, Y7, Y8, AX)
	LOOK(Y9, Y10, Y11, Y12, BX)
	SHLL    $8, BX
	ORL     BX, AX
	NOTE
	CMPQ    DX, CX
	JLT     two

done:
	VZEROUPPER
	MOVQ R9, some+48(FP)
	RET
