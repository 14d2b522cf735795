<script lang="ts">
  import type { Square } from '../../view/squares';

  /** Draws one replica. Its parent gives the size as --square, and a hollow one's colour as --tone. */
  const { fill, followed = false, leads = false }: Square = $props();
</script>

<i class={[fill, { followed, leads }]}></i>

<style>
  i {
    position: relative;
    flex: none;
    display: block;
    width: var(--square);
    height: var(--square);
    border-radius: 22%;
    background: var(--copy);
  }
  .new {
    background: var(--new);
  }
  .stuck {
    background: var(--hurt);
  }
  .would {
    border: 1px dashed var(--did);
    background: var(--did-bar);
  }
  .followed {
    background: var(--ink);
  }
  .leads {
    z-index: 1;
    box-shadow: 0 0 0 1px var(--card);
    pointer-events: none;
    scale: 1.5;
  }
  .hollow {
    border: 1px solid var(--tone, var(--lead));
    background: none;
  }
  .hollow.followed {
    border: max(2px, var(--square) * 0.19) solid var(--ink);
  }
  .gone {
    background: radial-gradient(circle, var(--lead) 0.07em, #0000 0.11em);
    opacity: 0.6;
  }
  :is(.new, .stuck, .leads)::after {
    content: '';
    position: absolute;
    inset: 22%;
    background: var(--card);
    clip-path: polygon(
      39% 0,
      61% 0,
      61% 39%,
      100% 39%,
      100% 61%,
      61% 61%,
      61% 100%,
      39% 100%,
      39% 61%,
      0 61%,
      0 39%,
      39% 39%
    );
  }
  .stuck::after {
    rotate: 45deg;
  }
  .leads::after {
    inset: 12%;
    rotate: none;
    clip-path: polygon(
      50% 0,
      64% 32%,
      98% 35%,
      72% 58%,
      80% 92%,
      50% 74%,
      20% 92%,
      28% 58%,
      2% 35%,
      36% 32%
    );
  }
  @media (prefers-reduced-motion: no-preference) {
    .new {
      animation: arrive 0.4s ease-out;
    }
  }
  @keyframes arrive {
    from {
      transform: scale(0);
    }
  }
</style>
