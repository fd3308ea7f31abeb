#include "sources/s3_listing.hpp"

#include <expat.h>

#include <algorithm>
#include <map>
#include <memory>

#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"
#include "sources/remote_listing.hpp"

namespace shoal::sources {
namespace {

/// Collects the text of the root's children, and of the children of each <Contents>.
struct ListingXml {
    using Fields = std::map<std::string, std::string>;
    Fields page;
    std::vector<Fields> objects;
    std::vector<std::string> open;  ///< the enclosing elements

    static void begin(void* self, const char* name, const char**) {
        auto& xml = *static_cast<ListingXml*>(self);
        xml.open.emplace_back(name);
        if (xml.open.size() == 2 && xml.open[1] == "Contents") xml.objects.emplace_back();
    }
    static void end(void* self, const char*) { static_cast<ListingXml*>(self)->open.pop_back(); }
    static void text(void* self, const char* data, int size) {
        auto& xml = *static_cast<ListingXml*>(self);
        const std::string_view part(data, static_cast<std::size_t>(size));
        if (xml.open.size() == 2) xml.page[xml.open[1]] += part;
        if (xml.open.size() == 3 && xml.open[1] == "Contents") xml.objects.back()[xml.open[2]] += part;
    }
};

ListingXml read_listing_xml(const std::string& label, std::string_view text) {
    ListingXml xml;
    const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser(XML_ParserCreate(nullptr),
                                                                         &XML_ParserFree);
    if (!parser) throw std::bad_alloc();
    XML_SetUserData(parser.get(), &xml);
    XML_SetElementHandler(parser.get(), &ListingXml::begin, &ListingXml::end);
    XML_SetCharacterDataHandler(parser.get(), &ListingXml::text);
    if (XML_Parse(parser.get(), text.data(), static_cast<int>(text.size()), 1) != XML_STATUS_OK)
        throw invalid_listing(label,
                              std::string("XML error: ") + XML_ErrorString(XML_GetErrorCode(parser.get())));
    return xml;
}

}  // namespace

S3Page parse_s3_page(const std::string& label, std::string_view xml) {
    ListingXml fields = read_listing_xml(label, xml);
    S3Page page;
    if (fields.page["IsTruncated"] != "false") {
        page.next_token = fields.page["NextContinuationToken"];
        if (page.next_token.empty()) throw invalid_listing(label, "a page does not lead to the next one");
    }
    for (ListingXml::Fields& object : fields.objects) {
        std::string key = object["Key"];
        if (fields.page["EncodingType"] == "url") {
            std::ranges::replace(key, '+', ' ');
            key = percent_decoded(key).value_or("");
        }
        const auto size = parse_number<std::uint64_t>(object["Size"]);
        if (key.empty() || !size) throw invalid_listing(label, "an object has no key or size");
        std::string etag = object["ETag"];
        if (etag.find_first_of("\r\n") != std::string::npos)
            throw invalid_listing(label, key + " has an invalid ETag");
        if (!etag.empty() && !etag.ends_with('"')) etag = '"' + etag + '"';
        page.objects.push_back(listed_file(std::move(key), *size, std::move(etag)));
    }
    return page;
}

}  // namespace shoal::sources
