<script lang="ts">
  import { useDesk } from '../../state/context';

  const { announcer } = useDesk();
</script>

<div class="sr-only" role="status" aria-atomic="true" data-testid="polite">{announcer.polite}</div>
<div class="sr-only" role="alert" aria-atomic="true">{announcer.alert}</div>
