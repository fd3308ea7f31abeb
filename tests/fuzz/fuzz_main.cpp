// A program of libFuzzer's for the reader that FUZZ_READER names; without it, it lists its readers.
// With FUZZ_SAMPLES it writes the reader's samples into that folder, and ends.

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <random>
#include <string>

#include "tests/fuzz/reader.hpp"

namespace {

shoal::fuzz::Reader reader;

void write_samples(const std::string& folder) {
    int number = 0;
    for (const std::string& sample : reader.samples())
        std::ofstream(folder + "/sample-" + std::to_string(++number), std::ios::binary) << sample;
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int*, char***) {
    const char* const name = std::getenv("FUZZ_READER");
    for (const shoal::fuzz::Reader& one : shoal::fuzz::SHOAL_FUZZ_READERS()) {
        if (name == nullptr) std::puts(one.name.c_str());
        if (name != nullptr && one.name == name) reader = one;
    }
    if (reader.read == nullptr) std::exit(name == nullptr ? 0 : 2);
    if (const char* const folder = std::getenv("FUZZ_SAMPLES")) {
        write_samples(folder);
        std::exit(0);
    }
    return 0;
}

extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t room);

/// Every second change is one that the format allows, where the reader knows some.
extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t room,
                                               unsigned seed) {
    if (reader.change == nullptr || seed % 2 == 0) return LLVMFuzzerMutate(data, size, room);
    static std::string before;  // of the corpus too
    std::mt19937 random(seed);
    const std::string bytes(reinterpret_cast<const char*>(data), size);
    const std::string changed = reader.change(bytes, before, random);
    before = bytes;
    if (changed.size() > room || changed == bytes) return LLVMFuzzerMutate(data, size, room);
    std::memcpy(data, changed.data(), changed.size());
    return changed.size();
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    reader.read({reinterpret_cast<const char*>(data), size});
    return 0;
}
