#include "client/session/internals/library_version.hpp"

#include <link.h>

#include <limits>
#include <span>

#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/read_resume_data.hpp>
#include <libtorrent/settings_pack.hpp>
#include <libtorrent/version.hpp>

#include "common/base/log.hpp"
#include "common/text/hex.hpp"

namespace shoal::client::internals {

namespace {

int has_compiled_build_id(dl_phdr_info* object, std::size_t, void*) {
    for (const ElfW(Phdr) & segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
        if (segment.p_type != PT_NOTE) continue;
        // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as integers
        const auto* const notes = reinterpret_cast<const char*>(object->dlpi_addr + segment.p_vaddr);
        if (hex(std::string_view(notes, segment.p_memsz)).find(SHOAL_LIBTORRENT_BUILD_ID) !=
            std::string::npos)
            return 1;
    }
    return 0;
}

}  // namespace

bool is_known_build() {
    static const bool known = [] {
        if (::dl_iterate_phdr(has_compiled_build_id, nullptr) != 0) return true;
        log::warning("TLS is slower, because shoal was compiled against another build of libtorrent");
        return false;
    }();
    return known;
}

void disable_webtorrent([[maybe_unused]] lt::settings_pack& settings) {
#if LIBTORRENT_VERSION_NUM >= 20100
    settings.set_str(lt::settings_pack::webtorrent_stun_server, "");
    settings.set_int(lt::settings_pack::max_webtorrent_offers, 0);
#endif
}

void allow_all_paths([[maybe_unused]] lt::load_torrent_limits& limits) {
#if LIBTORRENT_VERSION_NUM >= 20100
    limits.max_directory_depth = limits.max_duplicate_filenames = std::numeric_limits<int>::max();
#endif
}

lt::add_torrent_params read_swarm_state(std::string_view state) {
    lt::error_code error;
    const lt::bdecode_node decoded = lt::bdecode({state.data(), std::ssize(state)}, error, nullptr, 100,
                                                 lt::load_torrent_limits().max_decode_tokens);
    if (error) return {};
    lt::add_torrent_params params = lt::read_resume_data(decoded, error);
    if (error) return {};
    // Version 2.0 misreads the bit masks of 2.1. The manifest has the hashes too.
    if (LIBTORRENT_VERSION_NUM < 20100 && decoded.dict_find_int_value("file-version", 1) > 1) {
        params.merkle_trees.clear();
        params.merkle_tree_mask.clear();
        params.verified_leaf_hashes.clear();
    }
    return params;
}

}  // namespace shoal::client::internals
