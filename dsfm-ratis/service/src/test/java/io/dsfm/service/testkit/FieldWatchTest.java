package io.dsfm.service.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.ZoneId;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class FieldWatchTest {

    private static final class Holder {
        Object value;

        Holder(Object value) {
            this.value = value;
        }
    }

    @Test
    void noticesAnotherValueOfTheSameJdkType() {
        assertReplacementIsNoticed(new UUID(0, 1), new UUID(0, 2));
        assertReplacementIsNoticed(OptionalLong.empty(), OptionalLong.of(1));
        assertReplacementIsNoticed(Currency.getInstance("EUR"), Currency.getInstance("USD"));
        assertReplacementIsNoticed(Locale.US, Locale.UK);
        assertReplacementIsNoticed(ZoneId.of("UTC"), ZoneId.of("GMT"));
        assertReplacementIsNoticed(URI.create("urn:a"), URI.create("urn:b"));
    }

    @Test
    void noticesAChangeInAnAccumulator() {
        assertChangeIsNoticed(new LongSummaryStatistics(), statistics -> statistics.accept(1));
        assertChangeIsNoticed(new StringJoiner(","), joiner -> joiner.add("a"));
    }

    private static void assertReplacementIsNoticed(Object before, Object after) {
        assertChangeIsNoticed(new Holder(before), holder -> {
            assertThat(holder.value).hasSameClassAs(after);
            holder.value = after;
        });
    }

    private static <T> void assertChangeIsNoticed(T value, Consumer<T> change) {
        FieldWatch watch = new FieldWatch(new Holder(value), List.of(), List.of());
        assertThat(watch.changed()).isEmpty();

        change.accept(value);

        assertThat(watch.changed()).isPresent();
    }
}
