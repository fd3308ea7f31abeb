#include "client/daemon/rpc/rpc_call.hpp"
#include "common/base/error.hpp"
#include "tests/client/daemon/fake_channels.hpp"
#include "tests/client/daemon/fake_engine.hpp"
#include "tests/fuzz/reader.hpp"

namespace shoal::fuzz {
namespace {

bool call(std::string_view body) {
    daemon::FakeEngine engine;
    daemon::FakeChannels channels;
    for (daemon::TorrentNumber number : {1, 2}) {
        daemon::FakeEngine::Torrent& torrent = engine.insert(number, "t");
        torrent.view.files = 3;
        torrent.files.resize(3);
    }
    daemon::RpcCall call(body);
    call.read_sources([](const std::string& source) -> std::string {
        throw Error(ExitCode::kFileSystem, source, "is not there");
    });
    call.run(engine, channels);
    const std::string answer = call.text();
    require(answer.empty() || answer.starts_with('{') || answer.starts_with("[{"),
            "an answer that is no JSON object, and no list of them");
    return call.failures().empty();
}

}  // namespace

std::vector<Reader> daemon_readers() {
    return {
        {"rpc", call, [] {
             return std::vector<std::string>{
                 R"({"method":"torrent-get","tag":1,"arguments":{"ids":[1,"recently-active"],"format":"table","fields":["id","files","wanted"]}})",
                 R"({"method":"torrent-set","arguments":{"ids":2,"files-wanted":[0,1],"priority-high":[2],"labels":["a"],"seedRatioLimit":1.5}})",
                 R"({"method":"torrent-add","arguments":{"metainfo":"ZGU=","download-dir":"/d","paused":true}})",
                 R"([{"jsonrpc":"2.0","method":"torrent_get","id":"a","params":{"format":"table","fields":["file_stats","wanted"]}},{"jsonrpc":"2.0","method":"session_get"}])",
                 R"({"method":"session-set","arguments":{"speed-limit-down":100,"alt-speed-time-begin":540}})"};
         }}};
}

}  // namespace shoal::fuzz
