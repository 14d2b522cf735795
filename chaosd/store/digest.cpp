#include "chaosd/store/digest.hpp"

#include <array>

#include <openssl/evp.h>
#include <spdlog/fmt/fmt.h>

#include "common/base/result.hpp"

namespace faultline::chaos {

std::string sha256_hex(std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
  unsigned size = 0;
  const int done = EVP_Digest(text.data(), text.size(), bytes.data(), &size, EVP_sha256(), nullptr);
  FAULTLINE_ENSURE(done == 1 && size == 32, "SHA-256 is in every OpenSSL");
  return fmt::format("{:02x}", fmt::join(bytes.begin(), bytes.begin() + size, ""));
}

}  // namespace faultline::chaos
