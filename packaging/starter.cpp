// The release archive has this starter in place of each program. It runs lib/faultline/NAME with
// the loader and the libraries of that folder, so that the machine needs none of its own.
//
// A program names its loader by an absolute path, but the archive may be unpacked anywhere. A
// script could execute the loader, but then `ps` would show the loader, and so would
// /proc/self/exe, by which our programs find their installation. So the starter maps the loader
// into its own process, as the kernel would, and jumps to it. Name, command line and environment
// stay as they are.
//
// The starter has no C library, which would claim the thread before the program's C library starts.
// tools/bundle archive compiles it.

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

#include <elf.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#ifdef __x86_64__

namespace {

using Word = std::uintptr_t;
using Path = std::array<char, PATH_MAX>;

constexpr Word kPage = 4096;

template <typename T>
Word word(T* pointer) {
  return reinterpret_cast<Word>(pointer);
}

template <typename T>
T* pointer(Word address) {
  return reinterpret_cast<T*>(address);  // NOLINT(performance-no-int-to-ptr)
}

Word call(Word number, Word a, Word b = 0, Word c = 0, Word d = 0, Word e = 0, Word f = 0) {
  asm volatile("mov %4, %%r10; mov %5, %%r8; mov %6, %%r9; syscall"
               : "+a"(number)
               : "D"(a), "S"(b), "d"(c), "g"(d), "g"(e), "g"(f)
               : "rcx", "r8", "r9", "r10", "r11", "memory");
  return number;
}

bool failed(Word result) { return result > -kPage; }

std::size_t length(const char* text) {
  std::size_t count = 0;
  while (text[count] != '\0') ++count;
  return count;
}

[[noreturn]] void fail(std::initializer_list<const char*> sentence) {
  for (const char* const part : sentence) call(SYS_write, 2, word(part), length(part));
  call(SYS_exit_group, 127);
  __builtin_unreachable();
}

void join(Path& path, std::initializer_list<const char*> parts) {
  std::size_t end = 0;
  for (const char* part : parts) {
    for (; *part != '\0'; ++part) {
      if (end + 1 == path.size()) fail({"faultline: the path of the installation is too long\n"});
      path[end++] = *part;
    }
  }
  path[end] = '\0';
}

/// Cuts the file name off `path`, which leaves the folder, and returns the file name.
const char* split(Path& path) {
  std::size_t at = length(path.data());
  while (at > 0 && path[at] != '/') --at;
  path[at] = '\0';
  return &path[at + 1];
}

/// Returns the value of an entry in the kernel's auxiliary vector, which follows the environment.
Word& entry(Word* entries, Word type) {
  while (entries[0] != type && entries[0] != AT_NULL) entries += 2;
  return entries[1];
}

/// Corrects the pointers in the starter's own data, such as those of the compiler's constant lists.
/// The dynamic section consists of pairs too.
void relocate(Word base, Word* dynamic) {
  const auto* const all = pointer<const Elf64_Rela>(base + entry(dynamic, DT_RELA));
  for (std::size_t i = 0; i < entry(dynamic, DT_RELASZ) / sizeof *all; ++i) {
    *pointer<Word>(base + all[i].r_offset) = base + static_cast<Word>(all[i].r_addend);
  }
  asm volatile("" : : : "memory");
}

/// Opens the loader, which is in ../lib from bin, and in ../../lib from libexec/faultline. Sets
/// `program` to the path of the real program beside the loader.
Word open_loader(const char* called, Path& loader, Path& program) {
  static Path folder;
  if (failed(call(SYS_readlink, word("/proc/self/exe"), word(folder.data()), folder.size() - 1))) {
    join(folder, {called[0] == '/' ? "" : "./", called});
  }
  const char* const name = split(folder);
  for (const char* const way : {"/../lib/faultline/", "/../../lib/faultline/"}) {
    join(loader, {folder.data(), way, "ld-linux-x86-64.so.2"});
    join(program, {folder.data(), way, name});
    if (failed(call(SYS_access, word(program.data())))) continue;
    const Word file = call(SYS_open, word(loader.data()), O_RDONLY);
    if (failed(file)) fail({name, ": cannot read ", loader.data(), "; unpack the archive again\n"});
    return file;
  }
  fail({name, ": there is no ", folder.data(), "/../lib/faultline/", name,
        "; keep the archive's folder whole, and link to this program instead of copying it\n"});
}

Word protection(const Elf64_Phdr& segment) {
  return PROT_READ | ((segment.p_flags & PF_W) != 0 ? PROT_WRITE : 0U) |
         ((segment.p_flags & PF_X) != 0 ? PROT_EXEC : 0U);
}

/// Maps the segments of the loader into memory. Returns null if that fails.
const Elf64_Ehdr* map_loader(Word file) {
  static struct {
    Elf64_Ehdr file;
    std::array<Elf64_Phdr, 32> segments;
  } head;
  if (call(SYS_read, file, word(&head), sizeof head) != sizeof head) return nullptr;
  if (head.file.e_phoff != sizeof head.file || head.file.e_phnum > head.segments.size()) {
    return nullptr;
  }
  Word size = 0;
  for (std::size_t i = 0; i < head.file.e_phnum; ++i) {
    const auto& segment = head.segments[i];
    if (segment.p_type == PT_LOAD) size = segment.p_vaddr + segment.p_memsz;
  }
  // Memory that the file does not cover keeps these zero-filled pages.
  const Word base =
      call(SYS_mmap, 0, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, ~Word{0});
  if (failed(base)) return nullptr;
  for (std::size_t i = 0; i < head.file.e_phnum; ++i) {
    const auto& segment = head.segments[i];
    if (segment.p_type != PT_LOAD) continue;
    const Word before = segment.p_vaddr % kPage;
    if (failed(call(SYS_mmap, base + segment.p_vaddr - before, before + segment.p_filesz,
                    protection(segment), MAP_PRIVATE | MAP_FIXED, file,
                    segment.p_offset - before))) {
      return nullptr;
    }
    if (segment.p_memsz == segment.p_filesz) continue;
    for (Word at = base + segment.p_vaddr + segment.p_filesz; at % kPage != 0; ++at) {
      *pointer<volatile char>(at) = 0;
    }
  }
  return pointer<const Elf64_Ehdr>(base);
}

}  // namespace

/// Jumps to the loader. `stack` is the kernel's initial stack: argc, the arguments, 0, the
/// environment, 0, and pairs that describe the program, up to AT_NULL. The loader gets the same
/// stack with its own options in front.
extern "C" [[noreturn]] void start_program(Word* stack, Word base, Word* dynamic) {
  relocate(base, dynamic);
  Word* entries = stack + stack[0] + 2;
  while (*entries++ != 0) {
  }
  const Word* const end = &entry(entries, AT_NULL) + 1;

  static Path loader_path;
  static Path program;
  const Word file =
      open_loader(pointer<const char>(entry(entries, AT_EXECFN)), loader_path, program);
  const Elf64_Ehdr* const loader = map_loader(file);
  if (loader == nullptr) fail({"faultline: cannot load ", loader_path.data(), "\n"});
  call(SYS_close, file);
  const Word start = word(loader) + loader->e_entry;
  entry(entries, AT_ENTRY) = start;
  entry(entries, AT_PHDR) = word(loader) + loader->e_phoff;
  entry(entries, AT_PHNUM) = loader->e_phnum;

  // $ORIGIN is the program's folder. The loader would split a literal path at a colon.
  const std::array front{word(loader_path.data()), word("--inhibit-cache"), word("--library-path"),
                         word("$ORIGIN"),          word("--argv0"),         stack[1],
                         word(program.data())};
  const auto count = front.size() + static_cast<std::size_t>(end - stack);
  auto* const fresh = static_cast<Word*>(__builtin_alloca(count * sizeof(Word)));
  volatile Word* next = fresh;
  *next++ = front.size() + stack[0] - 1;
  for (const Word argument : front) *next++ = argument;
  for (const Word* rest = stack + 2; rest != end; ++rest) *next++ = *rest;
  asm volatile("mov %0, %%rsp; jmp *%1" : : "r"(fresh), "r"(start), "d"(0) : "memory");
  __builtin_unreachable();
}

asm(".pushsection .text; .globl _start; _start: mov %rsp, %rdi; lea __ehdr_start(%rip), %rsi;"
    "lea _DYNAMIC(%rip), %rdx; call start_program; .popsection");

#endif
