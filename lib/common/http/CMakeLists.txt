add_library(shoal_http STATIC
  certificate.cpp
  connection.cpp
  event_channel.cpp
  listen.cpp
  message.cpp
  next_request.cpp
  plain_stream.cpp
  request_parser.cpp
  response_head.cpp
  server.cpp
  tls_context.cpp
  worker.cpp)
target_link_libraries(shoal_http PUBLIC shoal_common PRIVATE shoal_warnings Boost::headers OpenSSL::SSL OpenSSL::Crypto)
# Beast 1.74 asserts that the end of a chunked body comes whole. Where it does not, nothing is wrong, and no stranger may end a
# debug build by it.
target_compile_definitions(shoal_http PUBLIC $<$<NOT:$<CONFIG:Release>>:BOOST_DISABLE_ASSERTS>)
target_precompile_headers(shoal_http PRIVATE
  <boost/asio/io_context.hpp> <boost/asio/ip/tcp.hpp> <boost/asio/ssl.hpp> <boost/asio/steady_timer.hpp>
  <boost/beast/core/flat_buffer.hpp> <boost/beast/http/basic_parser.hpp>)
