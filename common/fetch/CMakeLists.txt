add_library(shoal_fetch STATIC curl_handle.cpp exchange.cpp http_loop.cpp http_request.cpp route.cpp)
target_link_libraries(shoal_fetch PUBLIC shoal_common CURL::libcurl PRIVATE shoal_warnings)
