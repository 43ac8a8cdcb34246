# The flags of every go command that make starts. Compiling dominates a first build.

# The program is linked without debugging information, so none is made. On two cores a parallel compiler only adds overhead.
COMPILER_FLAGS := -dwarf=false$(if $(filter 1 2,$(shell nproc)), -c=1)

# deploy/toolexec spares inlining where it does not matter. INLINE=all inlines everything, as make dist does.
# The compiler and the linker collect garbage only when they reach 1 GiB.
TOOLEXEC = env GOGC=off GOMEMLIMIT=1GiB $(if $(filter all,$(INLINE)),,"$(CURDIR)/deploy/toolexec")
export GOFLAGS ?= -buildvcs=false '-gcflags=all=$(COMPILER_FLAGS)' '-toolexec=$(TOOLEXEC)'
