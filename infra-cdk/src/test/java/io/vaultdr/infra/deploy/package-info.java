/** Deployments of the stacks on an engine that isn't ours, through all stages and back. */
@NullMarked
package io.vaultdr.infra.deploy;

import org.jspecify.annotations.NullMarked;
