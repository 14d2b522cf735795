#include "common/cluster/alerts.hpp"

#include "common/base/text.hpp"

namespace faultline {

AlertLabels AlertExpectation::selected() const {
  AlertLabels labels = match;
  if (pages == true) labels[kPagesLabel] = "true";
  return labels;
}

std::string first_names(std::vector<std::string> names, std::size_t most) {
  if (const auto count = names.size(); count > most) {
    names.resize(most);
    names.push_back(std::to_string(count - most) + " more");
  }
  return listed(names);
}

bool is_informational(const std::string& severity) {
  const auto word = lower(severity);
  return word == "info" || word == "none";
}

std::string alert_words(const AlertLabels& match) {
  std::string name = "an alert";
  std::vector<std::string> labels;
  for (const auto& [label, value] : match) {
    if (label == "alertname") {
      name = value;
    } else {
      labels.push_back(std::string{label}.append("=\"").append(value).append("\""));
    }
  }
  return labels.empty() ? name : name + " with " + listed(labels);
}

std::string why_no_rule(const AlertExpectation& expected, const AlertSelection& selection) {
  if (selection.rules == 0 && expected.pages == true && expected.match.empty())
    return "Prometheus has no paging alert for an outage";
  if (selection.rules == 0) return "Prometheus has no rule for " + alert_words(expected.match);
  if (expected.silent != true || selection.unsure_label.empty()) return "";
  return "no rule for " + alert_words(expected.match) + " is known to give its alerts the label " +
         selection.unsure_label + ", so it would prove nothing if none fired";
}

}  // namespace faultline
