#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/sql/ast.hpp"
#include "simulator/sql/lexer.hpp"

namespace faultline::sim::sql {

/// The recursive descent behind parse(). Only the parser uses it.
class Grammar {
 public:
  explicit Grammar(std::string_view sql);

  [[nodiscard]] bool at_end() const { return peek().kind == TokenKind::end; }
  bool take_symbol(std::string_view symbol);
  Statement statement();
  /// Throws 42601 or 0A000 at the next token.
  [[noreturn]] void fail() const;

 private:
  // Limits the recursion, so that deep nesting cannot exhaust the stack.
  class Deeper {
   public:
    explicit Deeper(Grammar& grammar);
    ~Deeper() { --grammar_.depth_; }
    Deeper(const Deeper&) = delete;
    Deeper& operator=(const Deeper&) = delete;

   private:
    Grammar& grammar_;
  };

  // Tokens.
  [[nodiscard]] const Token& peek(std::size_t ahead = 0) const;
  [[nodiscard]] bool sees_word(std::string_view word, std::size_t ahead = 0) const;
  [[nodiscard]] bool sees_symbol(std::string_view symbol, std::size_t ahead = 0) const;
  [[nodiscard]] bool sees_identifier() const;
  bool take_word(std::string_view word);
  /// All of them in order, or none.
  bool take_words(std::initializer_list<std::string_view> words);
  void need_word(std::string_view word);
  void need_symbol(std::string_view symbol);
  std::string identifier();
  std::vector<std::string> dotted_name();
  std::string setting_name();              ///< Dotted, as one text.
  std::string setting_value();             ///< One word, number or string.
  std::vector<std::string> identifiers();  ///< (a, b)

  // Expressions, loosest operator first.
  Expr expression();
  Expr conjunction();
  Expr negation();
  Expr comparison();
  Expr sum();
  Expr product();
  Expr member();
  Expr choice();
  Expr primary();
  std::vector<Expr> expressions();
  /// A longer chain of operators is a deeper tree, so it is limited, too.
  Expr operation(std::string text, Expr left, Expr right);
  Type type_name();

  // Queries.
  Select select();
  Select::Item select_item();
  Source source();
  void joined_sources(std::vector<Source>& from);
  Show show();
  std::vector<std::string> range_options();

  // Statements; the first word is consumed.
  Statement set();
  Insert insert(bool upsert);
  std::vector<std::vector<Expr>> value_rows();
  Update update();
  Delete erase();
  Statement create();
  CreateTable create_table();
  void column_definition(TableSchema& table);
  void primary_key(TableSchema& table);
  Statement alter();
  void zone_setting(ZoneChange& made);

  // Roles; the first words are consumed.
  RoleChange create_role();
  RoleChange alter_role();
  RoleChange grant(RoleChange::Act act);
  void role_options(RoleChange& made);
  std::vector<std::string> role_names();

  std::string_view sql_;
  std::vector<Token> tokens_;
  std::size_t at_ = 0;
  int depth_ = 0;
  int operators_count_ = 0;
};

}  // namespace faultline::sim::sql
