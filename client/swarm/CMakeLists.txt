add_library(shoal_swarm STATIC
  card_use.cpp draft_hooks.cpp host_zone.cpp network_cards.cpp network_profile.cpp network_threads.cpp reannounce_rule.cpp slow_reason.cpp steady_rate.cpp
  network_options.cpp piece_checksums.cpp written_files.cpp)
target_link_libraries(shoal_swarm PUBLIC shoal_common shoal_metrics PRIVATE shoal_policy shoal_warnings)
