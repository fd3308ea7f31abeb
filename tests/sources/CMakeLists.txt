shoal_unit_test(source_tests
  LIBRARIES shoal_sources shoal_http
  SOURCES
    content_source_test.cpp
    file_digest_test.cpp
    rate_limit_test.cpp request_limit_test.cpp
    request_span_test.cpp
    retry_rule_test.cpp
    s3_credentials_test.cpp
    s3_object_test.cpp
    s3_signature_test.cpp
    web_address_test.cpp)
