<script lang="ts">
  import { isLocalHost, watchLinkOf } from '../../view/watch_link';

  /** Copies the link for watching only when it appears, and shows it for copying by hand. */
  const link = watchLinkOf(location);
  let isCopied = $state.raw(false);

  async function copy(): Promise<void> {
    try {
      await navigator.clipboard.writeText(link);
      isCopied = true;
    } catch {
      // Browsers offer the clipboard only over HTTPS and on localhost.
    }
  }
  void copy();
</script>

<div>
  <span role="status">{isCopied ? 'Copied' : 'Copy'} this watch-only link:</span>
  <input
    aria-label="Watch-only link"
    type="text"
    readonly
    value={link}
    onfocus={(event) => event.currentTarget.select()}
  />
  {#if isLocalHost(location.hostname)}
    <p class="t risk">
      This link works only on this computer. To share it, use an address that others can reach.
    </p>
  {/if}
</div>

<style>
  div {
    display: grid;
    gap: 0.25rem;
    margin: 0.25rem 0 0.5rem;
    color: var(--quiet);
    font-size: var(--small);
  }
</style>
