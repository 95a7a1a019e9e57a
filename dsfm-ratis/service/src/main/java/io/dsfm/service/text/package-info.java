/** Shows a service's messages as JSON, and parses them. */
@NullMarked
package io.dsfm.service.text;

import org.jspecify.annotations.NullMarked;
