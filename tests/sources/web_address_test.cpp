#include "sources/web_address.hpp"

#include <gtest/gtest.h>

#include "sources/hub_location.hpp"

namespace shoal::sources {
namespace {

TEST(SignedLink, LosesOnlyItsSignature) {
    EXPECT_EQ(without_signature("https://s/a?X-Amz-Date=1&versionId=7&X-Amz-Signature=f"),
              "https://s/a?versionId=7");
    EXPECT_EQ(without_signature("https://s/a?Expires=1&Signature=f&Key-Pair-Id=k"), "https://s/a");
    EXPECT_EQ(without_signature("https://s/a?sv=1&se=2&sig=f&id=1&part=2"), "https://s/a?id=1&part=2");
    for (const char* url : {"https://s/a", "https://s/a?", "https://s/a?st=1&token=2"})
        EXPECT_EQ(without_signature(url), url);
}

TEST(WebPage, IsRecognisedByItsBeginning) {
    EXPECT_TRUE(is_page_text("\n\n<!DOCTYPE html>"));
    EXPECT_TRUE(is_page_text("\xEF\xBB\xBF<!-- login --><HTML lang=en>"));
    EXPECT_FALSE(is_page_text(R"({"text": "<html>"})"));
    EXPECT_FALSE(is_page_text("<?xml version='1.0'?><data/>"));
}

TEST(HubPage, HasAnHfForm) {
    const auto form = [](const std::string& url) {
        return hub_url_of_page(url, "http://proxy/hub/").value_or("");
    };
    EXPECT_EQ(form("https://huggingface.co/org/model/?library=x"), "hf://org/model");
    EXPECT_EQ(form("https://hf.co/datasets/org/data/tree/v1/a%20b#top"), "hf://datasets/org/data@v1/a b");
    EXPECT_EQ(form("http://proxy/hub/org/model/blob/refs%2Fpr%2F1/a/b"), "hf://org/model@refs%2Fpr%2F1/a/b");
    EXPECT_EQ(form("http://proxy/hub/org/model/commit/abc"), "hf://org/model@abc");
    for (const char* url : {"https://huggingface.co/org/model/resolve/main/a", "https://huggingface.co/org",
                            "https://huggingface.co/api/models", "https://huggingface.company/org/model",
                            "http://proxy/org/model"})
        EXPECT_EQ(form(url), "") << url;
}

}  // namespace
}  // namespace shoal::sources
