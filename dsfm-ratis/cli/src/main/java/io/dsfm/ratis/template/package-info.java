/**
 * The project template behind {@code dsfm new}, and the update of such a project. The template files are resources in this
 * package. It does not depend on a running node.
 */
@NullMarked
package io.dsfm.ratis.template;

import org.jspecify.annotations.NullMarked;
