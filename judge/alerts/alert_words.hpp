#pragma once

#include <string>

#include "judge/alerts/alert_expectations.hpp"
#include "judge/alerts/alert_story.hpp"

namespace faultline::judge {

// These functions word what the rules about alerts have found, and decide nothing. They are pure.

[[nodiscard]] StoryLine line_about(const AlertTrack::Change& change);
[[nodiscard]] Finding finding_of(const AlertResult& result, const AlertWatch& watch);
/// Adds to `notes` what they do not say yet of the rules that `watch` is about.
void add_notes(std::string& notes, const AlertWatch& watch, const report::Cluster& cluster);
/// Writes the title, the text and each alert's sentence. The text ends with a run's `notes`.
void write_words(AlertFindings& findings, const AlertNotice& notice, const std::string& notes);

}  // namespace faultline::judge
