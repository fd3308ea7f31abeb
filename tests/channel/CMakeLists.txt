shoal_unit_test(channel_tests
  LIBRARIES shoal_channel
  SOURCES
    bencode_reader_test.cpp
    channel_name_test.cpp
    ed25519_test.cpp
    expiry_test.cpp
    change_test.cpp head_test.cpp
    minisign_test.cpp
    publication_test.cpp
    ratchet_test.cpp
    release_item_test.cpp
    release_test.cpp
    root_draft_test.cpp
    root_test.cpp
    used_numbers_test.cpp
    wave_test.cpp)
