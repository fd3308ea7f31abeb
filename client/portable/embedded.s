/* The files that shoal writes into a portable archive, each with its size in bytes. */
        .macro embed name, file
        .globl \name, \name\()_size
\name:
        .incbin "\file"
1:
        .balign 8
\name\()_size:
        .quad 1b - \name
        .endm

        .section .rodata
        embed shoal_launcher, portable_launcher
        embed shoal_license, LICENSE

        .section .note.GNU-stack, "", %progbits
