#include "client/session/internals/library_version.hpp"

#include <link.h>

#include <limits>
#include <span>
#include <string>
#include <unordered_map>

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

#if LIBTORRENT_VERSION_NUM >= 20100
constexpr std::string_view kLayersKey = "piece layers";

/// Version 2.1 gives a layer only to the first of several equal files, and rejects unused layers, which 2.0
/// ignores. It therefore loads a copy without that key, and gets the layers afterwards. It checks them when
/// the torrent is added.
std::shared_ptr<lt::torrent_info> load_with_layers(lt::span<const char> bytes,
                                                   const lt::load_torrent_limits& limits) {
    const lt::bdecode_node top = lt::bdecode(bytes, limits.max_decode_depth, limits.max_decode_tokens);
    std::string copy(bytes.begin(), bytes.end());
    for (int i = 0; top.type() == lt::bdecode_node::dict_t && i < top.dict_size(); ++i) {
        const auto key = top.dict_at(i).first;
        if (key == kLayersKey) copy[static_cast<std::size_t>(key.data() - bytes.data())] = '_';
    }
    auto info = std::make_shared<lt::torrent_info>(copy, limits, lt::from_span);
    const lt::bdecode_node listed = top.dict_find_dict(kLayersKey);
    if (!info->v2() || !listed) return info;

    std::unordered_map<std::string_view, std::string_view> by_root;
    for (int i = 0; i < listed.dict_size(); ++i) {
        const auto [root, layer] = listed.dict_at(i);
        if (layer.type() == lt::bdecode_node::string_t) by_root.emplace(root, layer.string_value());
    }
    const lt::file_storage& files = info->layout();
    lt::aux::vector<lt::aux::vector<char>, lt::file_index_t> layers;
    for (const lt::file_index_t file : files.file_range()) {
        auto& layer = layers.emplace_back();
        if (files.pad_file_at(file) || files.file_size(file) <= files.piece_length()) continue;
        if (const auto found = by_root.find(files.root(file).to_string()); found != by_root.end())
            layer.assign(found->second.begin(), found->second.end());
    }
    info->set_piece_layers(std::move(layers));
    return info;
}
#endif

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

std::shared_ptr<lt::torrent_info> load_manifest(lt::span<const char> bytes,
                                                const lt::load_torrent_limits& limits) {
#if LIBTORRENT_VERSION_NUM >= 20100
    if (std::string_view(bytes.begin(), bytes.end()).find(kLayersKey) != std::string_view::npos)
        return load_with_layers(bytes, limits);
#endif
    return std::make_shared<lt::torrent_info>(bytes, limits, lt::from_span);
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
