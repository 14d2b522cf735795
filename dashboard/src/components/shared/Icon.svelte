<script lang="ts">
  import { kIcons, type IconName } from '../../view/icons';

  /** Draws an icon in the colour of the text. Screen readers skip it, so put a word beside it. */
  const { name }: { name: IconName } = $props();
</script>

<svg class="i" viewBox="0 0 16 16" aria-hidden="true"><path d={kIcons[name]} /></svg>
