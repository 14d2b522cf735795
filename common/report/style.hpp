#pragma once

#include <string_view>

namespace faultline::report {

/// The style of the HTML file. Colours mean one thing each: violet is what was injected, red is
/// what clients suffer, amber is one step from it. The values before the variables are for mail
/// programs.
inline constexpr std::string_view kStyle = R"css(
:root { color-scheme: light dark; --page: #f3f3ee; --paper: #fff; --ink: #18181c; --quiet: #57575f; --line: #d8d8d4;
  --ours: #5a3cc3; --on-ours: #fff; --bad: #b81d1d; --bad-soft: #f0cccc; --warn: #7d5600; --warn-soft: #e5dac8; --soft: #d5d5cf; --gap: #f0f0ec }
@media (prefers-color-scheme: dark) { :root { --page: #131316; --paper: #1c1c20; --ink: #ececf0; --quiet: #a9a9b2; --line: #3b3b42;
  --ours: #ab98f7; --on-ours: #16161a; --bad: #f58e86; --bad-soft: #4d2828; --warn: #e2b463; --warn-soft: #443820; --soft: #45454d; --gap: #26262b } }
body { margin: 0; background: #f3f3ee; background: var(--page); color: #18181c; color: var(--ink);
  font: 15px/1.45 system-ui, -apple-system, "Segoe UI", "DejaVu Sans", sans-serif }
main { box-sizing: border-box; max-width: 760px; margin: 0 auto; padding: 28px 32px 36px; background: #fff; background: var(--paper) }
p { margin: 0 0 10px }
.origin, footer { color: #57575f; color: var(--quiet) }
h1 { margin: 0 0 10px; font-size: 29px; line-height: 1.15; letter-spacing: -.01em }
h2 { margin: 30px 0 8px; font-size: 16px }
table { width: 100%; border-collapse: collapse }
.result { padding: 8px 12px; border-radius: 6px; background: var(--gap); font-size: 17px; font-weight: 600 }
.result.failed { background: var(--bad-soft) } .result.cannot_tell { background: var(--warn-soft) }
.finding { font-weight: 600; overflow-wrap: anywhere }
.figures small { position: absolute; top: 0; font-size: 13px }
.figures tr { display: flex; flex-wrap: wrap }
.figures td { flex: 1 1 0; min-width: min-content; position: relative; padding: 16px 14px 14px 0; vertical-align: top; color: var(--quiet); font-size: 13px; line-height: 1.3 }
.figures b { display: block; color: #18181c; color: var(--ink); font-size: 28px; line-height: 1.15; white-space: nowrap }
.phases { display: flex; flex-wrap: wrap; gap: 8px 18px; margin: 0 0 16px; padding: 0; list-style: none; font-size: 13px }
.phases li { flex: 1 1 96px; padding-top: 4px; border-top: 3px solid #d8d8d4; border-color: var(--line) }
.phases b, .phases i { display: block; font-size: 15px; font-style: normal } .phases i { color: var(--quiet) }
.frame { border: 1px solid #d8d8d4; border-color: var(--line); border-radius: 8px; padding: 12px 14px 4px }
.charts th { width: 128px; padding: 0 8px 0 0; text-align: left; vertical-align: bottom; font-size: 13px; line-height: 1.25 }
.charts tr:first-child th { vertical-align: top; color: #5a3cc3; color: var(--ours) }
.charts small { display: block; color: var(--quiet); font-size: 12px; font-weight: normal }
.charts td { padding: 0; line-height: 0 }
.charts svg { display: block }
.fault { fill: var(--ours) }
.start { stroke: var(--ours); stroke-width: 2 }
.on, .beside { fill: var(--on-ours); font: 600 12.5px system-ui, "DejaVu Sans", sans-serif }
.beside { fill: var(--ours) }
.tick { fill: var(--quiet); font: 12px system-ui, "DejaVu Sans", sans-serif }
.gap { fill: var(--gap) }
.stroke { fill: none; stroke-width: 2; vector-effect: non-scaling-stroke; stroke-linejoin: round }
.stroke.bad { stroke: var(--bad) } .stroke.warn { stroke: var(--warn) } .stroke.quiet { stroke: var(--quiet) }
.area { stroke: none } .area.bad { fill: var(--bad-soft) } .area.warn { fill: var(--warn-soft) } .area.quiet { fill: var(--soft) }
#replay { margin: 16px 0 0 }
a { color: #5a3cc3; color: var(--ours); font-weight: 600 }
.scroll { overflow-x: auto }
.data th, .data td { padding: 8px 12px 8px 0; border-top: 1px solid #d8d8d4; border-color: var(--line); text-align: left; vertical-align: top; font-size: 14px }
.data th { color: var(--quiet); font-weight: normal }
.data td:first-child { white-space: nowrap }
.met { font-weight: 600 } .not-met { color: #b81d1d; color: var(--bad); font-weight: 600 }
footer { margin-top: 28px; font-size: 13px }
@media (max-width: 560px) {
  main { padding: 18px 14px 24px }
  h1 { font-size: 24px }
  .figures td { flex-basis: 40% }
  .charts th { width: 112px; font-size: 12px; white-space: nowrap }
  .charts small { font-size: 11px }
  .frame { padding: 10px 8px 2px }
}
@media print {
  :root { --page: #fff; --paper: #fff; --ink: #000; --quiet: #444; --line: #bbb; --ours: #5a3cc3; --on-ours: #fff; --bad: #b81d1d;
    --bad-soft: #f0cccc; --warn: #7d5600; --warn-soft: #e5dac8; --soft: #d5d5cf; --gap: #f0f0ec }
  body { font-size: 12px; -webkit-print-color-adjust: exact; print-color-adjust: exact }
  main { max-width: none; padding: 0 }
  #replay { display: none }
  .frame, tr { break-inside: avoid }
  h2 { break-after: avoid }
}
)css";

}  // namespace faultline::report
