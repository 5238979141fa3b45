/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The host's vDSO reads the host's clocks without a system call, so the loader hides it. This one
 * replaces it, so that reading a clock needs no trap. */
#include "sim/process/preload/core/kernel.h"

#define MEASURING_READS 8 /* consecutive readings of the clock that suggest a calibration loop */
#define VERSION_INDEX   2

/* Go calls these functions with a stack that is aligned to only 8 bytes. */
ARCH_ALIGNS_STACK static long vdso_clock_gettime(long clock, long result)
{
    return syscall_dispatch(SYS_clock_gettime, &(struct syscall_args){{clock, result}});
}

ARCH_ALIGNS_STACK static long vdso_gettimeofday(long result, long zone)
{
    return syscall_dispatch(SYS_gettimeofday, &(struct syscall_args){{result, zone}});
}

ARCH_ALIGNS_STACK static long vdso_time(long result, long)
{
    return syscall_dispatch(SYS_time, &(struct syscall_args){{result}});
}

/* Allocators call it too often to count it as a system call. .NET doubles a series of these calls
 * until the clock advances, and then repeats a much slower call as often. */
ARCH_ALIGNS_STACK static long vdso_getcpu(long cpu, long node)
{
    if (shm->running != 0 && private_self()->clock_reads >= MEASURING_READS) {
        scheduler_count_unlock();
    }
    return sys_getcpu((const long[]){cpu, node});
}

enum vdso_symbol {
    SYMBOL_NONE,
    SYMBOL_CLOCK,
    SYMBOL_DAY,
    SYMBOL_TIME,
    SYMBOL_CPU,
    SYMBOL_COUNT,
};

/* A minimal shared object. */
struct vdso {
    Elf64_Ehdr header;
    Elf64_Phdr load;
    Elf64_Phdr dynamic_segment;
    Elf64_Dyn dynamic[10];
    Elf64_Sym symbols[SYMBOL_COUNT];
    Elf64_Verdef version;
    Elf64_Verdaux version_name;
    Elf64_Versym symbol_versions[SYMBOL_COUNT];
    struct { /* the System V hash table, with all symbols in one bucket */
        uint32_t bucket_count;
        uint32_t chain_count;
        uint32_t bucket;
        uint32_t chain[SYMBOL_COUNT];
    } hash;
    struct vdso_names {
        char none[1];
        char version[sizeof(ARCH_VDSO_VERSION)];
        char clock[sizeof(ARCH_VDSO_PREFIX "clock_gettime")];
        char day[sizeof(ARCH_VDSO_PREFIX "gettimeofday")];
        char time[sizeof(ARCH_VDSO_PREFIX "time")];
        char cpu[sizeof(ARCH_VDSO_PREFIX "getcpu")];
        char file[sizeof("linux-vdso.so.1")];
    } names;
};

static alignas(PAGE_BYTES) struct vdso vdso = {
    .header = {.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
               .e_type = ET_DYN,
               .e_machine = ARCH_ELF_MACHINE,
               .e_version = EV_CURRENT,
               .e_phoff = offsetof(struct vdso, load),
               .e_ehsize = sizeof(Elf64_Ehdr),
               .e_phentsize = sizeof(Elf64_Phdr),
               .e_phnum = 2},
    .load = {.p_type = PT_LOAD, .p_filesz = sizeof(struct vdso), .p_memsz = sizeof(struct vdso)},
    .dynamic_segment = {.p_type = PT_DYNAMIC,
                        .p_offset = offsetof(struct vdso, dynamic),
                        .p_vaddr = offsetof(struct vdso, dynamic),
                        .p_filesz = sizeof(vdso.dynamic),
                        .p_memsz = sizeof(vdso.dynamic)},
    .dynamic = {{DT_HASH, {offsetof(struct vdso, hash)}},
                {DT_SYMTAB, {offsetof(struct vdso, symbols)}},
                {DT_STRTAB, {offsetof(struct vdso, names)}},
                {DT_STRSZ, {sizeof(struct vdso_names)}},
                {DT_SYMENT, {sizeof(Elf64_Sym)}},
                {DT_SONAME, {offsetof(struct vdso_names, file)}},
                {DT_VERDEFNUM, {1}},
                {DT_VERDEF, {offsetof(struct vdso, version)}},
                {DT_VERSYM, {offsetof(struct vdso, symbol_versions)}}},
    .version = {.vd_version = VER_DEF_CURRENT,
                .vd_ndx = VERSION_INDEX,
                .vd_cnt = 1,
                .vd_hash = ARCH_VDSO_HASH,
                .vd_aux = sizeof(Elf64_Verdef)},
    .version_name = {.vda_name = offsetof(struct vdso_names, version)},
    .symbol_versions = {0, VERSION_INDEX, VERSION_INDEX, VERSION_INDEX, VERSION_INDEX},
    .hash = {1, SYMBOL_COUNT, SYMBOL_CLOCK, {0, SYMBOL_DAY, SYMBOL_TIME, SYMBOL_CPU}},
    .names = {"", ARCH_VDSO_VERSION, ARCH_VDSO_PREFIX "clock_gettime",
              ARCH_VDSO_PREFIX "gettimeofday", ARCH_VDSO_PREFIX "time", ARCH_VDSO_PREFIX "getcpu",
              "linux-vdso.so.1"},
};

static Elf64_Sym symbol_of(size_t name, long (*function)(long, long))
{
    return (Elf64_Sym){.st_name = (uint32_t)name,
                       .st_info = ELF64_ST_INFO(STB_GLOBAL, STT_FUNC),
                       .st_shndx = 1,
                       .st_value = (uintptr_t)function - (uintptr_t)&vdso};
}

void vdso_install(Elf64_auxv_t *vector)
{
    vdso.symbols[SYMBOL_CLOCK] = symbol_of(offsetof(struct vdso_names, clock), vdso_clock_gettime);
    vdso.symbols[SYMBOL_DAY] = symbol_of(offsetof(struct vdso_names, day), vdso_gettimeofday);
    vdso.symbols[SYMBOL_TIME] = symbol_of(offsetof(struct vdso_names, time), vdso_time);
    vdso.symbols[SYMBOL_CPU] = symbol_of(offsetof(struct vdso_names, cpu), vdso_getcpu);
    SHM_ASSERT(vector->a_type == AT_SYSINFO_EHDR);
    vector->a_un.a_val = (uintptr_t)&vdso;
}
