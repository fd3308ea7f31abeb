#include "client/commands/key.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "channel/minisign.hpp"
#include "client/commands/channel.hpp"
#include "client/commands/channel_file.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

struct KeyOptions {
    std::string action;
    std::string name;
    bool json = false;
};

/// The key of a call that was cut off between its two files. A secret key that lies alone for another reason
/// is none: whoever asks for a new key must not get an old one, or one that another user has put there.
std::optional<channel::SecretKey> unfinished_key(const fs::path& secret, const fs::path& note) {
    constexpr std::size_t kMostNoteBytes = 4096;
    struct stat status {};
    if (!is_there(note) || ::lstat(secret.c_str(), &status) != 0 || status.st_uid != ::geteuid())
        return std::nullopt;
    const channel::SecretKey key = load_secret_key(secret);
    if (read_file(note, kMostNoteBytes) != write_public_key(key.public_key())) return std::nullopt;
    return key;
}

/// Neither file takes the place of another one: a lost key cannot be made again.
channel::PublicKey write_key(const fs::path& secret, const fs::path& open) {
    // Holds the public key until both files are there, so that the same command again can end the work.
    const fs::path note = open.parent_path() / fmt::format(".{}.unfinished", open.filename().string());
    const auto begun = is_there(open) ? std::nullopt : unfinished_key(secret, note);
    for (const fs::path& path : {secret, open}) {
        if (!begun && is_there(path))
            throw Error(ExitCode::kFileSystem, path.string(), "is there already",
                        "choose another name: a key that is replaced is lost");
    }
    const channel::SecretKey key = begun ? *begun : channel::SecretKey::random();
    const std::string open_text = write_public_key(key.public_key());
    constexpr unsigned kOwnerOnly = 0600;
    bool made_secret = false;
    try {
        if (!begun) {
            write_file_atomically(note, open_text, Overwrite::kYes);
            write_file_atomically(secret, write_secret_key(key), Overwrite::kNo, kOwnerOnly);
            made_secret = true;
        }
        write_file_atomically(open, open_text, Overwrite::kNo);
    } catch (const Error&) {
        if (made_secret) ::unlink(secret.c_str());  // nobody has used it yet
        if (!begun) ::unlink(note.c_str());
        throw;
    }
    ::unlink(note.c_str());
    sync_folder(open.has_parent_path() ? open.parent_path() : fs::path("."));
    return key.public_key();
}

void make_key(const KeyOptions& options) {
    refuse_core_files();
    const fs::path secret = options.name + ".key";
    const fs::path open = options.name + ".pub";
    const std::string id = channel::key_name(write_key(secret, open).id);
    if (options.json) {
        nlohmann::ordered_json out{{"key", id}, {"secret", secret.string()}, {"public", open.string()}};
        fmt::print("{}\n", out.dump(2));
    } else {
        fmt::print("key     {}\nsecret  {} (without a password: keep it to yourself)\npublic  {}\n", id,
                   secret.string(), open.string());
    }
}

}  // namespace

void setup_key(CLI::App& app) {
    auto options = std::make_shared<KeyOptions>();
    CLI::App* command = app.add_subcommand("key", "Make the keys that sign a channel's releases");
    command->add_option("ACTION", options->action, "What to do; 'new' writes NAME.key and NAME.pub")
        ->required()
        ->check(CLI::IsMember({"new"}));
    command
        ->add_option("NAME", options->name, "The files' names without their ends; it may begin with a folder")
        ->required();
    command->add_flag("--json", options->json, "Print one JSON document");
    command->group(kChannelCommands);
    command->footer(
        "Keys are files of minisign's form: 'minisign -V' verifies what they sign.\n"
        "Examples:\n  shoal key new root\n  shoal key new /etc/shoal/camera");
    command->callback([options] {
        if (options->name.empty() || options->name.ends_with('/'))
            throw Error(ExitCode::kUsage, "NAME", "it names no file", "write it like 'camera'");
        make_key(*options);
    });
}

}  // namespace shoal::client
