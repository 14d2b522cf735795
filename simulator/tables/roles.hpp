#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/cluster/engine.hpp"
#include "simulator/sql/catalog.hpp"

namespace faultline::sim::tables {

/// A user as stored in the system config range.
struct Role {
  std::string name;
  std::string verifier;  ///< Of the password; empty: no password.
  bool may_login = true;
  bool admin = false;
  std::set<std::string> privileges;  ///< System privileges and role options: "VIEWACTIVITY".
  /// Privileges by object: "table/db.public.kv" or "database/db". ALL is stored as a list.
  std::map<std::string, std::set<std::string>> granted;
  std::map<std::string, std::string> variables;

  [[nodiscard]] bool has(const std::string& privilege) const {
    return admin || privileges.contains(privilege);
  }
  [[nodiscard]] bool may(const std::string& privilege, const std::string& object) const;
};

[[nodiscard]] Role root_role();
[[nodiscard]] std::string encode_role(const Role& role);
[[nodiscard]] std::optional<Role> decode_role(const std::string& text);

/// The users and their privileges. root is always an admin. Other users are read from the system
/// config range, which hangs without quorum, unless this node did so a short while ago (see
/// Node::know_users). Any thread.
class Roles {
 public:
  /// `engine` outlives this.
  explicit Roles(cluster::Engine& engine) : engine_(engine) {}

  [[nodiscard]] std::optional<Role> find(const sql::Context& context, const std::string& name);
  /// The role of `context.user`. An unknown user has no privileges.
  [[nodiscard]] Role of(const sql::Context& context);
  void change(const sql::Context& context, const sql::RoleChange& change);

 private:
  void check_change(const sql::Context& context, const sql::RoleChange& change);
  void change_one(const sql::Context& context, const sql::RoleChange& change,
                  const std::string& name);

  cluster::Engine& engine_;
};

}  // namespace faultline::sim::tables
