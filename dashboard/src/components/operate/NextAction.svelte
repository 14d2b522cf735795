<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { NextAction, Remark } from '../../stream/types';
  import { countdown, timeOfDay } from '../../view/format';
  import { zoneOf } from '../../view/operate';
  import type { Scene } from '../../view/scene';
  import NodeSwitch from '../shared/NodeSwitch.svelte';
  import WithCode from '../shared/WithCode.svelte';

  /** Tells an operator what to do next and on which machine, what is at risk, and what comes. */
  interface Props {
    action: NextAction;
    scene: Scene;
    /** Stands right under the steps, where it is seen without scrolling. */
    children: Snippet;
  }
  const { action, scene, children }: Props = $props();
  const kMachinesMax = 3;
  /** Earlier releases gave only one step. */
  const steps = $derived(action.steps?.length ? action.steps : [action]);
  /** Returns the nodes of a step, without those that an earlier step has shown. */
  const machinesOf = (index: number) =>
    scene.snapshot.nodes
      .filter(
        (node) =>
          node.address && steps.findIndex(({ nodes }) => nodes.includes(node.node_id)) === index,
      )
      .slice(0, kMachinesMax);
  const due = $derived((action.outlook_at_ms ?? 0) > scene.now ? action.outlook_at_ms : null);
</script>

{#snippet part(name: string, { title, text }: Remark, when: string)}
  {#if title}
    <section>
      <div class="cap">
        <h2>{name}</h2>
        <span class="num">{when}</span>
      </div>
      <h3>{title}</h3>
      {#if text}<p class="quiet small"><WithCode {text} /></p>{/if}
    </section>
  {/if}
{/snippet}

<section class={['step', action.unplanned ? 'hurt' : 'plain']} data-testid="next-action">
  <h2 class="cap">Next action</h2>
  {#each steps as { code, step }, index (index)}
    <h3 class={{ first: index === 0 }}>{step.title}</h3>
    <p class="quiet small"><WithCode text={step.text} /></p>
    {#each machinesOf(index) as node (node.node_id)}
      <p class="row small machine">
        <b>n{node.node_id}</b><code>{node.address}</code><span class="quiet end">
          {zoneOf(node)}
        </span>
        {#if code !== 'remove_node'}<NodeSwitch id={node.node_id} onlyStart />{/if}
      </p>
    {/each}
  {/each}
  {#if action.leave_alone?.title}
    <p class="small">
      <b>{action.leave_alone.title}.</b>
      <span class="quiet"><WithCode text={action.leave_alone.text} /></span>
    </p>
  {/if}
</section>
{@render children()}
{@render part('At risk', action.risk, '')}
{@render part(
  'If you do nothing',
  action.outlook,
  due === null ? '' : `at ${timeOfDay(due)}, in ${countdown(due - scene.now)}`,
)}

<style>
  .step {
    background: var(--card);
    box-shadow: inset 3px 0 var(--tone);
  }
  .first {
    font-size: var(--head);
    letter-spacing: -0.02em;
  }
  .hurt .first {
    color: var(--tone);
  }
  .machine {
    gap: 0.5rem;
    padding: 0.3125rem 0.5rem;
    border: 1px solid var(--line);
    border-radius: 0.5rem;
    overflow-wrap: anywhere;
  }
  .machine code {
    user-select: all;
  }
  .machine :not(code) {
    flex: none;
  }
</style>
