add_library(shoal_fetch STATIC exchange.cpp http_loop.cpp http_request.cpp route.cpp)
target_link_libraries(shoal_fetch PUBLIC shoal_url PRIVATE shoal_warnings)
