"""Every library that a shipped program loads, directly or not, may be combined with Apache-2.0."""

import re
import subprocess

import pytest

from cluster import BIN

SHIPPED = ["faultline", "faultline-exporter", "faultline-chaosd", "faultline-nethold", "crdbsim"]

# The licence of the library itself, from /usr/share/doc/PACKAGE/copyright; of several to choose
# from, the one that we use. That file also covers a package's tools and tests, and often is free
# text, so a program cannot decide by it. Read it before you add a library. For com_err it only
# names e2fsprogs' GPL, but the sources in lib/et carry MIT's own terms.
ALLOWED = {
    "Apache-2.0": "ssl crypto pistache",
    "BSD": "pqxx sasl2 p11-kit zstd ssh2",
    "MIT": "spdlog fmt yaml prometheus-cpp-core ffi krb5 krb5support k5crypto gssapi_krb5 com_err"
    " brotlicommon brotlidec brotlienc nghttp2 nghttp3 psl",
    "curl": "curl",
    "OpenLDAP": "ldap lber",
    "PostgreSQL": "pq",
    "Zlib": "z",
    "LGPL-2.1": "c dl m resolv crypt nl nl-route keyutils tasn1 gnutls rtmp",
    "LGPL-3.0-or-later": "gmp nettle hogweed idn idn2 unistring",
    "GPL-3.0-or-later with the GCC Runtime Library Exception": "stdc++ gcc_s atomic",
}
REFUSED = {"GPL-2.0-only": "nftables xtables", "GPL-2.0-or-later": "nftnl"}
LICENCES = {
    f"lib{name}": licence
    for licence, names in (ALLOWED | REFUSED).items()
    for name in names.split()
}


def objections(listing):
    """From the output of ldd, in which only glibc's loader and the kernel's vDSO have no arrow."""
    names = [re.sub(r"(-[\d.]+)?\.so.*", "", one) for one in re.findall(r"(\S+) => ", listing)]
    assert "libc" in names, listing
    found = {name: LICENCES.get(name, "unknown") for name in names}
    return {name: licence for name, licence in found.items() if licence not in ALLOWED}


@pytest.mark.parametrize("program", SHIPPED)
def test_a_program_links_no_library_under_the_gpl_or_an_unknown_licence(program):
    listing = subprocess.run(["ldd", BIN / program], capture_output=True, text=True, check=True)
    assert "not found" not in listing.stdout, "what a missing library links cannot be seen"
    assert objections(listing.stdout) == {}


def test_the_gpl_and_an_unknown_licence_are_noticed():
    files = ["libc.so.6", "libnl-3.so.200", "libxtables.so.12", "libnew-1.2.so"]
    listing = "".join(f"\t{file} => /lib/{file} (0x7f)\n" for file in files)
    assert objections(listing) == {"libxtables": "GPL-2.0-only", "libnew": "unknown"}
