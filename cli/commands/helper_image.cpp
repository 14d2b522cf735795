#include "cli/containers/helper_image.hpp"

#include "cli/commands/commands.hpp"
#include "cli/containers/engine.hpp"
#include "cli/program/program.hpp"
#include "common/base/standard_output.hpp"

namespace faultline::cli {

namespace {

int build_helper_image() {
  const auto image = HelperImage::create(Installation::of_this_program());
  if (!image) return fail(kCouldNotRun, image.error().message);
  net::AddressBook book;
  const auto address = find_engine(book);
  if (!address) return fail(address.error());
  auto engine = address->client(book);
  const std::string name = HelperImage::usual_name();
  if (const auto built = image->build(engine, name); !built) {
    return fail(kCouldNotRun, "cannot build " + name + ": " + built.error().message);
  }
  print_out(name + "\n");
  return kOk;
}

}  // namespace

void add_helper_image(Program& program) {
  program
      .add_offline("helper-image", "Build the image that chaosd needs for network and disk faults",
                   build_helper_image)
      .footer(
          "It is made of the installed faultline-nethold, on the Engine that `docker` uses; "
          "nothing\n"
          "is downloaded. `faultline up --containers` does this by itself.");
}

}  // namespace faultline::cli
